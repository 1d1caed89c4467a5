//go:build release

package release

import (
	"io"
	"log"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/registry"
	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/pages"
)

// notRun contains the only commands of the pages that no test runs, with the reason.
var notRun = map[string]string{
	"kubectl krew install": "krew and its index come from the internet",
	"skopeo copy":          "skopeo comes from the internet",
}

// TestPages runs the commands of the pages about installing, upgrading and migrating, and fails for a block that it does
// not run.
func TestPages(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	g.Expect(command(t.Context(), root, "make", filepath.Join(root, "bin", "clusterctl"))).To(Succeed())
	images := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	t.Cleanup(images.Close)
	clone := t.TempDir()
	for _, part := range []string{"config", "scripts", "templates"} {
		g.Expect(os.Symlink(filepath.Join(root, part), filepath.Join(clone, part))).To(Succeed())
	}
	m := manual{readPage(t, "install.md"), readPage(t, "upgrade-drover.md"), readPage(t, "install-recipes.md"), readPage(t, "migrate-from-caprke2.md")}

	ran := 0
	follow := func(name string, steps func(*testing.T, *reader)) {
		t.Run(name, func(t *testing.T) {
			steps(t, newReader(t, startSite(t, images.Listener.Addr().String()), clone))
			ran++
		})
	}
	follow("install", m.installs)
	follow("migrate", m.migrates)
	if ran < 2 {
		return // a part has failed, or -run has chosen one part
	}
	for _, page := range []*pages.Page{m.install, m.upgrade, m.recipes, m.migrate} {
		for _, block := range page.Left() {
			excused := usesHelm(block)
			for start := range notRun {
				excused = excused || (strings.HasPrefix(block.Text, start) && strings.Count(block.Text, "\n") == 1)
			}
			if !excused {
				t.Errorf("no test uses the block at %s:\n%s", block.Location, block.Text)
			}
		}
	}
}
