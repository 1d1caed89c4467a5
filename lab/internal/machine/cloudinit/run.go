package cloudinit

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/paths"
	"github.com/drover-project/drover/lab/internal/machine/userdata"
)

// scriptFile is the path at which cloud-init stores the script of runcmd.
const scriptFile = "/var/lib/cloud/instance/scripts/runcmd"

// Main processes the user data file that args name, or prints data of the instance: query KEY, as in cloud-init.
func Main(args []string) int {
	instance, err := thisInstance()
	if err == nil && len(args) == 2 && args[0] == "query" {
		var value string
		if value, err = evaluate(args[1], instance); err == nil {
			fmt.Println(value)
			return 0
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return userdata.Main("cloud-init", args, func(ctx context.Context, data []byte, log io.Writer) error {
		return Run(ctx, data, instance, "", log)
	})
}

// thisInstance returns the data of the machine. The host name is the current one, which user data may have changed.
func thisInstance() (instance Instance, err error) {
	data, err := os.ReadFile(paths.InstanceFile)
	if err == nil {
		err = json.Unmarshal(data, &instance)
	}
	if err != nil {
		return instance, fmt.Errorf("read the data of the instance: %w", err)
	}
	instance.Hostname, err = os.Hostname()
	return instance, err
}

// Run processes user data below root ("" on a machine): first all files, then the commands. If the data is invalid,
// nothing is changed. If a file can't be written, no command runs. Errors name the entry. The running command ends with
// ctx.
func Run(ctx context.Context, data []byte, instance Instance, root string, log io.Writer) error {
	config, err := parse(data, instance)
	if err != nil {
		return err
	}
	for _, key := range config.Ignored {
		_, _ = fmt.Fprintf(log, "cloud-init: the key %q has no effect on a lab machine\n", key)
	}
	for _, file := range config.Files {
		note, err := file.Write(root)
		if err != nil {
			return fmt.Errorf("write %s: %w", file.Path, err)
		}
		if note != "" {
			_, _ = fmt.Fprintln(log, "cloud-init:", note)
		}
	}
	if len(config.Commands) == 0 {
		return nil
	}
	return runScript(ctx, config.Commands, root, log)
}

// runScript runs the commands as one script, like cloud-init. Without "set -e", the script continues after a failure, and
// the exit code is that of the last line.
func runScript(ctx context.Context, commands []string, root string, log io.Writer) error {
	path := filepath.Join(root, scriptFile)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("write runcmd: %w", err)
	}
	script := "#!/bin/sh\n" + strings.Join(commands, "\n") + "\n"
	if err := os.WriteFile(path, []byte(script), 0o700); err != nil {
		return fmt.Errorf("write runcmd: %w", err)
	}
	// The interpreter is named here, as cloud-init's "#!/bin/sh" does, so that the script also runs in a directory without
	// execution rights (noexec).
	cmd := exec.CommandContext(ctx, "/bin/sh", path)
	cmd.Stdout, cmd.Stderr = log, log
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("runcmd: %w (output in %s)", err, paths.CloudInitLog)
	}
	return nil
}
