package guest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"

	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// ownRoot creates a root directory on the machine's disk, with mounts for the computer's directories, because user data also
// writes files to the root directory.
func ownRoot(disk string) error {
	root := filepath.Join(disk, "root-folder")
	if err := os.MkdirAll(root, 0o755); err != nil {
		return fmt.Errorf("root directory: %w", err)
	}
	// The copies are created first, because the new root would otherwise be part of a copy.
	folders, err := cloneFolders(root)
	if err != nil {
		return fmt.Errorf("root directory: %w", err)
	}
	if err := unix.Mount(root, root, "", unix.MS_BIND, ""); err != nil {
		return fmt.Errorf("root directory: %w", err)
	}
	for name, folder := range folders {
		if err := folder.Attach(filepath.Join(root, name)); err != nil {
			return fmt.Errorf("root directory: %w", err)
		}
	}
	return sandbox.Pivot(root)
}

// cloneFolders copies the links in the computer's root directory to root, and returns copies of the directories by name.
func cloneFolders(root string) (map[string]sandbox.Tree, error) {
	entries, err := os.ReadDir("/")
	if err != nil {
		return nil, err
	}
	folders := map[string]sandbox.Tree{}
	for _, entry := range entries {
		source, target := "/"+entry.Name(), filepath.Join(root, entry.Name())
		switch {
		case entry.Type()&fs.ModeSymlink != 0:
			link, err := os.Readlink(source)
			if err != nil {
				return nil, err
			}
			if err := os.Symlink(link, target); err != nil && !errors.Is(err, fs.ErrExist) {
				return nil, err
			}
		case entry.IsDir():
			if folders[entry.Name()], err = sandbox.CopyTree(source, unix.AT_RECURSIVE); err != nil {
				return nil, err
			}
		}
	}
	return folders, nil
}
