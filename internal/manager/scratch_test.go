package manager

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCopiesOfAKilledManagerAreDeleted(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"snapshot-1", "restore-2", "lost+found"} {
		if err := os.MkdirAll(filepath.Join(dir, name, "data"), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	if err := removeCopies(dir); err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(dir)
	if err != nil || len(left) != 1 || left[0].Name() != "lost+found" {
		t.Errorf("%v %v", left, err)
	}
}
