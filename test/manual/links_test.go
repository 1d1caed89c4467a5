package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/pages"
)

// releasedLinks returns the pages and anchors that the code, the manifests and the scripts of a release name.
func releasedLinks(t *testing.T) []string {
	t.Helper()
	return strings.Fields(read(t, "test/manual/testdata/released-links.txt"))
}

// Users still run the managers and the alerts of earlier releases.
func TestReleasedLinksWork(t *testing.T) {
	links := releasedLinks(t)
	NewWithT(t).Expect(links).NotTo(BeEmpty())
	for _, link := range links {
		pages.ExpectTarget(t, root+"/"+link)
	}
}

// The check of `make docs` sees only the links in Markdown.
func TestLinksOfTheProductWork(t *testing.T) {
	g := NewWithT(t)
	// Messages append the page to model.Manual, also with a format.
	link := regexp.MustCompile(`(?:[^/\w]docs/|drover/blob/main/docs/|Manual ?\+ ?["\x60]|%s)([\w/-]+\.md)(#[\w-]+)?`)
	moved := movedPages(t)
	var found int
	for _, directory := range []string{"api", "cmd", "config", "internal", "scripts", "templates"} {
		g.Expect(fs.WalkDir(os.DirFS(root), directory, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || path.Ext(file) == ".md" {
				return err
			}
			for _, match := range link.FindAllStringSubmatch(read(t, file), -1) {
				found++
				pages.ExpectTarget(t, root+"/docs/"+match[1]+match[2])
				if moved[match[1]] {
					t.Errorf("%s links to %s, which has moved", file, match[1])
				}
			}
			return nil
		})).To(Succeed())
	}
	g.Expect(found).NotTo(BeZero())
}

func TestTroubleshootingLeadsToEachRunbook(t *testing.T) {
	const index = "operate/README.md"
	text := read(t, "docs/"+index)
	for _, p := range allPages(t) {
		if p.section == "Troubleshooting" && p.path != index && !strings.Contains(text, "]("+path.Base(p.path)) {
			t.Errorf("%s has no link to %s", index, p.path)
		}
	}
}
