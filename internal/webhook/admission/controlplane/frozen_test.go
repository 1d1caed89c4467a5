package controlplane

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"

	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// TestFrozenFieldsAreRefused compares the table of fields with what admission refuses to change.
func TestFrozenFieldsAreRefused(t *testing.T) {
	frozen, refused := map[string]bool{}, map[string]bool{}
	for _, row := range render.Fields() {
		if row.Update == render.Frozen {
			frozen[row.Path] = true
		}
		for _, agreed := range agreedKeys {
			if slices.Contains(row.Keys, agreed.key) {
				refused[row.Path] = true
			}
		}
	}
	for _, a := range agreements(valid()) {
		refused[strings.TrimPrefix(a.path.String(), "spec.")] = true
	}
	if diff := cmp.Diff(frozen, refused); diff != "" {
		t.Error(diff)
	}
	for _, exception := range render.KeyExceptions() {
		for _, key := range exception.Names {
			var l finding.List
			value := "true"
			if key == "egress-selector-mode" {
				value = `"pod"`
			}
			changeOfAgreement(&l, valid(running("v1.35.3+rke2r1")), valid(func(cp *controlPlane) {
				cp.Spec.AgentConfig.ExtraConfig = map[string]apiextensionsv1.JSON{key: {Raw: []byte(value)}}
			}))
			if (len(l.Errors) > 0) != (exception.Update == render.Frozen) {
				t.Errorf("%s is %q, and admission reports %v", key, exception.Update, l.Errors)
			}
		}
	}
}
