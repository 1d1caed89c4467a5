package runfolder

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// pollInterval is the time between two checks whether a lab has ended. Its processes are no child processes of
// this process, so the kernel does not report the end.
const pollInterval = 50 * time.Millisecond

// Process identifies a process of this computer. A later process with the same ID is a different Process.
type Process struct {
	PID int `json:"pid"`
	// Started is when the process started, in clock ticks since boot (field 22 of /proc/PID/stat, proc(5)).
	Started uint64 `json:"started"`
}

// Describe returns the running process with this ID.
func Describe(pid int) (*Process, error) {
	ended, started, err := stat(pid)
	if err != nil {
		return nil, err
	}
	if ended {
		return nil, fmt.Errorf("process %d has ended", pid)
	}
	return &Process{PID: pid, Started: started}, nil
}

// Running reports whether the process runs. The first process of a PID namespace ends after all others in the
// namespace.
func (p *Process) Running() bool {
	ended, started, err := stat(p.PID)
	return err == nil && !ended && started == p.Started
}

// WaitGone waits until the process has ended.
func (p *Process) WaitGone(ctx context.Context) error {
	err := wait.PollUntilContextCancel(ctx, pollInterval, true, func(context.Context) (bool, error) { return !p.Running(), nil })
	if err != nil {
		return fmt.Errorf("wait for the end of process %d: %w", p.PID, err)
	}
	return nil
}

func stat(pid int) (ended bool, started uint64, err error) {
	data, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		return false, 0, fmt.Errorf("look at process %d: %w", pid, err)
	}
	// The second field, the program's name in parentheses, may contain any character.
	end := bytes.LastIndexByte(data, ')')
	fields := bytes.Fields(data[end+1:])
	const threads, startTime = 20 - 3, 22 - 3
	if end < 0 || len(fields) <= startTime {
		return false, 0, fmt.Errorf("look at process %d: unreadable stat", pid)
	}
	if started, err = strconv.ParseUint(string(fields[startTime]), 10, 64); err != nil {
		return false, 0, fmt.Errorf("look at process %d: %w", pid, err)
	}
	// The state is that of the first thread. The process keeps its files and locks until the last thread has ended.
	return string(fields[0]) == "Z" && string(fields[threads]) == "1", started, nil
}

// Kill ends the process immediately. If the process is the first one of a PID namespace, all processes in the namespace
// end.
func (p *Process) Kill() error {
	if !p.Running() {
		return nil
	}
	if err := syscall.Kill(p.PID, syscall.SIGKILL); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("end process %d: %w", p.PID, err)
	}
	return nil
}
