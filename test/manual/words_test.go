package manual

import (
	"regexp"
	"testing"
)

// People search for the words that they know. The generated pages bring help texts, rules and API comments into this check.
func TestPagesUseTheWordsOfTheEcosystem(t *testing.T) {
	instead := map[string]string{
		`programs?`: "binary", `authorit(y|ies)`: "CA", `former`: "previous", `at rest`: "idle", `drills?`: "dry run",
		`consent`: "confirmation", `for good`: "permanently", `(a|its|rollout) place`: "rollout slot",
		`laborator(y|ies)`: "lab", `computers?`: "host or workstation", `stand-ins?`: "fake",
	}
	// Public names stay, and so does the text of a flag that comes from kubectl.
	notProse := regexp.MustCompile("(?s)```.*?```|`[^`]+`|\\]\\([^)]+\\)|\"[a-z-]+\"|cert file for the certificate authority")
	all := append(allPages(t), page{path: "README", text: read(t, "README.md")})
	for i := range all {
		all[i].text = notProse.ReplaceAllString(all[i].text, "")
	}
	for words, term := range instead {
		pattern := regexp.MustCompile(`(?i)[\s(\[](` + words + `)[\s.,:;)\]]`)
		for _, p := range all {
			if found := pattern.FindStringSubmatch(p.text); found != nil {
				t.Errorf("%s: write %q instead of %q", p.path, term, found[1])
			}
		}
	}
}
