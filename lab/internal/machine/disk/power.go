package disk

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

const (
	// EXT4_IOC_SHUTDOWN with EXT4_GOING_FLAGS_NOLOGFLUSH: the file system writes nothing more, not even at its unmount.
	shutdownRequest = 0x8004587d
	withoutFlush    = 2

	controlFile = "control"
	// attempts is for a plain sync anywhere on the computer, which can save the control file.
	attempts = 5
)

// CutPower drops what was not synced, returns the files that have lost data, and leaves the disk off. No process may
// still write. release must end all other mounts, which would write everything back if they ended earlier.
//
// An unsynced control file must be empty afterwards, or CutPower fails.
func (d *Disk) CutPower(release func()) (damaged []string, err error) {
	defer d.Off()
	before, err := ageFiles(d.Root())
	err = errors.Join(err, d.halt())
	release()
	for attempt := 1; err == nil; attempt++ {
		var isLost bool
		isLost, err = d.hasLostControl()
		switch {
		case err != nil:
		case isLost:
			return changedFiles(d.Root(), before), nil
		case attempt == attempts:
			err = errors.New("the disk has kept a file that was not synced")
		default:
			err = d.halt()
		}
	}
	return nil, fmt.Errorf("failed to cut the power: %w", err)
}

// halt writes the control file, and stops the file system. The journal is committed first, as the next sync of etcd
// would do. So new files exist, but are empty.
func (d *Disk) halt() error {
	root, err := os.Open(d.Root())
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }()
	if err := os.WriteFile(d.Root()+controlFile, []byte("not synced\n"), 0o600); err != nil {
		return err
	}
	if err := root.Sync(); err != nil {
		return err
	}
	return unix.IoctlSetPointerInt(int(root.Fd()), shutdownRequest, withoutFlush)
}

// hasLostControl mounts a halted disk again, and removes the control file.
func (d *Disk) hasLostControl() (bool, error) {
	d.Off()
	if err := d.On(); err != nil {
		return false, err
	}
	content, err := os.ReadFile(d.Root() + controlFile)
	if err != nil {
		return false, err
	}
	return len(content) == 0, os.Remove(d.Root() + controlFile)
}
