package guest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"
)

// UnitState is the state of a unit, named as in systemd.
type UnitState string

// The states a unit can be in.
const (
	UnitInactive     UnitState = "inactive"
	UnitActivating   UnitState = "activating"
	UnitActive       UnitState = "active"
	UnitDeactivating UnitState = "deactivating"
	UnitFailed       UnitState = "failed"
)

const (
	// restartDelay is RestartSec of RKE2's units.
	restartDelay = 5 * time.Second
	// restartDelayVariable replaces restartDelay in the environment of a unit, with a value such as 1h.
	restartDelayVariable = "LAB_RESTART_DELAY"
	// stopTimeout is systemd's DefaultTimeoutStopSec.
	stopTimeout = 90 * time.Second
)

// unit is one service of Type=notify with Restart=always and KillMode=process.
type unit struct {
	name string

	jobs  sync.Mutex // held during a stop and during a launch: each waits for the end of the other
	mu    sync.Mutex
	state UnitState
	main  *process // the latest main process, nil before the first and after a stop
}

// process is one run of a unit's main process.
type process struct {
	cmd   *exec.Cmd
	ready chan struct{} // closed after READY=1 and ExecStartPost
	done  chan struct{} // closed when it has ended; cmd.ProcessState is set then
}

// Start starts the unit unless it already runs. Start returns when the unit is ready, when its main process has ended,
// or when ctx ends.
func (u *unit) Start(ctx context.Context) error {
	main, err := u.ensureRunning()
	if err != nil || main == nil {
		return err
	}
	select {
	case <-main.ready:
		return nil
	case <-main.done:
		return fmt.Errorf("the main process ended before it was ready: %v", main.cmd.ProcessState)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ensureRunning returns the running main process, or starts one. As in systemd, an unmet condition is no error: the
// result is nil then.
func (u *unit) ensureRunning() (*process, error) {
	u.jobs.Lock()
	defer u.jobs.Unlock()
	if u.main == nil || closed(u.main.done) {
		if unmet, err := unmetCondition(u.name); unmet != "" || err != nil {
			u.logf("skipped because of its %s", unmet)
			return nil, err
		}
		if err := u.launch(); err != nil {
			return nil, err
		}
	}
	return u.main, nil
}

// follow records the state of a main process, and replaces the process after its end.
func (u *unit) follow(main *process) {
	select {
	case <-main.ready:
		u.setState(main, UnitActive)
		<-main.done
	case <-main.done:
	}
	u.setState(main, UnitActivating)
	for again := true; again; {
		time.Sleep(main.restartDelay())
		again = !u.replace(main)
	}
}

func (p *process) restartDelay() time.Duration {
	for _, variable := range p.cmd.Env {
		if name, value, _ := strings.Cut(variable, "="); name == restartDelayVariable {
			if delay, err := time.ParseDuration(value); err == nil {
				return delay
			}
		}
	}
	return restartDelay
}

// setState records the state of main, unless another main process has replaced main.
func (u *unit) setState(main *process, state UnitState) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.main == main && u.state != UnitDeactivating {
		u.state = state
	}
}

// replace starts another main process, unless the unit was stopped or started meanwhile. The result is false if the start
// must be tried again.
func (u *unit) replace(main *process) bool {
	u.jobs.Lock()
	defer u.jobs.Unlock()
	u.mu.Lock()
	superseded := u.main != main || u.state == UnitDeactivating
	u.mu.Unlock()
	if superseded {
		return true
	}
	err := u.launch()
	if err != nil {
		u.logf("main process not restarted: %v", err)
	}
	return err == nil
}

// Stop ends only the main process, and prevents a restart.
func (u *unit) Stop(ctx context.Context) error {
	u.jobs.Lock()
	defer u.jobs.Unlock()
	u.mu.Lock()
	main := u.main
	if main != nil {
		u.state = UnitDeactivating
	}
	u.mu.Unlock()
	if main == nil {
		return nil
	}
	if err := main.terminate(ctx); err != nil {
		return fmt.Errorf("stop %s: %w", u.name, err)
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	u.main, u.state = nil, UnitInactive
	return nil
}

// terminate sends SIGTERM to the process, and SIGKILL after stopTimeout.
func (p *process) terminate(ctx context.Context) error {
	if closed(p.done) {
		return nil
	}
	// The process may end between the check and the signal.
	_ = p.cmd.Process.Signal(syscall.SIGTERM)
	timeout := time.NewTimer(stopTimeout)
	defer timeout.Stop()
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-timeout.C:
		_ = p.cmd.Process.Kill()
		<-p.done
		return nil
	}
}

// Status describes the unit for is-active and status.
func (u *unit) Status() UnitStatus {
	u.mu.Lock()
	defer u.mu.Unlock()
	status := UnitStatus{Name: u.name, State: u.state}
	if u.main != nil && !closed(u.main.done) {
		status.MainPID = u.main.cmd.Process.Pid
	}
	return status
}

// launch starts a main process. The caller holds u.jobs, without which u.main does not change.
func (u *unit) launch() error {
	if err := u.runHooks("ExecStartPre"); err != nil {
		return err
	}
	u.mu.Lock()
	defer u.mu.Unlock()
	log, err := openLog(logFile(u.name))
	if err != nil {
		return fmt.Errorf("open log of %s: %w", u.name, err)
	}
	defer func() { _ = log.Close() }()
	extra, err := unitEnvironment(u.name)
	if err != nil {
		return err
	}
	argv, err := mainProgram(u.name)
	if err != nil {
		return err
	}
	notify, err := listenNotify(u.name)
	if err != nil {
		return err
	}
	// The context of the job is not used, because the service continues after the job.
	cmd := exec.CommandContext(context.Background(), argv[0], argv[1:]...)
	cmd.Env = append(append(environment(), extra...), "NOTIFY_SOCKET="+notify.LocalAddr().String())
	cmd.Dir = "/"
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := cmd.Start(); err != nil {
		return errors.Join(fmt.Errorf("start %s: %w", u.name, err), notify.Close())
	}
	u.main, u.state = &process{cmd: cmd, ready: make(chan struct{}), done: make(chan struct{})}, UnitActivating
	notified := make(chan struct{})
	go awaitReady(notify, notified)
	go u.finishStart(u.main, notified)
	go u.wait(u.main, notify)
	go u.follow(u.main)
	return nil
}

func (u *unit) wait(main *process, notify *net.UnixConn) {
	// The result is in cmd.ProcessState.
	_ = main.cmd.Wait()
	_ = notify.Close()
	u.logf("main process ended: %v", main.cmd.ProcessState)
	close(main.done)
}

// logf writes a line of the service manager to the unit's log, like the journal.
func (u *unit) logf(format string, args ...any) {
	log, err := openLog(logFile(u.name))
	if err != nil {
		return
	}
	defer func() { _ = log.Close() }()
	_, _ = fmt.Fprintf(log, "%s %s.service: %s\n", time.Now().UTC().Format(time.RFC3339), u.name, fmt.Sprintf(format, args...))
}

func logFile(unitName string) string { return filepath.Join("/var/log", unitName+".log") }

func openLog(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
}

func closed(c chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}
