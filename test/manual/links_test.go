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

// Users still run the managers and the alerts of earlier releases.
func TestReleasedLinksWork(t *testing.T) {
	links := strings.Fields(read(t, "test/manual/testdata/released-links.txt"))
	NewWithT(t).Expect(links).NotTo(BeEmpty())
	for _, link := range links {
		pages.ExpectTarget(t, root+"/"+link)
	}
}

// The check of `make docs` sees only the links in Markdown.
func TestLinksOfTheProductWork(t *testing.T) {
	g := NewWithT(t)
	link := regexp.MustCompile(`(?:[^/\w]|drover/blob/main/)(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
	var found int
	for _, directory := range []string{"api", "cmd", "config", "internal", "scripts", "templates"} {
		g.Expect(fs.WalkDir(os.DirFS(root), directory, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || path.Ext(file) == ".md" {
				return err
			}
			for _, match := range link.FindAllStringSubmatch(read(t, file), -1) {
				found++
				pages.ExpectTarget(t, root+"/"+match[1])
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
