package reference

import (
	"flag"
	"path"
	"strings"
	"testing"
	"text/template"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/pages"
)

const root = "../.."

var _ = flag.Bool("rewrite", false, "write the generated pages")

// TestReference generates the pages with -rewrite, and compares them otherwise.
func TestReference(t *testing.T) {
	s, rules := mustReadSource(t), releasedRules(t)
	generators := map[string]func() (string, error){
		"docs/rules.md":                         func() (string, error) { return rulesPage(), nil },
		"docs/reference/causes.md":              func() (string, error) { return causesPage(), nil },
		"docs/reference/releases.md":            func() (string, error) { return releasesPage(), nil },
		"docs/reference/node-config.md":         nodeConfigPage,
		"docs/reference/previous-rule-names.md": func() (string, error) { return ruleNamesPage(rules) },
	}
	for name := range templateData {
		generators[name] = func() (string, error) { return fromTemplate(s, name) }
	}
	for name, generate := range generators {
		t.Run(path.Base(name), func(t *testing.T) {
			text, err := generate()
			NewWithT(t).Expect(err).NotTo(HaveOccurred())
			pages.Generated(t, path.Join(root, name), text)
		})
	}
}

// templateData maps each file that has a template to the function that collects the data for the template.
var templateData = map[string]func(*source) (any, error){
	"docs/reference/conditions.md":  conditionsPage,
	"docs/reference/annotations.md": keysPage,
	"docs/operate/metrics.md":       metricsPage,

	"internal/management/keys/zz_generated.keys.go": keysTable,
}

func fromTemplate(s *source, name string) (string, error) {
	data, err := templateData[name](s)
	if err != nil {
		return "", err
	}
	t, err := template.ParseFiles(path.Base(name) + ".tmpl")
	if err != nil {
		return "", err
	}
	var b strings.Builder
	err = t.Execute(&b, data)
	return b.String(), err
}
