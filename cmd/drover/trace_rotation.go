package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// rotatingFile is a regular file of lines with a limit in bytes, 0 for none. The file is
// opened for each line: another manager may have renamed the file while that manager was
// the leader, and a user may have moved, deleted or truncated the file.
type rotatingFile struct {
	path  string
	limit int64
}

// openToAppend opens or creates a file that only the owner can read, because the
// decisions describe the clusters in detail.
func openToAppend(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_RDWR, 0o600)
}

// Write appends whole lines, or nothing.
func (f rotatingFile) Write(lines []byte) (int, error) {
	file, err := openToAppend(f.path)
	if err != nil {
		return 0, err
	}
	if err := errors.Join(appendLines(file, lines), file.Close()); err != nil {
		return 0, err
	}
	return len(lines), nil
}

// appendLines first ends the last line if a manager was killed while writing.
func appendLines(file *os.File, lines []byte) error {
	info, err := file.Stat()
	if err != nil {
		return err
	}
	last := []byte{'\n'}
	if info.Size() > 0 {
		if _, err := file.ReadAt(last, info.Size()-1); err != nil {
			return err
		}
	}
	if last[0] != '\n' {
		lines = append([]byte{'\n'}, lines...)
	}
	if _, err := file.Write(lines); err != nil {
		return errors.Join(err, file.Truncate(info.Size()))
	}
	return nil
}

// MakeRoom implements trace.Rotator. A full file becomes FILE.1. A file above the limit
// was written without this limit, and becomes FILE.old, which is never replaced.
func (f rotatingFile) MakeRoom(size int) (bool, error) {
	info, err := os.Stat(f.path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return true, nil
	case err != nil:
		return false, err
	case info.Size() == 0:
		return true, nil
	case f.limit == 0 || info.Size()+int64(size) < f.limit: // one byte may end an incomplete line
		return false, nil
	}
	// A link stays, and its target is renamed.
	path, err := filepath.EvalSymlinks(f.path)
	if err != nil {
		return false, err
	}
	earlier := path + ".1"
	if _, err := os.Lstat(path + ".old"); info.Size() > f.limit && errors.Is(err, fs.ErrNotExist) {
		earlier = path + ".old"
	}
	if err := os.Rename(path, earlier); err != nil {
		return false, fmt.Errorf("failed to begin a new file: %w; make the directory writable, or set --decision-trace-max-size=0", err)
	}
	return true, nil
}
