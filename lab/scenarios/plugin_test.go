package scenarios

import (
	"bufio"
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/need"
)

// pluginScript prints its network, a local file and a line of input, and then waits for a signal or the end of the input.
// It reads in the background: dash runs no trap during a `read` that began just after the signal, but does during `wait`.
const pluginScript = `#!/bin/sh
trap 'exit 7' INT
trap 'exit 8' TERM
echo "$(readlink /proc/self/ns/net) $(cat "$1")"
exec 3<&0
while read -r line; do echo "got $line"; done <&3 &
wait
exit 9
`

// foreground is `lab kubectl` in a process group of its own, as in a terminal.
type foreground struct {
	*exec.Cmd
	in  io.WriteCloser
	out *bufio.Reader
}

func (c commandLine) startKubectl(args ...string) foreground {
	g := NewWithT(c.t)
	bin, err := filepath.Abs("../../bin/lab")
	g.Expect(err).NotTo(HaveOccurred())
	// A plugin that misses its signal would block the test.
	ctx, cancel := context.WithTimeout(c.t.Context(), 3*time.Minute)
	c.t.Cleanup(cancel)
	cmd := exec.CommandContext(ctx, bin, append([]string{"kubectl"}, args...)...)
	cmd.Dir, cmd.Stderr, cmd.SysProcAttr = c.dir, os.Stderr, &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	in, err := cmd.StdinPipe()
	g.Expect(err).NotTo(HaveOccurred())
	out, err := cmd.StdoutPipe()
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(cmd.Start()).To(Succeed())
	return foreground{cmd, in, bufio.NewReader(out)}
}

func (f foreground) line() string {
	line, _ := f.out.ReadString('\n')
	return strings.TrimSpace(line)
}

func (f foreground) exitCode() int {
	_ = f.Wait()
	return f.ProcessState.ExitCode()
}

func (f foreground) ctrlC() error { return syscall.Kill(-f.Process.Pid, syscall.SIGINT) }

func TestPluginsRunInTheNetworkOfTheLab(t *testing.T) {
	need.Program(t, "nsenter", "util-linux")
	g := NewWithT(t)
	c := commandLine{t: t, dir: t.TempDir()}
	t.Setenv("PATH", c.dir+":"+os.Getenv("PATH"))
	g.Expect(os.WriteFile(filepath.Join(c.dir, "kubectl-where-am_i"), []byte(pluginScript), 0o700)).To(Succeed())
	g.Expect(os.WriteFile(filepath.Join(c.dir, "note"), []byte("local"), 0o600)).To(Succeed())
	t.Cleanup(func() { c.lab("down") })
	output, code := c.lab("up")
	g.Expect(code).To(BeZero(), output)
	network, err := os.Readlink("/proc/" + strconv.Itoa(c.first()) + "/ns/net")
	g.Expect(err).NotTo(HaveOccurred())

	for want, end := range map[int]func(foreground) error{
		7: foreground.ctrlC,
		8: func(f foreground) error { return f.Process.Signal(syscall.SIGTERM) },
		9: func(f foreground) error { return f.in.Close() },
	} {
		plugin := c.startKubectl("where", "am-i", "note")
		g.Expect(plugin.line()).To(Equal(network + " local"))
		g.Expect(io.WriteString(plugin.in, "input\n")).Error().NotTo(HaveOccurred())
		g.Expect(plugin.line()).To(Equal("got input"))
		g.Expect(end(plugin)).To(Succeed())
		g.Expect(plugin.exitCode()).To(Equal(want))
	}

	output, code = c.lab("kubectl", "drover", "status", "-A")
	g.Expect(code).To(BeZero(), output)

	// `lab shell` passes on flags, local files and the exit code, and leaves nothing behind.
	output, code = c.lab("shell", "sh", "-c", "readlink /proc/self/ns/net; cat note; kubectl drover status -A >/dev/null && exit 5")
	g.Expect(output).To(Equal(network + "\nlocal"))
	g.Expect(code).To(Equal(5))
	g.Expect(filepath.Glob(filepath.Join(c.dir, ".lab", "shell-*"))).To(BeEmpty())

	ui := c.startKubectl("drover", "ui", "--no-browser")
	page, err := http.Get(regexp.MustCompile(`http://127\.0\.0\.1:\d+`).FindString(ui.line()))
	g.Expect(err).NotTo(HaveOccurred(), "the browser is outside")
	g.Expect(page.Body.Close()).To(Succeed())
	g.Expect(page.StatusCode).To(Equal(http.StatusOK))
	g.Expect(ui.ctrlC()).To(Succeed())
	_ = ui.Wait()
	g.Expect(filepath.Glob(filepath.Join(c.dir, ".lab", "kubeconfig-*"))).To(BeEmpty())
}
