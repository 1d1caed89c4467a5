//go:build release

package release

import (
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/pages"
)

// notRun contains the only commands of the pages that no test runs, with the reason.
var notRun = map[string]string{
	"kubectl krew install":   "krew and its index come from the internet",
	"skopeo copy":            "skopeo comes from the internet",
	"gh attestation verify":  "only GitHub signs build provenance",
	"go install github.com/": "the tag does not exist before the release; test/goinstall installs a commit",
}

// TestPages publishes two releases on loopback, and runs the commands of the pages about installing, upgrading and
// migrating outside of the repository. It fails for a block that it does not run.
func TestPages(t *testing.T) {
	t.Parallel()
	g := NewWithT(t)
	g.Expect(command(t.Context(), root, "make", filepath.Join(root, "bin", "clusterctl"))).To(Succeed())
	h := startHub(t)
	h.publish(t, currentVersion, "release", "push")
	h.publish(t, nextVersion, "manifests", "push")
	m := manual{readPage(t, "install.md"), readPage(t, "upgrade-drover.md"), readPage(t, "install-recipes.md"), readPage(t, "migrate-from-caprke2.md")}

	ran := 0
	follow := func(name string, steps func(*testing.T, *reader)) {
		t.Run(name, func(t *testing.T) {
			steps(t, newReader(t, h))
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
				excused = excused || strings.Count("\n"+block.Text, "\n"+start) == strings.Count(block.Text, "\n")
			}
			if !excused {
				t.Errorf("no test uses the block at %s:\n%s", block.Location, block.Text)
			}
		}
	}
}
