package cri

import (
	"context"
	"errors"
	"os/exec"
	"runtime"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/pid1"
)

// outputDelay is how long after the end of a process its output is waited for:
// a descendant in a group of its own may keep the other end open for ever.
const outputDelay = time.Second

// process is the main process of a container. It leads a process group, which
// ends with it. A descendant that makes a group of its own escapes; it ends
// with the machine.
type process struct {
	pid  int
	done chan struct{} // closed when the process is gone and its output is in the log
	// The following fields are valid once done is closed.
	startErr error // why there never was a process
	exitCode int32
	finished int64

	mu    sync.Mutex
	alive bool // otherwise, pid may belong to another process
}

// startProcess starts the command, and writes the output to the log. After a failure, the process has ended with
// startErr.
func startProcess(what launch, logs *logFile) *process {
	p, started := &process{done: make(chan struct{})}, make(chan struct{})
	go func() {
		defer close(p.done)
		runtime.LockOSThread() // see launch.start
		p.startErr = p.run(what, logs, started)
		if p.startErr != nil {
			p.exitCode, p.finished = 128, now()
		}
	}()
	select {
	case <-started:
	case <-p.done:
	}
	return p
}

// run returns when the process has ended, and closes started before.
func (p *process) run(what launch, logs *logFile, started chan struct{}) error {
	if err := logs.open(); err != nil {
		return err
	}
	defer logs.close()
	stdout, stderr := logs.stream("stdout"), logs.stream("stderr")
	cmd, err := what.start(context.Background(), func(cmd *exec.Cmd) {
		cmd.Stdout, cmd.Stderr = stdout, stderr
		cmd.WaitDelay = outputDelay
	})
	if err != nil {
		return err
	}
	p.pid, p.alive = cmd.Process.Pid, true
	close(started)
	p.wait(cmd)
	stdout.flush()
	stderr.flush()
	return nil
}

// wait waits for the end of the process, and ends the rest of its group.
func (p *process) wait(cmd *exec.Cmd) {
	// Until the exit status is read, the kernel does not reuse the ID of the
	// process, which is also the ID of the group.
	for {
		if err := unix.Waitid(unix.P_PID, p.pid, nil, unix.WEXITED|unix.WNOWAIT, nil); !errors.Is(err, unix.EINTR) {
			break
		}
	}
	p.signal(syscall.SIGKILL)
	p.mu.Lock()
	p.alive = false
	p.mu.Unlock()
	p.exitCode = exitCode(cmd.Wait())
	p.finished = now()
}

func (p *process) ended() bool {
	select {
	case <-p.done:
		return true
	default:
		return false
	}
}

// signal sends a signal to the whole group; a group that is gone gets none.
func (p *process) signal(s syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.alive {
		// It fails only for a group without a process, and ours has one.
		_ = syscall.Kill(-p.pid, s)
	}
}

// stop ends the process and returns when it is gone, or with the error of ctx.
func (p *process) stop(ctx context.Context, grace time.Duration) error {
	if grace > 0 {
		p.signal(syscall.SIGTERM)
		timer := time.NewTimer(grace)
		defer timer.Stop()
		select {
		case <-p.done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		}
	}
	p.signal(syscall.SIGKILL)
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// exitCode is the exit status as a shell would give it.
func exitCode(err error) int32 {
	var exit *exec.ExitError
	switch {
	// Output that was not waited for is no failure of the process.
	case err == nil, errors.Is(err, exec.ErrWaitDelay):
		return 0
	case !errors.As(err, &exit):
		return 255
	}
	return int32(pid1.ExitCode(exit.Sys().(syscall.WaitStatus)))
}
