package labclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/drover-project/drover/lab/internal/host/runfolder"
)

// Down ends the lab, waits for the end of all processes, and removes the run directory except for the logs.
func (l *Lab) Down(ctx context.Context) error {
	l.Close()
	if l.wait != nil {
		// The exit code does not matter, but the process would otherwise remain as a zombie.
		defer func() { _ = l.wait() }()
	}
	err := l.Client.Down(ctx)
	if l.process != nil {
		if err != nil {
			// The host may not respond or may have ended.
			err = l.process.Kill()
		}
		if err == nil {
			err = l.process.WaitGone(ctx)
		}
		if err != nil {
			return errors.Join(fmt.Errorf("the lab in %s does not end: %w", l.folder, err), l.process.Kill())
		}
	}
	return l.folder.Remove(true)
}

// RemoveDead removes the run directory of an ended lab, and reports whether the directory existed.
func RemoveDead(dir string, keepLogs bool) (bool, error) {
	folder, err := runfolder.At(dir)
	if err != nil {
		return false, err
	}
	if _, known, err := folder.ReadState(); err != nil || !known {
		return false, err
	}
	return true, folder.Remove(keepLogs)
}
