package screen

import (
	"slices"
	"strings"
)

// binaries begin the commands in messages.
var binaries = []string{"kubectl", "clusterctl", "systemctl", "journalctl", "etcdctl"}

// mostArguments is the most words that a command has after its binary or its last flag, as in "kubectl drover rotate prod token".
const mostArguments = 4

// pieces splits a text at the places where a line may end.
func pieces(text string) []string {
	var out []string
	for words := strings.Fields(text); len(words) > 0; {
		n := 1
		if slices.Contains(binaries, strings.TrimLeft(words[0], `("`)) {
			n = commandLength(words)
		}
		out = append(out, strings.Join(words[:n], " "))
		words = words[n:]
	}
	return out
}

// commandLength returns the number of words of the command that begins a text. If a sentence goes on without a
// punctuation mark, a few of its words count too, which only ends a line earlier.
func commandLength(words []string) int {
	n := 1 + mostArguments
	for i, word := range words {
		switch {
		case i > 0 && strings.HasPrefix(word, "("):
			return min(n, i)
		case strings.HasPrefix(word, "-"), word == "&&":
			n = i + 1 + mostArguments
		}
		if strings.ContainsAny(word[len(word)-1:], `.,:;)"`) {
			return min(n, i+1)
		}
	}
	return min(n, len(words))
}
