// Package yamlsize measures a user's YAML before it is decoded. Aliases repeat values, and each level of nesting indents
// all values below, so a small text can fill the manager's memory.
package yamlsize

import (
	"fmt"
	"strings"

	yamlv2 "go.yaml.in/yaml/v2"
	"go.yaml.in/yaml/v3"
)

const (
	// maxValues counts keys and values, and maxBytes their length with indentation. An alias counts as what it repeats.
	maxValues = 20_000
	maxBytes  = 4 << 20
	// maxSeparators limits the memory of the measurement itself. Most values follow a separator.
	maxSeparators = 200_000
)

// ErrTooLarge means that a text must not be decoded.
var ErrTooLarge = fmt.Errorf("the YAML has more than %d keys and values, %d lines and commas, or %d MiB with its aliases expanded", maxValues, maxSeparators, maxBytes>>20)

// Budget limits the sum of several texts. The zero value is ready for use.
type Budget struct{ separators, values, bytes int }

// Fits reports whether a single text may be decoded.
func Fits(text string) bool { return new(Budget).Take(text) == nil }

// Take adds a text, and returns ErrTooLarge once the sum is too large. A text that is not YAML is no error, because
// decoding it fails early.
func (b *Budget) Take(text string) error {
	for _, r := range text {
		if strings.ContainsRune(",\n\r\u0085\u2028\u2029", r) {
			b.separators++
		}
	}
	if b.isSpent() {
		return ErrTooLarge
	}
	var document yaml.Node
	if yaml.Unmarshal([]byte(text), &document) != nil && yamlv2.Unmarshal([]byte(text), &undecoded{}) == nil {
		return ErrTooLarge // Only the parser that can't measure accepts the text.
	}
	b.add(&document, 0)
	if b.isSpent() {
		return ErrTooLarge
	}
	return nil
}

func (b *Budget) isSpent() bool {
	return b.separators > maxSeparators || b.values > maxValues || b.bytes > maxBytes
}

func (b *Budget) add(node *yaml.Node, depth int) {
	if b.isSpent() {
		return
	}
	b.values++
	b.bytes += len(node.Value) + 2*depth*(1+strings.Count(node.Value, "\n"))
	if node.Alias != nil {
		b.add(node.Alias, depth)
	}
	for _, inner := range node.Content {
		b.add(inner, depth+1)
	}
}

// undecoded lets a text be parsed without expanding it.
type undecoded struct{}

// UnmarshalYAML implements yamlv2.Unmarshaler.
func (*undecoded) UnmarshalYAML(func(any) error) error { return nil }
