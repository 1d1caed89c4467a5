package qualify

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"
)

const (
	// hangTime ends a check that hangs. No check needs half as long on a slow computer.
	hangTime = 4 * time.Hour
	// endTime is how long a lab may take to end in order.
	endTime = 90 * time.Second
)

// guard runs $1, and ends its process group as soon as file 3 closes. So no lab outlives a run that is killed.
const guard = `(read -r _ <&3; kill 0) >/dev/null 2>&1 & exec sh -ec "$1" 3<&-`

// Shell runs a command, and returns when all its processes have closed their output.
func Shell(ctx context.Context, command string, env []string, out io.Writer) error {
	_, err := shellIn(ctx, "", command, env, out)
	return err
}

// shellIn is Shell in a directory, "" for the current one.
func shellIn(ctx context.Context, dir, command string, env []string, out io.Writer) (usage, error) {
	watched, held, err := os.Pipe()
	if err != nil {
		return usage{}, err
	}
	defer func() { _, _ = watched.Close(), held.Close() }()
	cmd := exec.CommandContext(ctx, "sh", "-c", guard, "sh", command)
	cmd.Dir = dir
	// Wait does not wait for the writers of a plain file.
	output := io.MultiWriter(out)
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = append(cmd.Environ(), env...), output, output, []*os.File{watched}
	// Ctrl-C reaches only the run, which can so tell an interruption from a failure.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel, cmd.WaitDelay = held.Close, endTime
	if err := cmd.Start(); err != nil {
		return usage{}, err
	}
	stop := meter(cmd.Process.Pid)
	err = cmd.Wait()
	used := stop()
	if state := cmd.ProcessState; state != nil {
		used.cpu = max(used.cpu, state.UserTime()+state.SystemTime())
	}
	return used, err
}

// ending is how the command of a check has ended.
type ending struct {
	check   Check
	log     string
	took    time.Duration
	used    usage
	passed  bool
	skipped []string
	// err is failed I/O of the run, and says nothing about the check.
	err error
}

// execute runs a check, with a new log in a directory.
func execute(ctx context.Context, c Check, dir string) ending {
	log, err := os.CreateTemp(dir, strings.ReplaceAll(c.Name, "/", "-")+time.Now().UTC().Format(".0102-1504.")+"*.log")
	if err != nil {
		return ending{check: c, err: err}
	}
	ctx, cancel := context.WithTimeout(ctx, hangTime)
	defer cancel()
	began, skippedFile := time.Now(), log.Name()+".skipped"
	_, _ = fmt.Fprintln(log, "$", c.commandLine())
	env, confinement := append([]string{"SKIPPED=" + skippedFile}, c.Env...), ""
	if c.Confined {
		confinement = strings.TrimSuffix(log.Name(), ".log")
		defer func() { _ = os.RemoveAll(confinement) }()
		if err := confine(c, confinement); err != nil {
			return ending{check: c, err: errors.Join(err, log.Close())}
		}
	}
	var used usage
	var failure error
	if c.Prepare != "" {
		failure = Shell(ctx, c.Prepare, env, log)
	}
	if failure == nil {
		used, failure = shellIn(ctx, confinement, c.Command, env, log)
	}
	failure = errors.Join(failure, ctx.Err())
	if failure != nil {
		_, err = fmt.Fprintln(log, failure)
	}
	skipped, readErr := distinctLines(skippedFile)
	return ending{
		check: c, log: log.Name(), took: time.Since(began), used: used, passed: failure == nil, skipped: skipped,
		err: errors.Join(err, readErr, log.Close()),
	}
}

func distinctLines(file string) ([]string, error) {
	data, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	lines := strings.FieldsFunc(string(data), func(r rune) bool { return r == '\n' })
	slices.Sort(lines)
	return slices.Compact(lines), err
}
