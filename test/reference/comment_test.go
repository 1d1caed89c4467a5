package reference

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/drover-project/drover/test/support/pages"
)

var (
	// subject matches the begin of a doc comment, which a table cell does not need.
	subject = regexp.MustCompile(`^\w+(?: means that| reports that| is|(, with [^,]+,))? `)
	// docLink matches a link to a constant, as in [RolloutOrderUnlimited].
	docLink = regexp.MustCompile(`\[[A-Z]\w+\]`)
)

// entry is a constant as a page shows it.
type entry struct{ Value, Meaning string }

// describe returns the value of a constant, and the first paragraph of its comment without the subject.
func (s *source) describe(d declaration) (entry, error) {
	value, err := s.valueOf(d)
	if err != nil {
		return entry{}, err
	}
	text, err := s.firstParagraph(d)
	return entry{value, withoutSubject(text)}, err
}

// firstParagraph returns Markdown, with values instead of links to constants. Further paragraphs are for developers.
func (s *source) firstParagraph(d declaration) (string, error) {
	text, _, _ := strings.Cut(d.doc, "\n\n")
	text, _, _ = strings.Cut(text, "\n  - ")
	if !strings.HasPrefix(text, d.name) {
		return "", fmt.Errorf("%s: %s needs a comment that begins with its name", d.file.name, d.name)
	}
	var failures error
	text = docLink.ReplaceAllStringFunc(text, func(link string) string {
		linked, err := s.find(d.file, strings.Trim(link, "[]"))
		value := ""
		if err == nil {
			value, err = s.valueOf(linked)
		}
		failures = errors.Join(failures, err)
		return `"` + value + `"`
	})
	return pages.Markdown(text), failures
}

func withoutSubject(sentence string) string {
	rest := strings.TrimLeft(subject.ReplaceAllString(sentence, "$1 "), ", ")
	if first, _, _ := strings.Cut(rest, " "); first == "etcd" || strings.Contains(first, ".") {
		return rest
	}
	return strings.ToUpper(rest[:1]) + rest[1:]
}
