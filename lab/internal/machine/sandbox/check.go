package sandbox

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Problem describes a missing feature of this computer, and the solution.
type Problem struct {
	// What describes the missing feature, with the error of the system.
	What string `json:"what"`
	// Mend is one sentence with the solution.
	Mend string `json:"mend"`
}

// String returns both sentences.
func (p Problem) String() string { return p.What + ". " + p.Mend }

// probeTimeout limits the test of Check, which takes a fraction of a second.
const probeTimeout = 20 * time.Second

// Check tests the features that a lab with the run directory dir needs, in a temporary sandbox, and returns all
// problems. The directory must exist.
func Check(dir string) []Problem {
	if problems := checkKernel(); len(problems) > 0 {
		return problems
	}
	self, err := os.Executable()
	if err != nil {
		return []Problem{{What: fmt.Sprintf("the lab cannot find its own binary: %v", err), Mend: "Start it by its path."}}
	}
	ctx, cancel := context.WithTimeout(context.Background(), probeTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, self, probeApplet, dir)
	cmd.SysProcAttr = &syscall.SysProcAttr{}
	namespaces(cmd.SysProcAttr)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Start(); err != nil {
		return []Problem{namespaceProblem(err)}
	}
	if err := cmd.Wait(); err != nil {
		return []Problem{{
			What: fmt.Sprintf("the trial sandbox ended early: %v: %s", err, strings.TrimSpace(stderr.String())),
			Mend: mendNamespaces(),
		}}
	}
	var problems []Problem
	if err := json.Unmarshal(stdout.Bytes(), &problems); err != nil {
		return []Problem{{
			What: fmt.Sprintf("the trial sandbox gave no readable answer: %v", err),
			Mend: "The binary that calls the check must run the applets of package sandbox.",
		}}
	}
	return problems
}

// checkKernel refuses kernels without mount_setattr(2), the latest system call that the lab needs (5.12).
func checkKernel() []Problem {
	err := unix.MountSetattr(-1, "", unix.AT_EMPTY_PATH, &unix.MountAttr{})
	if err != unix.ENOSYS {
		return nil
	}
	return []Problem{{What: "this kernel has no mount_setattr system call", Mend: "Use Linux 5.12 or newer."}}
}

func namespaceProblem(err error) Problem {
	return Problem{What: fmt.Sprintf("new namespaces are refused: %v", err), Mend: mendNamespaces()}
}

// mendNamespaces returns the solution if a known kernel setting forbids namespaces.
func mendNamespaces() string {
	switch {
	case sysctl("user/max_user_namespaces") == "0":
		return "Run `sudo sysctl -w user.max_user_namespaces=15000`, or run the lab as root."
	case sysctl("kernel/unprivileged_userns_clone") == "0":
		return "Run `sudo sysctl -w kernel.unprivileged_userns_clone=1`, or run the lab as root."
	case sysctl("kernel/apparmor_restrict_unprivileged_userns") == "1":
		return "Run `sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0`, or run the lab as root."
	case Privileged():
		return "Inside a container, give it the capabilities SYS_ADMIN and NET_ADMIN and an unmasked /proc (docker: --privileged)."
	}
	return "Allow unprivileged user namespaces on this host, or run the lab as root."
}

// sysctl returns a kernel setting, empty if the setting does not exist.
func sysctl(name string) string {
	data, err := os.ReadFile("/proc/sys/" + name)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(data))
}
