package sandbox

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// Tree is a detached copy of a file or directory with its mount, as a file descriptor.
type Tree int

// CopyTree returns a detached copy. With the flag unix.AT_RECURSIVE, the copy contains all mounts below path.
func CopyTree(path string, flags uint) (Tree, error) {
	fd, err := unix.OpenTree(unix.AT_FDCWD, path, unix.OPEN_TREE_CLONE|unix.OPEN_TREE_CLOEXEC|flags)
	if err != nil {
		return -1, fmt.Errorf("open %s: %w", path, err)
	}
	return Tree(fd), nil
}

// Attach mounts the copy at path, and closes the copy. A missing file or directory is created at path.
func (t Tree) Attach(path string) error {
	defer t.Close()
	var stat unix.Stat_t
	err := unix.Fstat(int(t), &stat)
	if err == nil && stat.Mode&unix.S_IFMT == unix.S_IFDIR {
		err = os.MkdirAll(path, 0o755)
	} else if err == nil {
		err = os.WriteFile(path, nil, 0o755)
	}
	if err == nil {
		err = unix.MoveMount(int(t), "", unix.AT_FDCWD, path, unix.MOVE_MOUNT_F_EMPTY_PATH)
	}
	if err != nil {
		return fmt.Errorf("mount %s: %w", path, err)
	}
	return nil
}

// Close removes the copy, unless the copy was attached.
func (t Tree) Close() { _ = unix.Close(int(t)) }

// SetReadOnly makes the mount at path read-only or writable. With the flag unix.AT_RECURSIVE, SetReadOnly also changes
// all mounts below path.
func SetReadOnly(path string, readOnly bool, flags uint) error {
	attr := unix.MountAttr{Attr_clr: unix.MOUNT_ATTR_RDONLY}
	if readOnly {
		attr = unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}
	}
	if err := unix.MountSetattr(unix.AT_FDCWD, path, flags, &attr); err != nil {
		return fmt.Errorf("change the access to %s: %w", path, err)
	}
	return nil
}
