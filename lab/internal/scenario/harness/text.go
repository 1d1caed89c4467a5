package harness

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/lab/internal/scenario/live"
)

// ContainsLine reports whether one line of text contains all words.
func ContainsLine(text string, words ...string) bool {
	return slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return containsAll(line, words) })
}

func containsAll(text string, words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}

// FoundLine returns the first line of text that contains the word, for a finding.
func FoundLine(text, word string) string {
	for line := range strings.Lines(text) {
		if strings.Contains(line, word) {
			return Shorten(strings.TrimSpace(line))
		}
	}
	return "no line names " + word
}

// Diff words the differences of two maps, by key and in order.
func Diff(before, after map[string]string) []string {
	var out []string
	for key, was := range before {
		switch is, kept := after[key]; {
		case !kept:
			out = append(out, key+" is missing")
		case is != was:
			out = append(out, key+" "+firstDifference(was, is))
		}
	}
	for key := range after {
		if _, known := before[key]; !known {
			out = append(out, key+" is new")
		}
	}
	slices.Sort(out)
	return out
}

// firstDifference returns the first lines that differ in two texts. Texts of one line are returned completely.
func firstDifference(was, is string) string {
	old, now := strings.Split(was, "\n"), strings.Split(is, "\n")
	line := func(lines []string, i int) string {
		if i < len(lines) {
			return lines[i]
		}
		return "nothing"
	}
	for i := range max(len(old), len(now)) {
		if a, b := line(old, i), line(now, i); a != b {
			return fmt.Sprintf("was %s, is %s", Shorten(a), Shorten(b))
		}
	}
	return "is the same"
}

// Some shows the first few of a list.
func Some(list []string) string {
	const few = 5
	switch {
	case len(list) == 0:
		return ""
	case len(list) > few:
		return "(" + strings.Join(list[:few], "; ") + "; …)"
	}
	return "(" + strings.Join(list, "; ") + ")"
}

// OneLine replaces each run of white space with one space, and trims the ends.
func OneLine(s string) string { return strings.Join(strings.Fields(s), " ") }

// Shorten cuts a text to the length of a progress line.
func Shorten(s string) string { return live.Cut(s, maxLine) }
