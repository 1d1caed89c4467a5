package ignition

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/coreos/ignition/v2/config/v3_6/types"
	"k8s.io/utils/ptr"

	"github.com/drover-project/drover/lab/internal/machine/userdata"
)

// Ignition's default modes.
const (
	defaultFileMode      fs.FileMode = 0o644
	defaultDirectoryMode fs.FileMode = 0o755
)

// entry is an entry of storage.directories, storage.files or storage.links.
type entry struct {
	types.Node
	list string
	// create creates the entry below root. there is the existing file at the path of the entry, or nil. The result is a
	// note for the log.
	create func(root string, there fs.FileInfo) (note string, err error)
}

// entriesOf returns the entries sorted by depth, so that the mode of a directory is set before its content is created.
func entriesOf(storage types.Storage) ([]entry, error) {
	var list []entry
	for _, d := range storage.Directories {
		list = append(list, entry{d.Node, "directories", func(root string, there fs.FileInfo) (string, error) {
			return createDirectory(root, d, there)
		}})
	}
	for _, f := range storage.Files {
		content, err := contentOf(f)
		if err != nil {
			return nil, fmt.Errorf("storage.files (%s): %w", f.Path, err)
		}
		list = append(list, entry{f.Node, "files", func(root string, there fs.FileInfo) (string, error) {
			return createFile(root, f, content, there)
		}})
	}
	for _, l := range storage.Links {
		list = append(list, entry{l.Node, "links", func(root string, there fs.FileInfo) (string, error) {
			return createLink(root, l, there)
		}})
	}
	slices.SortStableFunc(list, func(a, b entry) int { return strings.Count(a.Path, "/") - strings.Count(b.Path, "/") })
	return list, nil
}

// makeRoom removes existing files that entries overwrite.
func makeRoom(root string, entries []entry) error {
	for _, e := range entries {
		if !ptr.Deref(e.Overwrite, false) {
			continue
		}
		if err := os.RemoveAll(filepath.Join(root, e.Path)); err != nil {
			return fmt.Errorf("overwrite %s: %w", e.Path, err)
		}
	}
	return nil
}

func (e entry) write(root string) (note string, err error) {
	there, err := os.Lstat(filepath.Join(root, e.Path))
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		note, err = e.create(root, there)
	}
	if err != nil {
		return "", fmt.Errorf("storage.%s (%s): %w", e.list, e.Path, err)
	}
	return note, nil
}

// ownerOf returns USER:GROUP, by name or number. A missing part means root, or no change for an existing file.
func ownerOf(n types.Node) string {
	return idOrName(n.User.ID, n.User.Name) + ":" + idOrName(n.Group.ID, n.Group.Name)
}

func idOrName(id *int, name *string) string {
	if id != nil {
		return strconv.Itoa(*id)
	}
	return ptr.Deref(name, "")
}

// modeOf returns the mode without special bits, as Ignition does for configs up to 3.3.
func modeOf(mode *int, missing fs.FileMode) fs.FileMode {
	if mode == nil {
		return missing
	}
	return fs.FileMode(*mode) & fs.ModePerm
}

func createDirectory(root string, d types.Directory, there fs.FileInfo) (string, error) {
	missing := defaultDirectoryMode
	if there != nil {
		if !there.IsDir() {
			return "", errors.New("something else is there, and overwrite is false")
		}
		missing = there.Mode()
	}
	path := filepath.Join(root, d.Path)
	if err := os.MkdirAll(path, defaultDirectoryMode); err != nil {
		return "", err
	}
	note, err := userdata.SetOwner(path, d.Path, ownerOf(d.Node))
	if err != nil {
		return "", err
	}
	return note, os.Chmod(path, modeOf(d.Mode, missing))
}

// createFile does not change the content of an existing file, but can append. To replace the content, the entry must
// overwrite the file.
func createFile(root string, f types.File, content []byte, there fs.FileInfo) (string, error) {
	missing := defaultFileMode
	if there != nil {
		switch {
		case !there.Mode().IsRegular():
			return "", errors.New("something that is no file is there, and overwrite is false")
		case f.Contents.Source != nil:
			return "", errors.New("a file is there, and overwrite is false")
		}
		missing = there.Mode()
	}
	file := userdata.File{Path: f.Path, Content: content, Owner: ownerOf(f.Node), Mode: modeOf(f.Mode, missing), Append: there != nil}
	return file.Write(root)
}

func createLink(root string, l types.Link, there fs.FileInfo) (note string, err error) {
	path, target, hard := filepath.Join(root, l.Path), ptr.Deref(l.Target, ""), ptr.Deref(l.Hard, false)
	if hard {
		target = filepath.Join(root, target)
	}
	if there != nil {
		err = sameLink(path, target, hard, there)
	} else if err = os.MkdirAll(filepath.Dir(path), defaultDirectoryMode); err == nil {
		link := os.Symlink
		if hard {
			link = os.Link
		}
		err = link(target, path)
	}
	if ownerOf(l.Node) != ":" {
		note = "the owner of the link " + l.Path + " has no effect on a lab machine"
	}
	return note, err
}

// sameLink returns an error unless the existing file is the same link.
func sameLink(path, target string, hard bool, there fs.FileInfo) error {
	if hard {
		if file, err := os.Lstat(target); err == nil && os.SameFile(there, file) {
			return nil
		}
	} else if current, err := os.Readlink(path); err == nil && filepath.Clean(current) == filepath.Clean(target) {
		return nil
	}
	return errors.New("something else is there, and overwrite is false")
}
