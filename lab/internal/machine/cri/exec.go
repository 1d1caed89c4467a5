package cri

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os/exec"
	"runtime"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"
	"k8s.io/cri-streaming/pkg/streaming/remotecommand"
	utilexec "k8s.io/utils/exec"
)

// ExecSync runs a command and returns its output. Probes use ExecSync.
func (s *service) ExecSync(ctx context.Context, q *runtimeapi.ExecSyncRequest) (*runtimeapi.ExecSyncResponse, error) {
	c, err := s.get(q.GetContainerId())
	if err != nil {
		return nil, err
	}
	if q.GetTimeout() > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(q.GetTimeout())*time.Second)
		defer cancel()
	}
	var stdout, stderr bytes.Buffer
	err = c.exec(ctx, q.GetCmd(), nil, &stdout, &stderr)
	if ctx.Err() != nil {
		return nil, status.Errorf(codes.DeadlineExceeded, "the command took longer than %d s", q.GetTimeout())
	}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return nil, err
	}
	return &runtimeapi.ExecSyncResponse{Stdout: stdout.Bytes(), Stderr: stderr.Bytes(), ExitCode: exitCode(err)}, nil
}

// exec runs a command in the environment of a container. The command has a process group, which is killed when ctx or
// the container ends. If the command ran, the error is an *exec.ExitError.
func (c *container) exec(ctx context.Context, argv []string, stdin io.Reader, stdout, stderr io.Writer) error {
	process, err := c.running()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go func() {
		select {
		case <-process.done:
			cancel()
		case <-ctx.Done():
		}
	}()
	runtime.LockOSThread() // see launch.start
	defer runtime.UnlockOSThread()
	what := c.launch(argv)
	// Like runc, an exec joins the namespace in which the first process is now.
	if what.namespace, err = openMounts(process.pid); err != nil {
		return status.Errorf(codes.FailedPrecondition, "exec in container %s: %v", c.config.GetMetadata().GetName(), err)
	}
	defer func() { _ = what.namespace.Close() }()
	what.Join = what.ownMounts()
	var input io.WriteCloser
	cmd, err := what.start(ctx, func(cmd *exec.Cmd) {
		cmd.Stdout, cmd.Stderr = stdout, stderr
		cmd.WaitDelay = outputDelay
		if stdin != nil {
			// cmd.Stdin is not used, because Wait would wait for the end of the client's input.
			input, err = cmd.StdinPipe()
		}
	})
	if err != nil {
		return status.Errorf(codes.Unknown, "exec in container %s: %v", c.config.GetMetadata().GetName(), err)
	}
	if stdin != nil {
		go func() {
			// The process or the client may end first.
			_, _ = io.Copy(input, stdin)
			_ = input.Close()
		}()
	}
	err = cmd.Wait()
	if errors.Is(err, exec.ErrWaitDelay) {
		return nil
	}
	return err
}

// Exec runs a command with its streams. Terminals are not supported: with tty, the command uses the same streams as
// without.
func (r streamRuntime) Exec(ctx context.Context, id string, argv []string, in io.Reader, out, errOut io.WriteCloser, tty bool, _ <-chan remotecommand.TerminalSize) error {
	c, err := r.service.get(id)
	if err != nil {
		return err
	}
	stdout, stderr := writerOrNil(out), writerOrNil(errOut)
	if tty {
		stderr = stdout
	}
	err = c.exec(ctx, argv, in, stdout, stderr)
	var exit *exec.ExitError
	if errors.As(err, &exit) {
		// The server reads the exit status only from this error type.
		return utilexec.CodeExitError{Err: err, Code: int(exitCode(err))}
	}
	return err
}

// writerOrNil returns a nil interface for a nil writer.
func writerOrNil(w io.WriteCloser) io.Writer {
	if w == nil {
		return nil
	}
	return w
}
