// Package shorten fits texts from other programs into the fields of an API.
package shorten

import "strings"

const dots = "..."

// To returns valid UTF-8 of at most size bytes. Dots replace the end of a longer text.
func To(size int, text string) string {
	if len(text) > size {
		text = text[:size-len(dots)] + dots
	}
	return strings.ToValidUTF8(text, "")
}
