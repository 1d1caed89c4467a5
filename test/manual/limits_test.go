package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// CONTRIBUTING.md states these limits.
const (
	maxWordsOfReadme    = 600
	maxWordsOfUserPages = 38_000
	maxWordsOfGuide     = 900
	maxWordsOfCell      = 30
	maxShareOfTables    = 0.15
)

func TestManualIsShort(t *testing.T) {
	g := NewWithT(t)
	var forUsers, inGuides, inTables int
	for _, p := range allPages(t) {
		if p.forUsers && !p.isGenerated() {
			forUsers += words(p.text)
		}
		if !p.isGuideOrRunbook() {
			continue
		}
		inGuides += words(p.text)
		inTables += words(strings.Join(p.tableRows(), "\n"))
		if n := words(p.text); n > maxWordsOfGuide {
			t.Errorf("%s has %d words; move edge cases to a runbook or to the reference", p.path, n)
		}
	}
	share := float64(inTables) / float64(inGuides)
	t.Logf("%d words in user pages that are not generated; %.1f%% of guides and runbooks are tables", forUsers, 100*share)
	g.Expect(forUsers).To(BeNumerically("<=", maxWordsOfUserPages))
	g.Expect(share).To(BeNumerically("<=", maxShareOfTables))
	g.Expect(words(read(t, "README.md"))).To(BeNumerically("<=", maxWordsOfReadme))
}

func TestCellsAreShort(t *testing.T) {
	for _, p := range slices.DeleteFunc(allPages(t), page.isGenerated) {
		for _, row := range p.tableRows() {
			for cell := range strings.SplitSeq(strings.ReplaceAll(row, `\|`, ""), "|") {
				if words(cell) > maxWordsOfCell {
					t.Errorf("%s has a cell of %d words:%s", p.path, words(cell), cell)
				}
			}
		}
	}
}

func TestReleasesAreNamedByCommitsOnOnePage(t *testing.T) {
	commit := regexp.MustCompile(`\b(08b6d64|f8f0bc6|dd61ac4|7bd024d)`)
	withFigures := []string{"performance.md", "explored.md"}
	for _, p := range append(allPages(t), page{path: "README", text: read(t, "README.md")}, page{path: "CHANGELOG", text: read(t, "CHANGELOG.md")}) {
		if p.path != "compatibility.md" && !slices.Contains(withFigures, p.path) && commit.MatchString(p.text) {
			t.Errorf("%s names the commit %s; link to compatibility.md instead", p.path, commit.FindString(p.text))
		}
	}
}
