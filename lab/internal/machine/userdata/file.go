package userdata

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// File is a file of user data.
type File struct {
	Path    string
	Content []byte
	Mode    fs.FileMode
	// Owner is USER, USER:GROUP or :GROUP, by name or number.
	Owner  string
	Append bool
}

// Write creates the file below root, which is "" on a machine, and all missing directories. The result is a note if the
// owner could not be set, because the machine's user namespace has no such ID.
func (f File) Write(root string) (note string, err error) {
	path := filepath.Join(root, f.Path)
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return "", err
	}
	flags := os.O_CREATE | os.O_WRONLY | os.O_TRUNC
	if f.Append {
		flags = os.O_CREATE | os.O_WRONLY | os.O_APPEND
	}
	// At first, only the owner has access, so that others can never read secrets.
	file, err := os.OpenFile(path, flags, 0o600)
	if err != nil {
		return "", err
	}
	_, err = file.Write(f.Content)
	if err := errors.Join(err, file.Close()); err != nil {
		return "", err
	}
	if note, err = SetOwner(path, f.Path, f.Owner); err != nil {
		return "", err
	}
	// The mode is set last, because a change of the owner clears the setuid bits.
	return note, os.Chmod(path, f.Mode)
}
