// Command reference writes the pages of the manual about conditions and events, about annotations and labels, and about
// metrics and alerts, and the table of keys for admission. Run the command in the root of the repository.
//
// The pages take their texts from the first paragraph of doc comments, from the help of metrics, and from the alerts.
package main

import (
	"embed"
	"fmt"
	"os"
	"path"
	"strings"
	"text/template"
)

//go:embed *.tmpl
var templates embed.FS

// contents maps each page to the function that collects the data for its template.
var contents = map[string]func(*source) (any, error){
	"docs/reference/conditions.md":  conditionsPage,
	"docs/reference/annotations.md": keysPage,
	"docs/operate/metrics.md":       metricsPage,

	"internal/management/keys/zz_generated.keys.go": keysTable,
}

func main() {
	if err := write("."); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func write(root string) error {
	s, err := readSource(root)
	if err != nil {
		return err
	}
	for page := range contents {
		text, err := render(s, page)
		if err != nil {
			return err
		}
		if err := os.WriteFile(path.Join(root, page), []byte(text), 0o644); err != nil {
			return err
		}
	}
	return nil
}

func render(s *source, page string) (string, error) {
	data, err := contents[page](s)
	if err != nil {
		return "", fmt.Errorf("failed to generate %s: %w", page, err)
	}
	t, err := template.ParseFS(templates, path.Base(page)+".tmpl")
	if err != nil {
		return "", err
	}
	var b strings.Builder
	err = t.Execute(&b, data)
	return b.String(), err
}
