// Package runfolder describes the directory with all files of a lab, and reports whether a lab runs in the
// folder.
package runfolder

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Default is the default run directory, below the current directory.
const Default = ".lab"

// Folder is the absolute path of a run directory.
type Folder string

// At returns the run directory at path, which need not exist.
func At(path string) (Folder, error) {
	abs, err := filepath.Abs(path)
	if err != nil {
		return "", fmt.Errorf("run directory %s: %w", path, err)
	}
	return Folder(abs), nil
}

func (f Folder) path(parts ...string) string {
	return filepath.Join(append([]string{string(f)}, parts...)...)
}

// ControlSocket is the unix socket of package control.
func (f Folder) ControlSocket() string { return f.path("control.sock") }

// Logs is the directory with one log file for each process.
func (f Folder) Logs() string { return f.path("logs") }

// Log is the log file of the named process.
func (f Folder) Log(name string) string { return f.path("logs", name+".log") }

// stateFile marks a directory as a run directory.
func (f Folder) stateFile() string { return f.path("state.json") }

// hostLock is locked as long as the host process runs.
func (f Folder) hostLock() string { return f.path("lock") }

// State identifies the process that runs the lab.
type State struct {
	// Process is the first process of the sandbox, nil while the lab starts.
	Process *Process `json:"process,omitempty"`
}

// WriteState records the state of the lab.
func (f Folder) WriteState(state State) error {
	data, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		return fmt.Errorf("state of the lab: %w", err)
	}
	fresh := f.stateFile() + ".new"
	if err := os.WriteFile(fresh, append(data, '\n'), 0o600); err != nil {
		return fmt.Errorf("write state of the lab: %w", err)
	}
	if err := os.Rename(fresh, f.stateFile()); err != nil {
		return fmt.Errorf("write state of the lab: %w", err)
	}
	return nil
}

// ReadState returns the recorded state, and whether a state is recorded.
func (f Folder) ReadState() (State, bool, error) {
	var state State
	data, err := os.ReadFile(f.stateFile())
	if errors.Is(err, fs.ErrNotExist) {
		return state, false, nil
	}
	if err != nil {
		return state, false, fmt.Errorf("read state of the lab: %w", err)
	}
	if err := json.Unmarshal(data, &state); err != nil {
		return state, false, fmt.Errorf("read state of the lab in %s: %w", f.stateFile(), err)
	}
	return state, true, nil
}

// ErrLocked is returned when another process holds the lock.
var ErrLocked = errors.New("locked by another process")

// LockHost takes the lock of a running lab. The kernel releases the lock when the process ends.
func (f Folder) LockHost() (*os.File, error) { return lock(f.hostLock(), os.O_CREATE|os.O_RDWR) }

func lock(path string, flags int) (*os.File, error) {
	file, err := os.OpenFile(path, flags, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open lock: %w", err)
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		_ = file.Close()
		if errors.Is(err, unix.EWOULDBLOCK) {
			return nil, ErrLocked
		}
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return file, nil
}

// Alive reports whether a lab runs in the directory, and returns the state.
func (f Folder) Alive() (State, bool, error) {
	state, known, err := f.ReadState()
	if err != nil || !known {
		return state, false, err
	}
	if state.Process != nil && state.Process.Running() {
		return state, true, nil
	}
	if _, err := os.Stat(f.hostLock()); errors.Is(err, fs.ErrNotExist) {
		return state, false, nil
	}
	held, err := f.LockHost()
	if errors.Is(err, ErrLocked) {
		return state, true, nil
	}
	if err != nil {
		return state, false, err
	}
	return state, false, held.Close()
}
