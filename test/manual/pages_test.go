package manual

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

const root = "../.."

// A page is a Markdown file in docs.
type page struct {
	// path is relative to docs.
	path, text string
	// section is the heading under which a menu lists the page, and empty for a page outside of the menus.
	section string
	// forUsers is false for the pages of the menu "Design and development".
	forUsers bool
}

// isGenerated reports whether the page begins with the comment that names its source.
func (p page) isGenerated() bool { return strings.HasPrefix(p.text, "<!--") }

// hasMoved reports whether the page only keeps its address and its anchors for released links.
func (p page) hasMoved() bool { return strings.Contains(p.text, "\n\nThis page has moved to [") }

func (p page) isGuideOrRunbook() bool {
	return p.forUsers && p.section != "Reference" && !p.isGenerated() && !p.hasMoved()
}

func (p page) tableRows() []string {
	return regexp.MustCompile(`(?m)^ *\|.*`).FindAllString(p.text, -1)
}

// words counts as `wc -w` does.
func words(text string) int { return len(strings.Fields(text)) }

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(path.Join(root, file))
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return string(text)
}

var menuLine = regexp.MustCompile(`(?m)^## (.+)|^- \[.+\]\((.+)\)$`)

// allPages returns the pages, and fails if one stands twice in the menus. TestPagesOutsideOfTheMenus checks those that
// stand in none.
func allPages(t *testing.T) []page {
	t.Helper()
	g := NewWithT(t)
	listed := map[string]page{}
	for menu, forUsers := range map[string]bool{"README.md": true, "design/README.md": false} {
		listed[menu] = page{section: "Menu", forUsers: forUsers}
		var section string
		for _, line := range menuLine.FindAllStringSubmatch(read(t, "docs/"+menu), -1) {
			if line[1] != "" {
				section = line[1]
				continue
			}
			target := path.Join(path.Dir(menu), line[2])
			g.Expect(listed).NotTo(HaveKey(target), "a page stands twice in the menus")
			listed[target] = page{section: section, forUsers: forUsers}
		}
	}
	var all []page
	g.Expect(fs.WalkDir(os.DirFS(root+"/docs"), ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err == nil && entry.Name() == "node_modules":
			return fs.SkipDir
		case err != nil || path.Ext(file) != ".md":
			return err
		}
		p, found := listed[file]
		if !found {
			p, found = listed[path.Dir(file)]
		}
		if !found {
			p.forUsers = true
		}
		p.path, p.text = file, read(t, "docs/"+file)
		all = append(all, p)
		return nil
	})).To(Succeed())
	return all
}
