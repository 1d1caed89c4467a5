package qualify

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// confine fills a directory with links to what the inputs of a check provide. The lab finds binaries and pages relative
// to its own binary, so a check that needs more than its inputs fails there.
func confine(c Check, dir string) error {
	for _, input := range c.Inputs {
		for _, path := range input.Provides {
			if err := link(path, filepath.Join(dir, path)); err != nil {
				return fmt.Errorf("failed to give %s to %s: %w", path, c.Name, err)
			}
		}
	}
	return nil
}

func link(path, name string) error {
	target, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	if target, err = filepath.EvalSymlinks(target); err != nil {
		return err
	}
	info, err := os.Stat(target)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		return err
	}
	// Behind a symbolic link, a binary would see its original directory.
	if strings.HasPrefix(path, "bin/") && !info.IsDir() {
		return os.Link(target, name)
	}
	return os.Symlink(target, name)
}
