package machine

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// Disk says what happens to the disk of a machine that is provisioned again.
type Disk bool

// The choices for a disk.
const (
	KeepDisk Disk = false
	WipeDisk Disk = true
)

// Reprovision boots the existing machine spec.Name with a new spec, like a host that gets another owner. A running
// machine is killed first. The machine keeps its address and its provider ID, so spec.ProviderID has no effect. On a kept
// disk, the enabled services start and the new user data runs once, as with cloud-init on a new instance. Reprovision
// returns like Boot.
func (m *Manager) Reprovision(ctx context.Context, spec Spec, disk Disk) (Info, error) {
	mc, err := m.succeed(spec)
	if err != nil {
		return Info{}, fmt.Errorf("provision machine %q again: %w", spec.Name, err)
	}
	provide, write := keepDisk, replaceUserData
	if disk == WipeDisk {
		provide, write = m.newDisk, writeUserData
	}
	if err = m.start(mc, provide, write); err == nil {
		err = m.awaitUp(ctx, mc)
	}
	if err != nil {
		err = fmt.Errorf("provision machine %s again: %w", spec.Name, err)
	}
	return m.infoOf(mc), err
}

// succeed ends a machine, and lists a starting machine with its name, address and provider ID.
func (m *Manager) succeed(spec Spec) (*machine, error) {
	if err := spec.validate(); err != nil {
		return nil, err
	}
	old, err := m.find(spec.Name)
	if err != nil {
		return nil, err
	}
	m.end(old, fate{state: Terminated, reason: "provisioned again"})
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.machines[spec.Name] != old {
		return nil, errors.New("another call has started or removed the machine meanwhile")
	}
	spec.ProviderID = old.spec.ProviderID
	mc := m.newMachine(spec, old.info.IP)
	mc.device = old.device
	m.add(mc)
	return mc, nil
}

// replaceUserData makes a used disk that of a new instance.
func replaceUserData(disk string, spec Spec) error {
	for _, path := range []string{paths.UserDataFile, paths.IgnitionFile, paths.BootResultFile} {
		if err := os.Remove(filepath.Join(disk, path)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("remove previous user data: %w", err)
		}
	}
	if err := writeOnDisk(disk, paths.PreviousInstanceFile, []byte(spec.Name+"\n")); err != nil {
		return err
	}
	return writeUserData(disk, spec)
}
