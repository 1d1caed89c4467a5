package manager

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/file"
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

// The kubelet evicts a pod that exceeds the limit of its volume.
func TestVolumeHasRoomForTheScratchLimit(t *testing.T) {
	content, err := os.ReadFile("../../config/control-plane/scratch.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(content), "sizeLimit:")
	size, err := resource.ParseQuantity(strings.TrimSpace(text))
	if err != nil || size.Value() <= transfer.DefaultLimit || transfer.DefaultLimit <= 2*file.MaxSize {
		t.Errorf("sizeLimit %s, default limit %d: %v", &size, transfer.DefaultLimit, err)
	}
}
