package guest

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/google/uuid"
	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/paths"
)

// identity returns a text that differs between machines, and that a machine keeps.
func (i Instance) identity() string { return cmp.Or(i.ProviderID, i.Name) }

// writeIdentity writes the files with the identity of a machine, and links the commands.
func writeIdentity(instance Instance) error {
	metadata, err := json.Marshal(instance)
	if err != nil {
		return fmt.Errorf("instance metadata: %w", err)
	}
	id := sha256.Sum256([]byte(instance.identity()))
	files := []struct{ path, content string }{
		{"/etc/hostname", instance.Hostname + "\n"},
		{"/etc/hosts", fmt.Sprintf("127.0.0.1 localhost\n::1 localhost\n%s %s\n", instance.IP, instance.Hostname)},
		// The lab has no name servers. With an empty file, name lookups fail immediately.
		{"/etc/resolv.conf", "# This machine has no name server.\n"},
		{"/etc/machine-id", hex.EncodeToString(id[:16]) + "\n"},
		{paths.InstanceFile, string(metadata)},
		{paths.BootIDFile, uuid.NewString()},
	}
	for _, file := range files {
		if err := replaceFile(file.path, []byte(file.content)); err != nil {
			return err
		}
	}
	// All machines share the kernel, and with it the true boot ID.
	if err := unix.Mount(paths.BootIDFile, "/proc/sys/kernel/random/boot_id", "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("replace the boot ID: %w", err)
	}
	return linkCommands()
}

// usualDir comes first in the usual PATH, which containers and scripts set by themselves.
const usualDir = "/usr/local/sbin"

// ownSync keeps a plain sync from reaching the disks of other machines. A script starts faster than the lab's binary.
const ownSync = "#!/bin/sh\n[ $# -gt 0 ] || set -- -f /\nPATH=/usr/bin:/bin exec sync \"$@\"\n"

func linkCommands() error {
	errs := []error{os.MkdirAll(usualDir, 0o755), os.Symlink(paths.KubeBinary, paths.RKE2Program), os.Symlink(paths.KubeBinary, paths.KubeletProgram)}
	for _, name := range commands {
		usual := filepath.Join(usualDir, name)
		errs = append(errs, os.Symlink(paths.LabBinary, filepath.Join(paths.AppletDir, name)), os.RemoveAll(usual), os.Symlink(paths.LabBinary, usual))
	}
	script, usual := filepath.Join(paths.AppletDir, "sync"), filepath.Join(usualDir, "sync")
	errs = append(errs, os.WriteFile(script, []byte(ownSync), 0o755), os.RemoveAll(usual), os.Symlink(script, usual))
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("install commands: %w", err)
	}
	return nil
}

// replaceFile replaces an existing file or link by a new file. In a user namespace, the old file may not be writable.
func replaceFile(path string, content []byte) error {
	fresh := path + ".new"
	if err := os.WriteFile(fresh, content, 0o644); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	if err := os.Rename(fresh, path); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}
