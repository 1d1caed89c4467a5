package release

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFind(t *testing.T) {
	dir := t.TempDir()
	write := func(name string) {
		t.Helper()
		path := filepath.Join(dir, strings.ReplaceAll(name, "ARCH", runtime.GOARCH))
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Find(dir); err == nil || !strings.Contains(err.Error(), "no directory with the name of a release") {
		t.Errorf("an empty directory: %v", err)
	}
	order := []string{"v1.35.9+rke2r1", "v1.35.10+rke2r2", "v1.35.10+rke2r10"}
	for _, version := range order {
		write(version + "/rke2.linux-ARCH.tar.gz")
		write(version + "/sha256sum-ARCH.txt")
	}
	write("install.sh")
	write(order[0] + "/rke2-images.linux-ARCH.tar.zst")
	write(order[1] + "/rke2-images.linux-ARCH.tar.gz")
	if _, err := Find(dir); err == nil || !strings.Contains(err.Error(), filepath.Join(order[2], "rke2-images")) {
		t.Errorf("a release without images: %v", err)
	}
	write(order[2] + "/rke2-images.linux-ARCH.tar.zst")
	versions, err := Find(dir)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(order, versions); diff != "" {
		t.Error(diff)
	}
}
