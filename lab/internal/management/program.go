package management

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

const (
	firstBackOff   = 500 * time.Millisecond
	longestBackOff = 10 * time.Second
	// steady is the run time after which the back-off starts again from the beginning.
	steady = 30 * time.Second
	// startAttempts is the number of failed starts before the program counts as failed.
	startAttempts = 3
	// readyInterval is the time between two checks of a starting program.
	readyInterval = 100 * time.Millisecond
	// probeTimeout limits one check.
	probeTimeout = 2 * time.Second
)

// program is a process that is restarted whenever it ends.
type program struct {
	name    string
	argv    []string
	env     []string // in addition to the lab's own
	logFile string
	ends    chan error // one value for each end, dropped without a receiver
	start   func(*exec.Cmd) error
	killer  *killer // may be nil
}

func newProgram(name, logFile string, env []string, argv ...string) *program {
	return &program{name: name, argv: argv, env: env, logFile: logFile, ends: make(chan error, 1), start: (*exec.Cmd).Start}
}

// keep runs the program until ctx ends.
func (p *program) keep(ctx context.Context) {
	backOff := firstBackOff
	for ctx.Err() == nil {
		started := time.Now()
		err := p.runOnce(ctx)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, errKilled) {
			continue
		}
		if time.Since(started) > steady {
			backOff = firstBackOff
		}
		p.note(err, backOff)
		select {
		case p.ends <- err:
		default:
		}
		select {
		case <-ctx.Done():
		case <-time.After(backOff):
		}
		backOff = min(2*backOff, longestBackOff)
	}
}

func (p *program) runOnce(ctx context.Context) error {
	log, err := os.OpenFile(p.logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("open log: %w", err)
	}
	defer func() { _ = log.Close() }()
	cmd := exec.CommandContext(ctx, p.argv[0], p.argv[1:]...)
	cmd.Env = append(os.Environ(), p.env...)
	cmd.Stdout, cmd.Stderr = log, log
	var watched *life
	if p.killer != nil {
		watched = p.killer.watch(log, func() { _ = cmd.Process.Kill() })
		cmd.Stdout, cmd.Stderr = watched, watched
	}
	// The process has its own group, so that Ctrl-C in a terminal does not reach the process.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := p.start(cmd); err != nil {
		return fmt.Errorf("start it: %w", err)
	}
	err = cmd.Wait()
	if watched != nil && watched.killed {
		return errKilled
	}
	return cmp.Or(err, errors.New("exit status 0"))
}

// note writes the end of the program to the program's log.
func (p *program) note(err error, backOff time.Duration) {
	log, openErr := os.OpenFile(p.logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if openErr != nil {
		return
	}
	defer func() { _ = log.Close() }()
	_, _ = fmt.Fprintf(log, "lab: %s ended (%v) and is started again in %s\n", p.name, err, backOff)
}

// waitReady waits until the program is ready. If the program ends repeatedly, waitReady returns an error with the end
// of the log.
func (p *program) waitReady(ctx context.Context, ready func(context.Context) error) error {
	tick := time.NewTicker(readyInterval)
	defer tick.Stop()
	last := errors.New("none")
	for attempts := 0; ; {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s was not ready in time: %w (last answer: %w; see %s)", p.name, ctx.Err(), last, p.logFile)
		case err := <-p.ends:
			attempts++
			if attempts == startAttempts {
				return fmt.Errorf("%s does not start: %w. The end of %s:\n%s", p.name, err, p.logFile, tail(p.logFile, 8))
			}
		case <-tick.C:
			last = ready(ctx)
			if last == nil {
				return nil
			}
		}
	}
}

// tail returns the last lines of a file, indented.
func tail(path string, lines int) string {
	data, err := os.ReadFile(path)
	if err != nil {
		return "  " + err.Error()
	}
	all := strings.Split(string(bytes.TrimSpace(data)), "\n")
	return "  " + strings.Join(all[max(0, len(all)-lines):], "\n  ")
}

// httpOK returns a check that succeeds if the URL returns the status 200.
func httpOK(url string) func(context.Context) error { return getOK(http.DefaultClient, url) }

func getOK(client *http.Client, url string) func(context.Context) error {
	return func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, probeTimeout)
		defer cancel()
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return err
		}
		response, err := client.Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		if _, err := io.Copy(io.Discard, response.Body); err != nil {
			return err
		}
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("%s answers %s", url, response.Status)
		}
		return nil
	}
}
