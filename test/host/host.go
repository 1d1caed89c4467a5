//go:build host

package host

import (
	"context"
	"embed"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
)

// patience ends a wait for something that never happens. A busy computer needs much less.
const patience = 4 * time.Minute

// sshUnit masks the SSH server, which few tests need.
const sshUnit = "/etc/systemd/system/ssh.service"

//go:embed files
var files embed.FS

// Host is a machine with a disk of its own. The methods end the test if they fail.
type Host struct {
	t       *testing.T
	image   string
	dir     string
	cgroups []string // one for each hierarchy that systemd uses
	boots   int
	disks   []Disk
	// control is the content of a file that the last power cut must have lost.
	control string

	// While the host is on:
	nspawn *os.Process
	ended  chan struct{}
	init   string // process ID of systemd
}

// New returns a host that is off, with a fresh disk. The host is removed when the test or its process ends.
func New(t *testing.T) *Host {
	t.Helper()
	h := newWithoutFiles(t)
	h.Write("/etc/cloud/cloud.cfg.d/99-host.cfg", file(t, "cloud.cfg"), 0o644)
	h.Write("/etc/machine-id", nil, 0o444)
	h.Write("/usr/local/sbin/sync", file(t, "sync.sh"), 0o755)
	h.Write("/usr/local/sbin/instant", file(t, "instant.sh"), 0o755)
	h.Link("/etc/systemd/system/containerd.service", "/dev/null") // RKE2 starts containerd
	h.Link(sshUnit, "/dev/null")
	h.addUnit("kernel-settings.service", "sysinit.target")
	return h
}

func newWithoutFiles(t *testing.T) *Host {
	t.Helper()
	h := &Host{t: t, image: image(t), disks: []Disk{{RootDisk, Ext4}}}
	keepKernelSettings(t)
	var err error
	h.dir, err = os.MkdirTemp("", "drover-host-")
	must(t, err)
	h.cgroups = cgroups(t, filepath.Base(h.dir))

	remover := script(t, "remove.sh", append([]string{h.dir}, h.cgroups...)...)
	remover.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // out of the reach of Ctrl-C
	remover.Stderr = os.Stderr
	alive, err := remover.StdinPipe()
	must(t, err)
	must(t, remover.Start())
	t.Cleanup(func() {
		if t.Failed() {
			h.logState()
		}
		h.kill()
		must(t, alive.Close())
		must(t, remover.Wait())
	})
	must(t, os.Mkdir(filepath.Join(h.dir, "instants"), 0o700))
	return h
}

// Write puts a file on the disk of a host that is off. The directories of the path must not be links in the image.
func (h *Host) Write(path string, content []byte, mode fs.FileMode) {
	h.t.Helper()
	must(h.t, os.WriteFile(h.onDisk(path), content, mode))
}

// Put writes a file on a host that is on, with a sync. The path must not lead through a link to an absolute path.
func (h *Host) Put(path string, content []byte, mode fs.FileMode) {
	h.t.Helper()
	must(h.t, writeSynced("/proc/"+h.init+"/root"+path, content, mode))
}

// Link puts a symbolic link on the disk of a host that is off.
func (h *Host) Link(path, target string) {
	h.t.Helper()
	must(h.t, os.Symlink(target, h.onDisk(path)))
}

// Seed gives cloud-init the data for the first boot.
func (h *Host) Seed(metaData string, userData []byte) {
	h.t.Helper()
	h.Write("/var/lib/cloud/seed/nocloud/meta-data", []byte(metaData), 0o600)
	h.Write("/var/lib/cloud/seed/nocloud/user-data", userData, 0o600)
}

// Boot turns the host on, and returns when systemd runs.
func (h *Host) Boot() {
	h.t.Helper()
	h.boots++
	h.formatDisks()
	args := []string{h.image, h.dir}
	for _, cgroup := range h.cgroups {
		must(h.t, os.MkdirAll(cgroup, 0o755))
		args = append(args, filepath.Join(cgroup, fmt.Sprint(h.boots)))
	}
	console, err := os.Create(filepath.Join(h.dir, "console"))
	must(h.t, err)
	cmd := script(h.t, "boot.sh", args...)
	cmd.Stdout, cmd.Stderr = console, console
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNS | syscall.CLONE_NEWNET, Setsid: true, Pdeathsig: syscall.SIGKILL,
	}
	must(h.t, cmd.Start())
	must(h.t, console.Close())
	ended := make(chan struct{})
	h.nspawn, h.ended = cmd.Process, ended
	go func() {
		_ = cmd.Wait() // kill ends the process
		close(ended)
	}()
	for deadline := time.After(patience); h.init == ""; h.init = findInit(args[2]) {
		select {
		case <-ended:
			h.t.Fatal("the host did not boot")
		case <-deadline:
			h.t.Fatal("systemd did not start")
		case <-time.After(50 * time.Millisecond):
		}
	}
	h.checkLoss()
}

// PowerOff cuts the power: no process of the host gets a chance to react, and the disks lose what was not synced.
func (h *Host) PowerOff() {
	h.t.Helper()
	cut, err := h.Cut("", AllJournals)
	must(h.t, err)
	h.kill()
	h.take(cut)
}

// kill ends the processes. The disks then get all that was written.
func (h *Host) kill() {
	if h.nspawn != nil {
		_ = h.nspawn.Kill() // fails if the host has shut down
		<-h.ended
		h.nspawn, h.init = nil, ""
	}
}

// Shutdown turns the host off as `systemctl poweroff` does.
func (h *Host) Shutdown() {
	h.t.Helper()
	h.t.Log(h.Try("systemctl poweroff")) // the shutdown may kill the command
	h.AwaitEnd()
}

// AwaitEnd waits until the host has shut down. A reboot also ends there.
func (h *Host) AwaitEnd() {
	h.t.Helper()
	select {
	case <-h.ended:
		h.kill()
	case <-time.After(patience):
		h.t.Fatal("the host did not shut down")
	}
}

// Try runs a shell command on the host as root, and returns its output without the space around it.
func (h *Host) Try(command string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, "nsenter", "--target="+h.init, "--all", "--root", "--wd", "/bin/sh", "-ec", command)
	cmd.Env = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin", "HOME=/root"}
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

// Run is Try for a command that must succeed.
func (h *Host) Run(command string) string {
	h.t.Helper()
	out, err := h.Try(command)
	if err != nil {
		h.t.Fatalf("failed to run %q: %v\n%s", command, err, out)
	}
	return out
}

// Await returns when a shell command succeeds on the host.
func (h *Host) Await(condition string) {
	h.t.Helper()
	h.Run("until " + condition + "; do sleep 0.5; done")
}

func (h *Host) addUnit(name, target string) {
	h.Write("/etc/systemd/system/"+name, file(h.t, name), 0o644)
	h.Link("/etc/systemd/system/"+target+".wants/"+name, "../"+name)
}

func (h *Host) onDisk(path string) string {
	h.t.Helper()
	if h.nspawn != nil {
		h.t.Fatalf("failed to write %s: the host is on", path)
	}
	path = filepath.Join(h.dir, "written", path)
	must(h.t, os.MkdirAll(filepath.Dir(path), 0o755))
	return path
}

func (h *Host) logState() {
	if h.init == "" {
		console, _ := os.ReadFile(filepath.Join(h.dir, "console")) // missing before the first boot
		h.t.Logf("console:\n%s", console)
		return
	}
	out, _ := h.Try(`set +e; tail -n 25 /run/cluster-api/* /var/log/cloud-init-output.log
		grep -E 'WARN|already ran.*scripts.user|scripts.user already ran' /var/log/cloud-init.log
		systemctl --failed --no-legend; journalctl --unit 'rke2-*' --unit drover-task --lines 40`)
	h.t.Logf("state of the host:\n%s", out)
}

func script(t *testing.T, name string, args ...string) *exec.Cmd {
	// Not the context of the test, which ends before the cleanup.
	return exec.CommandContext(context.Background(), "sh", append([]string{"-c", string(file(t, name)), name}, args...)...)
}

func file(t *testing.T, name string) []byte {
	t.Helper()
	content, err := files.ReadFile("files/" + name)
	must(t, err)
	return content
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
