//go:build host

package host

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// image returns the directory of the Debian image, and ends the test if this computer cannot boot the image.
func image(t *testing.T) string {
	t.Helper()
	if os.Geteuid() != 0 {
		t.Fatal("A host needs root. See docs/host-test.md.")
	}
	for program, debian := range map[string]string{"systemd-nspawn": "systemd-container", "nsenter": "util-linux", "mkfs.ext4": "e2fsprogs", "mkfs.xfs": "xfsprogs"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Fatalf("A host needs %s. Install the package %s.", program, debian)
		}
	}
	dir, err := filepath.Abs("../../bin/host-image")
	must(t, err)
	if _, err := os.Stat(dir + ".recipe"); err != nil {
		t.Fatalf("The image %s is missing or incomplete. Run `make host-image`.", dir)
	}
	return dir
}

// keepKernelSettings fails the test if the settings of the CIS profile change on this computer.
func keepKernelSettings(t *testing.T) {
	for _, name := range []string{"vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops"} {
		before, err := os.ReadFile("/proc/sys/" + name)
		must(t, err)
		t.Cleanup(func() {
			if after, err := os.ReadFile("/proc/sys/" + name); err != nil || string(after) != string(before) {
				t.Errorf("%s of this computer was %q and is %q (%v)", name, before, after, err)
			}
		})
	}
}

// cgroups returns paths for a new control group below that of this process, so that its limits apply to the host.
func cgroups(t *testing.T, name string) []string {
	t.Helper()
	own, err := os.ReadFile("/proc/self/cgroup")
	must(t, err)
	mounts := map[string][]string{"": {"/sys/fs/cgroup", "/sys/fs/cgroup/unified"}, "name=systemd": {"/sys/fs/cgroup/systemd"}}
	var paths []string
	for line := range strings.Lines(string(own)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		for _, mount := range mounts[fields[1]] {
			if _, err := os.Stat(filepath.Join(mount, fields[2], "cgroup.procs")); err == nil {
				paths = append(paths, filepath.Join(mount, fields[2], name))
			}
		}
	}
	if len(paths) == 0 {
		t.Fatal("A host needs control groups in /sys/fs/cgroup.")
	}
	return paths
}

var firstProcess = regexp.MustCompile(`(?m)^NSpid:.*\t1$`)

// findInit returns the process ID of the systemd in a control group, or "" if systemd has not started.
func findInit(cgroup string) string {
	processes, _ := os.ReadFile(filepath.Join(cgroup, "payload/init.scope/cgroup.procs")) // missing at first
	for pid := range strings.FieldsSeq(string(processes)) {
		if status, err := os.ReadFile("/proc/" + pid + "/status"); err == nil && firstProcess.Match(status) {
			return pid
		}
	}
	return ""
}
