package manager

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

// removeCopies deletes the copies of data that a killed manager has left in its folder for snapshots. They would fill the
// volume, which outlives the container. The system's folder, which other programs use, stays as it is.
func removeCopies(scratchDir string) error {
	if scratchDir == "" {
		return nil
	}
	var errs []error
	for _, pattern := range []string{"snapshot-*", "restore-*"} {
		left, err := filepath.Glob(filepath.Join(scratchDir, pattern))
		errs = append(errs, err)
		for _, dir := range left {
			errs = append(errs, os.RemoveAll(dir))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("failed to clean up %s: %w", scratchDir, err)
	}
	return nil
}
