package runfolder

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// Claim is the right to start a lab in a directory. Release the Claim when the lab runs, or after a failed
// start.
type Claim struct {
	// Cleaned is true if files of an ended lab were removed.
	Cleaned bool
	lock    *os.File
}

// Release allows others to start a lab in the directory.
func (c *Claim) Release() { _ = c.lock.Close() }

// Prepare creates an empty run directory, and removes the files of an ended lab. Prepare refuses the directory of a
// running lab, and directories that are no run directories.
func (f Folder) Prepare() (*Claim, error) {
	if err := os.MkdirAll(string(f), 0o700); err != nil {
		return nil, fmt.Errorf("make run directory: %w", err)
	}
	held, err := lock(string(f), os.O_RDONLY)
	if errors.Is(err, ErrLocked) {
		return nil, fmt.Errorf("a lab is just being started in %s; wait, or choose another directory with --dir", f)
	}
	if err != nil {
		return nil, fmt.Errorf("run directory %s: %w", f, err)
	}
	claim := &Claim{lock: held}
	if claim.Cleaned, err = f.empty(); err == nil {
		err = f.WriteState(State{})
	}
	if err == nil {
		err = os.Mkdir(f.Logs(), 0o755)
	}
	if err != nil {
		claim.Release()
		return nil, err
	}
	return claim, nil
}

func (f Folder) empty() (cleaned bool, err error) {
	state, alive, err := f.Alive()
	if err != nil {
		return false, err
	}
	if alive {
		pid := ""
		if state.Process != nil {
			pid = fmt.Sprintf(" (process %d)", state.Process.PID)
		}
		return false, fmt.Errorf("a lab is already running in %s%s; stop it with `lab down --dir %s`, or choose another directory with --dir", f, pid, f)
	}
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return false, fmt.Errorf("read run directory: %w", err)
	}
	if len(entries) == 0 {
		return false, nil
	}
	// A directory that holds only logs is what `lab down --keep` leaves.
	if _, known, err := f.ReadState(); err != nil || (!known && !onlyLogs(entries)) {
		return false, errors.Join(err, fmt.Errorf("%s is not empty and not the run directory of a lab; choose another directory with --dir", f))
	}
	return true, f.clear(false)
}

// clear deletes the content of the run directory. With keepLogs, the logs remain.
func (f Folder) clear(keepLogs bool) error {
	entries, err := os.ReadDir(string(f))
	if err != nil {
		return fmt.Errorf("read run directory: %w", err)
	}
	for _, entry := range entries {
		if keepLogs && entry.Name() == "logs" {
			continue
		}
		if err := removeAll(f.path(entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

func onlyLogs(entries []os.DirEntry) bool {
	return len(entries) == 1 && entries[0].Name() == "logs" && entries[0].IsDir()
}

// Remove deletes the run directory of an ended lab. With keepLogs, the logs remain.
func (f Folder) Remove(keepLogs bool) error {
	if _, alive, err := f.Alive(); err != nil || alive {
		return errors.Join(err, fmt.Errorf("the run directory %s is not removed: its lab is still running", f))
	}
	if keepLogs {
		return f.clear(true)
	}
	return removeAll(string(f))
}

// removeAll also removes directories without permissions for their owner, such as the working directories of overlay mounts.
func removeAll(path string) error {
	if os.RemoveAll(path) == nil {
		return nil
	}
	err := filepath.WalkDir(path, func(p string, entry fs.DirEntry, err error) error {
		if entry == nil || !entry.IsDir() {
			return err
		}
		// After a failure, the second attempt fails with a better message.
		_ = os.Chmod(p, 0o700)
		return nil
	})
	if err := errors.Join(err, os.RemoveAll(path)); err != nil {
		return fmt.Errorf("remove %s: %w", path, err)
	}
	return nil
}
