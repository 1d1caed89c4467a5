package manual

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// CONTRIBUTING.md states these lengths. They are advice, because a hard limit makes authors compress their sentences.
const (
	maxWordsOfReadme    = 600
	maxWordsOfUserPages = 38_000
	maxWordsOfGuide     = 900
	maxWordsOfCell      = 30
	maxShareOfTables    = 0.15
)

// TestLengths reports the lengths of the manual with `go test -v`. It fails only if it finds nothing to count.
func TestLengths(t *testing.T) {
	var forUsers, inGuides, inTables int
	for _, p := range slices.DeleteFunc(allPages(t), page.isGenerated) {
		if p.forUsers {
			forUsers += words(p.text)
		}
		if p.isGuideOrRunbook() {
			inGuides += words(p.text)
			inTables += words(strings.Join(p.tableRows(), "\n"))
		}
		for _, note := range longParts(p) {
			t.Logf("%s has %s", p.path, note)
		}
	}
	NewWithT(t).Expect([]int{forUsers, inGuides, inTables}).NotTo(ContainElement(0))
	t.Logf("README.md has %d words; aim for %d", words(read(t, "README.md")), maxWordsOfReadme)
	t.Logf("user pages that are not generated have %d words; aim for %d", forUsers, maxWordsOfUserPages)
	t.Logf("%.1f%% of guides and runbooks are tables; aim for %.0f%%", 100*float64(inTables)/float64(inGuides), 100*maxShareOfTables)
}

// longParts returns a note if a guide or runbook is long, and one for each long cell of a table.
func longParts(p page) (notes []string) {
	if n := words(p.text); p.isGuideOrRunbook() && n > maxWordsOfGuide {
		notes = append(notes, fmt.Sprintf("%d words; consider moving edge cases to a runbook or to the reference", n))
	}
	for _, row := range p.tableRows() {
		for cell := range strings.SplitSeq(strings.ReplaceAll(row, `\|`, ""), "|") {
			if n := words(cell); n > maxWordsOfCell {
				notes = append(notes, fmt.Sprintf("a cell of %d words:%s", n, cell))
			}
		}
	}
	return notes
}

func TestLongPartsAreFound(t *testing.T) {
	g := NewWithT(t)
	guide := func(text string) page { return page{forUsers: true, text: text} }
	g.Expect(longParts(guide(strings.Repeat("word ", maxWordsOfGuide)))).To(BeEmpty())
	g.Expect(longParts(guide(strings.Repeat("word ", maxWordsOfGuide+1)))).To(HaveLen(1))
	g.Expect(longParts(guide("| short | " + strings.Repeat("word ", maxWordsOfCell+1) + "|"))).To(HaveLen(1))
}

func TestReleasesAreNamedByCommitsOnOnePage(t *testing.T) {
	commit := regexp.MustCompile(`\b(08b6d64|f8f0bc6|dd61ac4|7bd024d)`)
	withFigures := []string{"performance.md", "explored.md", "tested.md"}
	for _, p := range append(allPages(t), page{path: "README", text: read(t, "README.md")}, page{path: "CHANGELOG", text: read(t, "CHANGELOG.md")}) {
		if p.path != "early-builds.md" && !slices.Contains(withFigures, p.path) && commit.MatchString(p.text) {
			t.Errorf("%s names the commit %s; link to early-builds.md instead", p.path, commit.FindString(p.text))
		}
	}
}
