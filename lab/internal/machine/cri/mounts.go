package cri

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
	runtimeapi "k8s.io/cri-api/pkg/apis/runtime/v1"

	"github.com/drover-project/drover/lab/internal/machine/sandbox"
)

// mount makes a file or directory of the machine available at another path in a container.
type mount struct {
	Source   string `json:"source"`
	Target   string `json:"target"`
	ReadOnly bool   `json:"readOnly,omitempty"`
}

// mountsOf returns the mounts of a container. A container without an image already sees the files of the machine.
func mountsOf(config *runtimeapi.ContainerConfig, image *Image) []mount {
	var mounts []mount
	for _, m := range config.GetMounts() {
		source, target := filepath.Clean(m.GetHostPath()), filepath.Clean(m.GetContainerPath())
		seen := image == nil && source == target && !m.GetReadonly()
		if m.GetHostPath() == "" || seen {
			continue
		}
		mounts = append(mounts, mount{Source: source, Target: target, ReadOnly: m.GetReadonly()})
	}
	return mounts
}

// mount creates the mount in the mount namespace of this process.
func (m mount) mount() error {
	// A missing source directory is created, as by other runtimes.
	source, err := os.Stat(m.Source)
	if errors.Is(err, fs.ErrNotExist) {
		if err := os.MkdirAll(m.Source, 0o755); err != nil {
			return err
		}
		source, err = os.Stat(m.Source)
	}
	if err != nil {
		return err
	}
	if err := makeMountPoint(m.Target, source.IsDir()); err != nil {
		return err
	}
	if err := unix.Mount(m.Source, m.Target, "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return err
	}
	if !m.ReadOnly {
		return nil
	}
	return sandbox.SetReadOnly(m.Target, true, 0)
}

// makeMountPoint creates a missing directory or file for a mount. If the parent directory is read-only, a copy of the parent
// folder replaces the parent in this container.
func makeMountPoint(target string, folder bool) error {
	if _, err := os.Stat(target); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	parent := filepath.Dir(target)
	if err := makeMountPoint(parent, true); err != nil {
		return err
	}
	err := create(target, folder)
	if errors.Is(err, unix.EROFS) || errors.Is(err, fs.ErrPermission) {
		if err := openUp(parent); err != nil {
			return fmt.Errorf("make %s writable: %w", parent, err)
		}
		err = create(target, folder)
	}
	return err
}

func create(path string, folder bool) error {
	if folder {
		return os.Mkdir(path, 0o755)
	}
	return os.WriteFile(path, nil, 0o644)
}

// openUp mounts a writable directory in memory with the same entries over a directory.
func openUp(folder string) error {
	if folder == "/" {
		return errors.New("a lab machine cannot create new entries there")
	}
	links, trees, err := readEntries(folder)
	defer func() {
		for _, tree := range trees {
			tree.Close()
		}
	}()
	if err != nil {
		return err
	}
	if err := unix.Mount("tmpfs", folder, "tmpfs", unix.MS_NOSUID|unix.MS_NODEV, "mode=0755"); err != nil {
		return err
	}
	for name, target := range links {
		if err := os.Symlink(target, filepath.Join(folder, name)); err != nil {
			return err
		}
	}
	for name, tree := range trees {
		delete(trees, name)
		if err := tree.Attach(filepath.Join(folder, name)); err != nil {
			return err
		}
	}
	return nil
}

// readEntries returns the targets of the links in a directory, and copies of all other entries, by name. The caller closes
// the copies, also after an error.
func readEntries(folder string) (links map[string]string, trees map[string]sandbox.Tree, err error) {
	entries, err := os.ReadDir(folder)
	links, trees = map[string]string{}, map[string]sandbox.Tree{}
	for _, entry := range entries {
		name, path := entry.Name(), filepath.Join(folder, entry.Name())
		var err error
		if entry.Type()&fs.ModeSymlink != 0 {
			links[name], err = os.Readlink(path)
		} else {
			trees[name], err = sandbox.CopyTree(path, unix.AT_RECURSIVE)
		}
		if errors.Is(err, fs.ErrNotExist) {
			delete(links, name) // it has gone away meanwhile
			delete(trees, name)
		} else if err != nil {
			return links, trees, err
		}
	}
	return links, trees, err
}
