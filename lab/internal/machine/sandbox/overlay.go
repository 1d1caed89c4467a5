package sandbox

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// MountOverlay makes target writable with an overlay. upper contains the changes. work is the working directory of the
// kernel, an empty directory on the same file system.
func MountOverlay(target, upper, work string) error {
	for _, path := range []string{target, upper, work} {
		if strings.ContainsAny(path, ",:\\") {
			return fmt.Errorf("overlay on %s: the path %q holds one of , : \\ which overlay options cannot express", target, path)
		}
	}
	options := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s", target, upper, work)
	if InUserNamespace() {
		options += ",userxattr"
	}
	if err := unix.Mount("overlay", target, "overlay", unix.MS_NOSUID|unix.MS_NODEV, options); err != nil {
		return fmt.Errorf("overlay on %s: %w", target, err)
	}
	return nil
}

// seedFileLimit is the maximum size of a copied file (bytes). Programs do not change large files in place.
const seedFileLimit = 64 << 10

// SeedOverlay creates the directory upper for an overlay. In a user namespace, whose root can't write to directories and files
// of other owners, SeedOverlay also creates the directories of lower, down to the given depth, so that they belong to the
// caller. With copyFiles, regular files are copied as well. A file that can't be read (such as /etc/shadow or a lock)
// becomes an empty file.
func SeedOverlay(lower, upper string, depth int, copyFiles bool) error {
	if err := os.MkdirAll(upper, 0o755); err != nil {
		return fmt.Errorf("prepare overlay of %s: %w", lower, err)
	}
	if !InUserNamespace() {
		return nil
	}
	// A directory that can't be read here can't be read in the machine either.
	entries, _ := os.ReadDir(lower)
	for _, entry := range entries {
		from, to := filepath.Join(lower, entry.Name()), filepath.Join(upper, entry.Name())
		switch {
		case entry.IsDir() && depth > 0:
			if err := SeedOverlay(from, to, depth-1, copyFiles); err != nil {
				return err
			}
		case entry.Type().IsRegular() && copyFiles:
			if err := copyFile(from, to); err != nil {
				return fmt.Errorf("prepare overlay of %s: %w", lower, err)
			}
		}
	}
	return nil
}

func copyFile(from, to string) error {
	info, err := os.Stat(from)
	if errors.Is(err, os.ErrNotExist) {
		return nil // it vanished meanwhile
	}
	if err != nil {
		return err
	}
	if info.Size() > seedFileLimit {
		return nil
	}
	data, err := os.ReadFile(from)
	if err != nil && !errors.Is(err, os.ErrPermission) {
		return err
	}
	return os.WriteFile(to, data, info.Mode().Perm())
}
