package guest

import (
	"context"
	"fmt"
	"strings"
)

// runHooks runs ExecStartPre or ExecStartPost of one of the machine's own services. Only drop-ins count: the unit of a
// published release would load kernel modules into the computer. The caller must not hold u.mu, because a program may
// call systemctl.
func (u *unit) runHooks(phase string) error {
	settings, err := readSettings(u.name, dropins(u.name), phase)
	if err != nil {
		u.logf("%s= has no effect: %v", phase, err)
		return nil
	}
	if settings.environment, err = unitEnvironment(u.name); err != nil {
		return err
	}
	log, err := openLog(logFile(u.name))
	if err != nil {
		return fmt.Errorf("open log of %s: %w", u.name, err)
	}
	defer func() { _ = log.Close() }()
	for _, p := range settings.programs[phase] {
		if err := runProgram(context.Background(), p.argv, settings, log); err != nil && !p.mayFail {
			return fmt.Errorf("%s=%s: %w", phase, strings.Join(p.argv, " "), err)
		}
	}
	return nil
}

// finishStart runs ExecStartPost after READY=1, which closes notified. As in systemd, a failure ends the main process.
func (u *unit) finishStart(main *process, notified chan struct{}) {
	select {
	case <-notified:
	case <-main.done:
		return
	}
	if err := u.runHooks("ExecStartPost"); err != nil {
		u.logf("%v", err)
		_ = main.terminate(context.Background()) // fails only with its context
		return
	}
	close(main.ready)
}
