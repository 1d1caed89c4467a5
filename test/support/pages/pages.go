// Package pages connects tests and documentation. Tests take the commands of a page from the page (Read), and keep the
// program output in docs/operate up-to-date (Rewrite).
package pages

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// rewrites reports whether the test runs with the flag -rewrite.
func rewrites() bool {
	f := flag.Lookup("rewrite")
	return f != nil && f.Value.String() == "true"
}

// Rewrite replaces old output by new output in all pages of a folder, if the flag
// -rewrite of package datadriven is set.
func Rewrite(t testing.TB, folder, old, output string) {
	t.Helper()
	if !rewrites() || old == output || old == "" {
		return
	}
	files, err := filepath.Glob(filepath.Join(folder, "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		page, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if changed := strings.ReplaceAll(string(page), old, output); changed != string(page) {
			if err := os.WriteFile(file, []byte(changed), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}
