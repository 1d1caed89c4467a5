package harness

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/drover-project/drover/lab/internal/beside"
	"github.com/drover-project/drover/lab/internal/host/runfolder"
	"github.com/drover-project/drover/lab/internal/scenario/clusterctl"
)

// Clusterctl runs the real clusterctl and returns the output. The output is also reported as progress and kept in a log.
func (r *Run) Clusterctl(ctx context.Context, config clusterctl.Config, args ...string) (output string) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	tool := Must(clusterctl.Beside(filepath.Join(r.Dir, "clusterctl")))
	log := Must(os.OpenFile(filepath.Join(r.Dir, "logs", "clusterctl.log"), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	Must(fmt.Fprintf(log, "$ clusterctl %s\n", strings.Join(args, " ")))
	var printed bytes.Buffer
	words, end := r.Speaker("clusterctl")
	err := tool.Run(ctx, io.MultiWriter(&printed, log, words), config, args...)
	end()
	Require(errors.Join(err, log.Close()), "see logs/clusterctl.log")
	return printed.String()
}

// Speaker returns a writer that reports each line as progress, and a function that ends the writer.
func (r *Run) Speaker(who string) (words io.Writer, end func()) {
	read, write := io.Pipe()
	done := make(chan struct{})
	go func() {
		defer close(done)
		lines := bufio.NewScanner(read)
		for lines.Scan() {
			if text := strings.TrimSpace(lines.Text()); text != "" {
				r.say(Shorten(who + ": " + text))
			}
		}
		// A line that is too long must not hold up its writer.
		_, _ = io.Copy(io.Discard, read)
	}()
	return write, func() {
		_ = write.Close()
		<-done
	}
}

// PluginFile returns the binary of the kubectl plugin. It ends the run unless the scenario has set Plugin.
func (r *Run) PluginFile() string {
	if !r.hasPlugin {
		Require(errors.New("the scenario runs the plugin; set its field Plugin"))
	}
	return Must(beside.Program("kubectl-drover"))
}

// Plugin installs the kubectl plugin on a machine, and returns a function that runs the plugin there.
func (r *Run) Plugin(ctx context.Context, machine string) func(arguments string) (output string, exitCode int) {
	const program, kubeconfig = "/usr/local/bin/kubectl-drover", "/etc/management.conf"
	for path, source := range map[string]string{
		program: r.PluginFile(), kubeconfig: runfolder.Folder(r.Dir).Plane("").Kubeconfig(),
	} {
		Require(r.Lab.WriteFile(ctx, machine, path, Must(os.ReadFile(source))))
	}
	Must(r.Script(ctx, machine, "chmod +x "+program))
	return func(arguments string) (string, int) {
		output, code, err := r.Lab.Exec(ctx, machine, "/bin/sh", "-c", "/var/lib/rancher/rke2/bin/kubectl drover "+arguments+" --kubeconfig "+kubeconfig)
		Require(err)
		return output, code
	}
}
