package controlplane

import (
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/bootstrap"
	"github.com/drover-project/drover/test/support/findingtest"
	"github.com/drover-project/drover/test/support/pages"
)

// names reports whether a field of a row of render.Syntaxes is a part of a path.
func names(field, path string) bool {
	return strings.Contains("."+path+".", "."+field+".")
}

func TestEveryDocumentedSyntaxHasCases(t *testing.T) {
	for _, row := range render.Syntaxes() {
		var refused, warned bool
		for _, field := range row.Fields {
			var tested bool
			for _, c := range values {
				if names(field, c.path) {
					tested, refused, warned = true, refused || len(c.refused) > 0, warned || len(c.warning) > 0
				}
			}
			if !tested {
				t.Errorf("%s has no case in values", field)
			}
		}
		if row.Refused != "" && !refused {
			t.Errorf("%v: no case is refused", row.Fields)
		}
		if row.Warning != "" && !warned {
			t.Errorf("%v: no case gets a warning", row.Fields)
		}
	}
}

func TestEveryRefusedSyntaxIsDocumented(t *testing.T) {
	for _, c := range values {
		describes := func(row render.Syntax) bool {
			return row.Refused != "" && slices.ContainsFunc(row.Fields, func(field string) bool { return names(field, c.path) })
		}
		if len(c.refused) > 0 && !slices.ContainsFunc(render.Syntaxes(), describes) {
			t.Errorf("no row of render.Syntaxes says what is refused in %s", c.path)
		}
	}
}

func TestExamplesOfNodeSettingsAreAdmitted(t *testing.T) {
	settings := pages.Read(t, "../../../../docs/settings.md")
	template := &bootstrapv1.RKE2ConfigTemplate{}
	if err := yaml.UnmarshalStrict([]byte(settings.Take(t, "A whole example", "kind:").Text), template); err != nil {
		t.Fatal(err)
	}
	findingtest.Check(t, bootstrap.Template(nil, template, nil), want{})

	for _, block := range settings.Left() {
		if block.Language == "yaml" {
			t.Run(block.Location, func(t *testing.T) {
				findingtest.Check(t, Validate(nil, written(t, block.Text), nil), want{})
			})
		}
	}
}
