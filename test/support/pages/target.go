package pages

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

var (
	headingLine = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInAnchor = regexp.MustCompile(`[^a-z0-9 _-]`)
)

// ExpectTarget fails the test unless a link such as ../../docs/page.md#a-heading leads to a page, and to a heading or an anchor of it.
func ExpectTarget(t testing.TB, link string) {
	t.Helper()
	file, anchor, _ := strings.Cut(link, "#")
	page, err := os.ReadFile(file)
	if err != nil {
		t.Error(err)
		return
	}
	if anchor == "" || strings.Contains(string(page), `<a id="`+anchor+`">`) {
		return
	}
	for _, heading := range headingLine.FindAllStringSubmatch(string(page), -1) {
		if strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-") == anchor {
			return
		}
	}
	t.Errorf("%s has no heading for #%s", file, anchor)
}
