package cri

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"syscall"
)

// launch tells the shim which command to run in which environment. The shim receives launch as JSON.
type launch struct {
	Argv   []string `json:"argv"`
	Env    []string `json:"env"`
	Dir    string   `json:"dir"`
	Mounts []mount  `json:"mounts,omitempty"`
	// Root is set if the container has its own file system.
	Root *root `json:"root,omitempty"`
	// User is set if the command does not run as root.
	User *user `json:"user,omitempty"`
	// Join means that the shim enters the mount namespace of shimMountsFD, which already contains the mounts.
	Join bool `json:"join,omitempty"`

	// namespace is the mount namespace to join.
	namespace *os.File
}

// start runs the shim, and returns when the command has replaced the shim. adjust can change the exec.Cmd before. The
// process leads a new process group, unless adjust makes the process lead a session. When ctx ends, the whole group is
// killed.
//
// The kernel kills the process when the starting thread ends, so that no process remains after the end of the server.
// The calling goroutine must therefore stay locked to its thread until the process has ended.
func (l launch) start(ctx context.Context, adjust func(*exec.Cmd)) (*exec.Cmd, error) {
	if len(l.Argv) == 0 {
		return nil, errors.New("no command given")
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find own binary: %w", err)
	}
	input, order, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("pipe to the shim: %w", err)
	}
	defer func() { _ = order.Close() }()
	answer, status, err := os.Pipe()
	if err != nil {
		return nil, fmt.Errorf("pipe to the shim: %w", err)
	}
	defer func() { _ = answer.Close() }()

	cmd := exec.CommandContext(ctx, self, Applet, shimCommand)
	cmd.Env = []string{}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if l.ownMounts() && !l.Join {
		// This flag also makes the mounts of the new namespace private.
		cmd.SysProcAttr.Unshareflags = syscall.CLONE_NEWNS
	}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.ExtraFiles = []*os.File{input, status}
	if l.Join {
		cmd.ExtraFiles = append(cmd.ExtraFiles, l.namespace)
	}
	adjust(cmd)
	err = cmd.Start()
	_, _ = input.Close(), status.Close()
	if err != nil {
		return nil, err
	}
	// If the shim can't read the launch, the shim reports a failure.
	_ = json.NewEncoder(order).Encode(l)
	// After a success, the shim closes the pipe without an output.
	if failure, _ := io.ReadAll(answer); len(failure) > 0 {
		_ = cmd.Wait()
		return nil, errors.New(string(failure))
	}
	return cmd, nil
}

// ownMounts reports whether the command sees other mounts than the machine.
func (l launch) ownMounts() bool { return len(l.Mounts) > 0 || l.Root != nil }

// openMounts opens the mount namespace of a process.
func openMounts(pid int) (*os.File, error) {
	file, err := os.Open("/proc/" + strconv.Itoa(pid) + "/ns/mnt")
	if err != nil {
		return nil, fmt.Errorf("open mount namespace of process %d: %w", pid, err)
	}
	return file, nil
}
