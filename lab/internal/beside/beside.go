// Package beside finds the binaries that `make build` puts into the directory of the lab's binary.
package beside

import (
	"fmt"
	"os"
	"path/filepath"
)

// Dir returns the directory of this binary.
func Dir() (string, error) {
	self, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find own binary: %w", err)
	}
	return filepath.Dir(self), nil
}

// Program returns the file of another binary in the same directory. If the file does not exist, the error names the
// command that builds the binary.
func Program(name string) (string, error) {
	dir, err := Dir()
	if err != nil {
		return "", err
	}
	file := filepath.Join(dir, name)
	if _, err := os.Stat(file); err != nil {
		return "", fmt.Errorf("%s is missing; run `make build`: %w", name, err)
	}
	return file, nil
}
