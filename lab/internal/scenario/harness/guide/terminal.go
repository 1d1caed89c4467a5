package guide

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// The shell prints these marks after a failed command, with the exit code, and after a block.
const (
	failedMark = "terminal: exit code "
	doneMark   = "terminal: done"
)

// terminal is a bash that reads what is pasted. If a block starts another shell, that shell reads the following blocks.
type terminal struct {
	shell *exec.Cmd
	in    io.Writer
	out   *bufio.Scanner
	say   func(line string)
}

// openTerminal starts bash, which runs atEnd if its input ends. say gets each line of the output.
func openTerminal(bash *exec.Cmd, atEnd string, say func(string)) (*terminal, error) {
	t := &terminal{shell: bash, say: say}
	t.shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := t.shell.StdoutPipe()
	if err != nil {
		return nil, err
	}
	t.out, t.shell.Stderr = bufio.NewScanner(out), t.shell.Stdout
	if t.in, err = t.shell.StdinPipe(); err != nil {
		return nil, err
	}
	if err := t.shell.Start(); err != nil {
		return nil, fmt.Errorf("failed to start bash: %w", err)
	}
	_, err = fmt.Fprintf(t.in, "trap '%s' EXIT\n", atEnd)
	return t, err
}

// run pastes a block and returns its output. The first exit code that is neither 0 nor allowed is an error.
func (t *terminal) run(ctx context.Context, block string, allowed ...int) (string, error) {
	defer context.AfterFunc(ctx, t.kill)()
	if _, err := fmt.Fprintf(t.in, "set -o pipefail; trap 'echo \"%s$?\"' ERR\n%secho '%s'\n", failedMark, block, doneMark); err != nil {
		return "", fmt.Errorf("failed to paste: %w", err)
	}
	var output strings.Builder
	for t.out.Scan() {
		line := t.out.Text()
		if strings.HasSuffix(line, doneMark) {
			return output.String() + strings.TrimSuffix(line, doneMark), nil
		}
		t.say(line)
		output.WriteString(line + "\n")
		if _, text, failed := strings.Cut(line, failedMark); failed {
			if code, _ := strconv.Atoi(text); !slices.Contains(allowed, code) {
				return output.String(), fmt.Errorf("a command ended with exit code %s", text)
			}
		}
	}
	if ctx.Err() != nil {
		return output.String(), ctx.Err()
	}
	return output.String(), fmt.Errorf("the shell ended: %w", io.ErrUnexpectedEOF)
}

func (t *terminal) kill() { _ = syscall.Kill(-t.shell.Process.Pid, syscall.SIGKILL) }

// close ends bash and its commands.
func (t *terminal) close() {
	t.kill()
	_ = t.shell.Wait()
}
