package machine

import (
	"fmt"
	"os"
	"strings"

	"github.com/drover-project/drover/lab/internal/machine/disk"
)

// PowerLoss is what a disk has lost when its machine was killed.
type PowerLoss struct {
	// Proven is true if the disk has lost the data of an unsynced control file.
	Proven bool
	// Files are the other files that have lost data, one path on the disk in each line.
	Files string
}

// LoseUnsynced gives all later machines disks that lose what was not synced when the machine is killed. After an error,
// which says why the computer has no such disks, the disks keep all writes.
func (m *Manager) LoseUnsynced() error {
	err := disk.Check(m.runDir)
	m.losesUnsynced = err == nil
	return err
}

// root returns the directory with the files of a machine that starts or runs.
func (mc *machine) root() string {
	if mc.device == nil {
		return mc.disk
	}
	return mc.device.Root()
}

// holdMounts keeps the mounts of a machine beyond the end of its processes: the end of an overlay syncs the disk below.
func (mc *machine) holdMounts(pid int) (err error) {
	if mc.device == nil {
		return nil
	}
	if mc.mounts, err = os.Open(fmt.Sprintf("/proc/%d/ns/mnt", pid)); err != nil {
		return fmt.Errorf("hold its mounts: %w", err)
	}
	return nil
}

// switchOff releases the disk of a machine without processes. Only a power loss loses data.
func (mc *machine) switchOff(isPowerLoss bool) (PowerLoss, error) {
	if mc.device == nil {
		return PowerLoss{}, nil
	}
	release := func() { _ = mc.mounts.Close() }
	if !isPowerLoss {
		release()
		mc.device.Off()
		return PowerLoss{}, nil
	}
	files, err := mc.device.CutPower(release)
	return PowerLoss{Proven: err == nil, Files: strings.Join(files, "\n")}, err
}
