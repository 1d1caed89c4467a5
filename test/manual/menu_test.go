package manual

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// CONTRIBUTING.md states these limits.
const (
	maxEntriesOfMenu    = 65
	maxWordsOutsideMenu = 400
)

var (
	linkToPage = regexp.MustCompile(`\]\(([\w./-]+\.md)`)
	heading    = regexp.MustCompile(`(?m)^#+ .+$`)
)

// links returns the pages to which a text of the page leads, relative to docs.
func (p page) links(text string) (targets []string) {
	for _, match := range linkToPage.FindAllStringSubmatch(text, -1) {
		targets = append(targets, path.Join(path.Dir(p.path), match[1]))
	}
	return targets
}

func movedPages(t *testing.T) map[string]bool {
	t.Helper()
	moved := map[string]bool{}
	for _, p := range allPages(t) {
		moved[p.path] = p.hasMoved()
	}
	return moved
}

func TestMenuIsShort(t *testing.T) {
	entries := strings.Count(read(t, "docs/README.md"), "\n- [")
	NewWithT(t).Expect(entries).To(BeNumerically(">", 0))
	if entries > maxEntriesOfMenu {
		t.Errorf("docs/README.md has %d entries, and the limit is %d; merge two pages", entries, maxEntriesOfMenu)
	}
}

// faultOutsideMenus returns why a page may not be missing from the menus, and nothing if it may. Only what a released
// link needs stays of a merged page: the way to the new place, or a short runbook in the list of symptoms.
func faultOutsideMenus(p page, released, symptoms []string) string {
	isReleased := func(link string) bool { return strings.HasPrefix(link, "docs/"+p.path) }
	lacksLink := func(section string) bool { return len(p.links(section)) == 0 }
	switch {
	case !slices.ContainsFunc(released, isReleased):
		return "no release links to it"
	case words(p.text) > maxWordsOutsideMenu:
		return fmt.Sprintf("it has more than %d words", maxWordsOutsideMenu)
	case p.hasMoved() && slices.ContainsFunc(heading.Split(p.text, -1)[1:], lacksLink):
		return "one of its headings does not lead to the new place"
	case !p.hasMoved() && !slices.Contains(symptoms, p.path):
		return "operate/README.md has no link to it"
	default:
		return ""
	}
}

func TestPagesOutsideOfTheMenus(t *testing.T) {
	index := page{path: "operate/README.md"}
	released, symptoms := releasedLinks(t), index.links(read(t, "docs/"+index.path))
	for _, p := range allPages(t) {
		if fault := faultOutsideMenus(p, released, symptoms); p.section == "" && fault != "" {
			t.Errorf("neither docs/README.md nor docs/design/README.md lists %s, and %s", p.path, fault)
		}
	}
}

func TestHiddenPagesAreFound(t *testing.T) {
	const moved = "# Old\n\nThis page has moved to [New](new.md).\n"
	released, symptoms := []string{"docs/old.md#step", "docs/runbook.md"}, []string{"runbook.md", "unreleased.md"}
	for p, want := range map[page]string{
		{path: "old.md", text: moved + "\n## Step\n\nSee [Step](new.md#step).\n"}:  "^$",
		{path: "old.md", text: moved + "\n## Step\n"}:                              "headings",
		{path: "old.md", text: "# Old\n"}:                                          "has no link",
		{path: "unreleased.md", text: moved}:                                       "no release",
		{path: "runbook.md", text: strings.Repeat("word ", maxWordsOutsideMenu)}:   "^$",
		{path: "runbook.md", text: strings.Repeat("word ", maxWordsOutsideMenu+1)}: "more than",
	} {
		NewWithT(t).Expect(faultOutsideMenus(p, released, symptoms)).To(MatchRegexp(want), p.text)
	}
}

func TestNoPageLinksToAMovedPage(t *testing.T) {
	moved := movedPages(t)
	for _, p := range append(allPages(t), page{path: "../README.md", text: read(t, "README.md")}) {
		for _, target := range p.links(p.text) {
			if moved[strings.TrimPrefix(target, "../docs/")] {
				t.Errorf("%s links to %s, which has moved", p.path, target)
			}
		}
	}
}
