package host

import (
	"os"
	"path/filepath"
	"testing"
)

func TestUsersImagesRunTheirOwnPrograms(t *testing.T) {
	h := &host{bin: t.TempDir()}
	for _, name := range []string{"capi-core", "drover"} {
		if err := os.WriteFile(filepath.Join(h.bin, name), nil, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	h.Images = Images{"example.com/a": "/a/manager", "example.com/b": "/b/manager", "ghcr.io/drover-project/drover": "/old/drover"}
	programs, images, err := h.imagesOfNodes()
	if err != nil {
		t.Fatal(err)
	}
	for image, want := range map[string]string{
		"example.com/a": "/a/manager", "example.com/b": "/b/manager", "ghcr.io/drover-project/drover": "/old/drover",
		"registry.k8s.io/cluster-api/cluster-api-controller": filepath.Join(h.bin, "capi-core"),
	} {
		if got := programs[filepath.Base(images[image].Files["/manager"])]; got != want {
			t.Errorf("image %s runs %q, want %q", image, got, want)
		}
	}
}
