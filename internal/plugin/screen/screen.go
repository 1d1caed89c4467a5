// Package screen fits lines into the width of a terminal. The width 0 is that of a pipe, and changes nothing.
package screen

import (
	"regexp"
	"strings"

	"golang.org/x/text/width"

	"github.com/drover-project/drover/internal/plugin/explain"
)

// Width returns the number of cells that a text needs.
func Width(text string) int {
	n := 0
	for _, r := range text {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	if kind := width.LookupRune(r).Kind(); kind == width.EastAsianWide || kind == width.EastAsianFullwidth {
		return 2
	}
	return 1
}

// Cut returns a printable line that needs at most limit cells.
func Cut(text string, limit int) string {
	text = explain.Printable(text)
	if limit <= 0 || Width(text) <= limit {
		return text
	}
	used := 0
	for i, r := range text {
		used += runeWidth(r)
		if used >= limit {
			return text[:i] + "…"
		}
	}
	return text
}

// Wrap returns a text after a prefix. Further lines begin below the first word. A word or a command is never divided,
// so that it can be copied: a long one begins further left.
func Wrap(prefix, text string, limit int) []string {
	var lines []string
	line, isEmpty := prefix, true
	for _, word := range pieces(text) {
		if limit > 0 && !isEmpty && Width(line)+Width(word) > limit {
			lines = append(lines, strings.TrimRight(line, " "))
			line = strings.Repeat(" ", max(0, min(Width(prefix), limit-Width(word))))
		}
		line += word + " "
		isEmpty = false
	}
	return append(lines, strings.TrimRight(line, " "))
}

// margin matches the columns before the last one, and the mark of an item of a list.
var margin = regexp.MustCompile(`^(?:.{0,36}  +|[\w ]{1,11}! | *)(?:- |\d+\. )?`)

// Fit wraps each long line within its last column. A command after "$ " stays one line, so that it can be copied.
func Fit(text string, limit int) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		prefix := margin.FindString(line)
		rest := strings.TrimPrefix(line, prefix)
		fits := limit <= 0 || Width(strings.TrimSuffix(line, "\n")) <= limit
		if fits || strings.HasPrefix(rest, "$ ") {
			b.WriteString(line)
			continue
		}
		b.WriteString(strings.Join(Wrap(prefix, rest, limit), "\n") + "\n")
	}
	return b.String()
}

// mostMessageLines limits a message below its row.
const mostMessageLines = 3

// WithMessage returns the lines of a row and its message. A message that does not fit stands below the row, because its
// cause is often at its end.
func WithMessage(row, message string, limit int) []string {
	lines := []string{strings.TrimRight(row+message, " ")}
	if limit > 0 && Width(lines[0]) > limit {
		lines = []string{strings.TrimRight(row, " ")}
		if message != "" {
			lines = append(lines, Wrap("  ", message, limit)...)
		}
	}
	if len(lines) > 1+mostMessageLines {
		lines = append(lines[:mostMessageLines], lines[mostMessageLines]+lines[mostMessageLines+1][1:])
	}
	for i := range lines {
		lines[i] = Cut(lines[i], limit)
	}
	return lines
}

// CutMiddle shortens a name. Names often differ only at the end.
func CutMiddle(name string, limit int) string {
	if Width(name) <= limit {
		return name
	}
	runes := []rune(name)
	end := string(runes[len(runes)-min(len(runes), limit/4+1):])
	return Cut(name, limit-Width(end)) + end
}
