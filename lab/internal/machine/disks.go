package machine

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/drover-project/drover/lab/internal/machine/disk"
	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// newDisk creates an empty disk. Files of an earlier machine with the same name are deleted.
func (m *Manager) newDisk(mc *machine) (err error) {
	if err := m.removeDisk(mc); err != nil {
		return fmt.Errorf("clear disk: %w", err)
	}
	if err := os.MkdirAll(mc.disk, 0o755); err != nil {
		return fmt.Errorf("make disk: %w", err)
	}
	if !m.losesUnsynced {
		return nil
	}
	if mc.device, err = disk.New(mc.disk); err != nil {
		return err
	}
	return mc.device.On()
}

// keepDisk makes the disk of an earlier boot usable.
func keepDisk(mc *machine) error {
	if mc.device == nil {
		return nil
	}
	return mc.device.On()
}

// removeDisk deletes the disk of a machine, except for the logs.
func (m *Manager) removeDisk(mc *machine) error {
	if mc.device != nil {
		mc.device.Remove()
	}
	return errors.Join(m.keepLogs(mc.spec.Name), os.RemoveAll(mc.disk))
}

func writeUserData(disk string, spec Spec) error {
	switch {
	case len(spec.BootstrapData) == 0:
		return nil
	case spec.Format == Ignition:
		return writeOnDisk(disk, paths.IgnitionFile, spec.BootstrapData)
	}
	return writeOnDisk(disk, paths.UserDataFile, spec.BootstrapData)
}

// writeOnDisk writes a file below /var of a machine that does not run: the directory var of the disk is /var in the machine.
func writeOnDisk(disk, path string, content []byte) error {
	file := filepath.Join(disk, path)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := os.WriteFile(file, content, 0o600); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}
