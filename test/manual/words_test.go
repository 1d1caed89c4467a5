package manual

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

// terms maps other names for things of the product to the term of the manual. An ordinary English word does not belong
// here: whether it is right depends on its sentence.
var terms = map[string]string{
	"rollout place":          "rollout slot",
	"restore drill":          "dry run",
	"strange member":         "unmatched member",
	"abandoned member":       "unmatched member",
	"unclaimed member":       "unmatched member",
	"unasked member":         "unreachable member",
	"wished replica":         "desired replica",
	"wished server":          "desired server",
	"cluster made elsewhere": "adopted cluster",
}

// wrongTerms returns an advice for each other name in a text, also in the plural. Public names such as rollout-place have
// no space, and pass.
func wrongTerms(text string) (advice []string) {
	// A sentence may go on in the next line of a comment.
	text = strings.Join(strings.Fields(strings.ReplaceAll(strings.ToLower(text), "//", " ")), " ")
	for other, term := range terms {
		if strings.Contains(text, other) && regexp.MustCompile(`\b`+other+`s?\b`).MatchString(text) {
			advice = append(advice, fmt.Sprintf("write %q instead of %q", term, other))
		}
	}
	return advice
}

// A reader who searches for a term of the manual must find all pages, messages and comments about it.
func TestOneThingHasOneTerm(t *testing.T) {
	for _, top := range []string{"README.md", "CHANGELOG.md", "api", "cmd", "config", "docs", "internal", "lab", "templates", "test", "tools"} {
		NewWithT(t).Expect(fs.WalkDir(os.DirFS(root), top, func(file string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.Name() == "node_modules", entry.Name() == "testdata":
				return fs.SkipDir
			case slices.Contains([]string{".go", ".md", ".yaml"}, path.Ext(file)) && !strings.HasSuffix(file, "_test.go"):
				for _, advice := range wrongTerms(read(t, file)) {
					t.Errorf("%s: %s", file, advice)
				}
			}
			return nil
		})).To(Succeed())
	}
}

func TestOnlyTermsOfTheProductAreRefused(t *testing.T) {
	for text, isRefused := range map[string]bool{
		"Drover waits for a rollout place.":                                  true,
		"Rollout places are limited.":                                        true,
		"// It takes a rollout\n\t// place first.":                           true,
		"The annotation rollout-place, and the rule wait_for_rollout_place.": false,
		"A change in place needs no rollout placement.":                      false,
		"With the policy Orphan, nobody deletes an orphan.":                  false,
		"The former program does whatever the certificate authority says.":   false,
	} {
		if advice := wrongTerms(text); (len(advice) > 0) != isRefused {
			t.Errorf("%q gets the advice %q", text, advice)
		}
	}
}
