package cri

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// shimCommand is the argument with which Main becomes the shim. The shim prepares the environment of a container's
// command, and then runs the command.
const shimCommand = "shim"

// File descriptors of the shim besides its standard streams.
const (
	shimLaunchFD = 3 // where it reads its launch
	shimStatusFD = 4 // where it writes why it failed
	shimMountsFD = 5 // the mount namespace to join
)

// shimMain returns only after a failure.
func shimMain() int {
	for _, fd := range []int{shimLaunchFD, shimStatusFD, shimMountsFD} {
		syscall.CloseOnExec(fd)
	}
	order, status := os.NewFile(shimLaunchFD, "launch"), os.NewFile(shimStatusFD, "status")
	if err := become(order); err != nil {
		_, _ = fmt.Fprint(status, err)
	}
	return 127
}

// become replaces this binary by the command of the launch.
func become(order *os.File) error {
	var what launch
	if err := json.NewDecoder(order).Decode(&what); err != nil {
		return fmt.Errorf("the shim is started by the runtime itself: %w", err)
	}
	os.Clearenv()
	for _, entry := range what.Env {
		name, value, _ := strings.Cut(entry, "=")
		if err := os.Setenv(name, value); err != nil {
			return fmt.Errorf("set the variable %q: %w", name, err)
		}
	}
	// The mount namespace belongs to this thread, so the same thread must run the command.
	runtime.LockOSThread()
	if err := what.makeMounts(); err != nil {
		return err
	}
	if err := os.Chdir(what.Dir); err != nil {
		return fmt.Errorf("working directory: %w", err)
	}
	path, err := exec.LookPath(what.Argv[0])
	if err != nil {
		return err
	}
	if what.User != nil {
		if err := what.User.become(); err != nil {
			return err
		}
	}
	if file := os.Getenv(SyncDelayFile); file != "" {
		if err := delaySyncs(file); err != nil {
			return err
		}
	}
	if err := syscall.Exec(path, what.Argv, what.Env); err != nil {
		return fmt.Errorf("run %s: %w", path, err)
	}
	return nil
}

// makeMounts creates the mounts of the launch in the mount namespace of this thread.
func (l launch) makeMounts() error {
	if l.Join {
		return joinMounts()
	}
	if l.Root != nil {
		return l.Root.enter(l.Mounts)
	}
	for _, m := range l.Mounts {
		if err := m.mount(); err != nil {
			return fmt.Errorf("mount %s on %s: %w", m.Source, m.Target, err)
		}
	}
	return nil
}

// joinMounts enters the mount namespace of another container. The kernel allows this only for a thread that shares root
// and working directory with no other thread.
func joinMounts() error {
	if err := unix.Unshare(unix.CLONE_FS); err != nil {
		return fmt.Errorf("leave own working directory: %w", err)
	}
	if err := unix.Setns(shimMountsFD, unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("enter the container's mount namespace: %w", err)
	}
	return nil
}
