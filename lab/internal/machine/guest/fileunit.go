package guest

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// A unit that is restarted so often within the interval has failed (systemd's DefaultStartLimitBurst and
// DefaultStartLimitIntervalSec).
const (
	startBurst    = 5
	startInterval = 10 * time.Second
)

// fileUnit is a service with Type=oneshot or Type=simple, which does what its unit file says.
type fileUnit struct {
	name string

	mu     sync.Mutex
	state  UnitState
	latest *activation // nil before the first start
}

// activation lasts from a start of a unit until the unit has no process and is not restarted.
type activation struct {
	stop    context.CancelFunc
	started chan struct{} // closed when the start has ended
	err     error         // of the start; valid once started is closed
	ended   chan struct{}
}

// Start runs the programs, unless the unit runs, is active, or has a condition that is not met. Start returns when the
// programs of Type=oneshot have ended, or when the main program of Type=simple is about to run.
func (u *fileUnit) Start(context.Context) error {
	a, err := u.activate()
	if a == nil {
		return err
	}
	<-a.started
	return a.err
}

// activate returns the current or a new activation, or nil if the unit is skipped.
func (u *fileUnit) activate() (*activation, error) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.state == UnitActive || u.state == UnitActivating {
		return u.latest, nil
	}
	settings, err := readUnit(u.name)
	if err != nil {
		return nil, err
	}
	unmet, err := settings.unmet()
	if err != nil {
		return nil, err
	}
	if unmet != "" {
		consolef("%s.service is skipped because of its %s", u.name, unmet)
		return nil, nil
	}
	for _, name := range settings.ignored {
		consolef("%s.service: %s= has no effect on a lab machine", u.name, name)
	}
	ctx, stop := context.WithCancel(context.Background())
	u.state, u.latest = UnitActivating, &activation{stop: stop, started: make(chan struct{}), ended: make(chan struct{})}
	go u.keep(ctx, u.latest, settings)
	return u.latest, nil
}

// keep runs the programs, and runs them again as Restart= says, until ctx ends.
func (u *fileUnit) keep(ctx context.Context, a *activation, settings unitSettings) {
	defer close(a.ended)
	report := func(state UnitState, err error) {
		u.mu.Lock()
		defer u.mu.Unlock()
		u.state = state
		if !closed(a.started) {
			a.err = err
			close(a.started)
		}
	}
	for starts := []time.Time{time.Now()}; ; starts = append(starts, time.Now()) {
		err := u.run(ctx, settings, func() { report(UnitActive, nil) })
		tooOften := len(starts) >= startBurst && time.Since(starts[len(starts)-startBurst])+settings.restartDelay < startInterval
		switch {
		case ctx.Err() != nil:
			report(UnitInactive, errCanceled)
		case settings.restarts(err) && (!tooOften || settings.noStartLimit):
			report(UnitActivating, err)
			select {
			case <-time.After(settings.restartDelay):
			case <-ctx.Done():
			}
			continue
		case err != nil:
			report(UnitFailed, err)
		case settings.remain:
			report(UnitActive, nil)
		default:
			report(UnitInactive, nil)
		}
		return
	}
}

// run runs the programs one after the other. With Type=simple, ExecStartPost runs beside the main program, and run then
// calls active.
func (u *fileUnit) run(ctx context.Context, settings unitSettings, active func()) error {
	variables, err := readEnvironment(u.name, settings.environmentFiles)
	if err != nil {
		return err
	}
	settings.environment = slices.Concat(settings.environment, variables)
	log, where, err := u.openLog()
	if err != nil {
		return err
	}
	defer func() { _ = log.Close() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	runAll := func(phase string) error {
		for _, p := range settings.programs[phase] {
			if err := runProgram(ctx, p.argv, settings, log); err != nil && !p.mayFail {
				return fmt.Errorf("%s=%s: %w (output in %s)", phase, strings.Join(p.argv, " "), err, where)
			}
		}
		return nil
	}
	if err := runAll("ExecStartPre"); err != nil {
		return err
	}
	if settings.kind == "oneshot" {
		if err := runAll("ExecStart"); err != nil {
			return err
		}
		return runAll("ExecStartPost")
	}
	main := make(chan error)
	go func() { main <- runAll("ExecStart") }()
	if err := runAll("ExecStartPost"); err != nil {
		cancel()
		<-main //nolint:errcheck // it ends because of the cancellation
		return err
	}
	active()
	return <-main
}

// openLog opens the log of the unit, and returns its path. The log of a unit of the first boot is the console.
func (u *fileUnit) openLog() (*os.File, string, error) {
	path := logFile(u.name)
	if !isThere(paths.BootResultFile) {
		if err := os.Symlink(paths.CloudInitLog, path); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, "", fmt.Errorf("log of %s: %w", u.name, err)
		}
		path = paths.CloudInitLog
	}
	log, err := openLog(path)
	return log, path, err
}

// runProgram runs a program of a unit. The process group stands for the control group of the unit.
func runProgram(ctx context.Context, argv []string, settings unitSettings, log *os.File) error {
	cmd := exec.CommandContext(ctx, argv[0], argv[1:]...)
	cmd.Env = append(environment(), settings.environment...)
	cmd.Dir = "/"
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	cmd.Cancel = func() error {
		if settings.spareChildren {
			return cmd.Process.Signal(syscall.SIGTERM)
		}
		return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM)
	}
	cmd.WaitDelay = stopTimeout
	err := cmd.Run()
	if cmd.Process != nil && !settings.spareChildren && !settings.remain {
		// The call fails if no process is left.
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
	}
	return err
}

// Stop ends the programs, and makes the service inactive.
func (u *fileUnit) Stop(context.Context) error {
	u.mu.Lock()
	a := u.latest
	u.mu.Unlock()
	if a == nil {
		return nil
	}
	a.stop()
	<-a.ended
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.latest == a {
		u.state = UnitInactive
	}
	return nil
}

// Status describes the unit for is-active and status.
func (u *fileUnit) Status() UnitStatus {
	u.mu.Lock()
	defer u.mu.Unlock()
	return UnitStatus{Name: u.name, State: u.state}
}

// consolef reports actions of the service manager at boot.
func consolef(format string, args ...any) {
	console, err := openLog(paths.CloudInitLog)
	if err != nil {
		fmt.Fprintln(os.Stderr, "machine-services:", err)
		return
	}
	defer func() { _ = console.Close() }()
	_, _ = fmt.Fprintf(console, "systemd: "+format+"\n", args...)
}
