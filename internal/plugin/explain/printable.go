package explain

import (
	"strings"
	"unicode"
)

// Printable returns a text as one line, without characters that control a terminal. Hosts and the users of a workload
// cluster write parts of the messages.
func Printable(text string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case unicode.IsSpace(r):
			return ' '
		case !unicode.IsGraphic(r):
			return unicode.ReplacementChar
		}
		return r
	}, text)
}
