package render

import (
	"bytes"
	"strings"
	"unicode/utf8"
)

const byteOrderMark = "\ufeff"

// fromEditor removes what editors on Windows add. A joined file has a byte order mark at the start of each part.
var fromEditor = strings.NewReplacer("\r\n"+byteOrderMark, "\n", "\n"+byteOrderMark, "\n", "\r\n", "\n")

// unixText returns a text with Unix line ends and without byte order marks.
func unixText(text string) string {
	return fromEditor.Replace(strings.TrimPrefix(text, byteOrderMark))
}

// textFile returns text as unixText with one newline at the end, as CAPRKE2 writes files: commands append lines to
// them. Other content is returned unchanged.
func textFile(content []byte) []byte {
	text := unixText(string(content))
	binary := !utf8.Valid(content) || bytes.ContainsFunc(content, func(r rune) bool {
		return r < ' ' && !strings.ContainsRune("\t\n\f\r\x1b", r)
	})
	// A script may have another character set, but null bytes show an attached archive.
	script := strings.HasPrefix(text, "#!") && !strings.Contains(text, "\x00")
	if binary && !script {
		return content
	}
	text = strings.TrimRight(text, "\r\n")
	if text == "" {
		return nil
	}
	return []byte(text + "\n")
}
