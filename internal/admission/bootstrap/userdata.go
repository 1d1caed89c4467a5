package bootstrap

import (
	"bytes"
	"maps"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/admission/finding"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/render"
)

// CAPRKE2's webhooks store additionalUserData.data in a notation of their own. ADR 26 explains what follows from that.

// caprke2Notation returns the text that CAPRKE2 stores for a value: maps and lists are decoded as YAML 1.2 and encoded
// again, as a block that can follow a key. An empty value counts as a map. The result can have another meaning.
func caprke2Notation(text string) string {
	var value any = &map[string]any{}
	lineEnd := "\n  "
	if yamlv3.Unmarshal([]byte(text), value) != nil {
		if value, lineEnd = &[]any{}, "\n"; yamlv3.Unmarshal([]byte(text), value) != nil {
			return text
		}
	}
	var block strings.Builder
	encoder := yamlv3.NewEncoder(&block)
	encoder.SetIndent(2)
	if encoder.Encode(value) != nil {
		return text
	}
	return strings.ReplaceAll("\n"+block.String(), "\n", lineEnd)
}

// stableNotation returns a text with the same meaning that CAPRKE2 would not change, or else the text itself.
func stableNotation(text string) string {
	// In JSON, the values that YAML 1.2 reads differently than cloud-init, such as "no", are unambiguous.
	unambiguous, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return text
	}
	for _, source := range []string{text, string(unambiguous)} {
		candidate := caprke2Notation(source)
		// Machines and the data of MachinePools are compared by the JSON.
		compared, err := yaml.YAMLToJSON([]byte(candidate))
		if err == nil && bytes.Equal(compared, unambiguous) && render.SameUserData(text, candidate) && caprke2Notation(candidate) == candidate {
			return candidate
		}
	}
	return text
}

// KeepUserData keeps each stored value of additionalUserData.data that CAPRKE2 made from the requested value.
func KeepUserData(stored, spec *bootstrapv1.RKE2ConfigSpec) {
	data := spec.AgentConfig.AdditionalUserData.Data
	for key, was := range stored.AgentConfig.AdditionalUserData.Data {
		if text, found := data[key]; found && text != was && caprke2Notation(text) == was {
			data[key] = was
		}
	}
}

// FormatUserData is KeepUserData for a control plane, which also gets new and changed values in the notation of
// CAPRKE2. CAPRKE2 formats the RKE2Config of each new server, and replaces the server if the control plane differs. The
// result has a warning for each removed key.
func FormatUserData(stored, spec *bootstrapv1.RKE2ConfigSpec) (found finding.List) {
	KeepUserData(stored, spec)
	data := spec.AgentConfig.AdditionalUserData.Data
	for _, key := range sorted(data) {
		if was, known := stored.AgentConfig.AdditionalUserData.Data[key]; known && was == data[key] {
			continue
		}
		if instead := render.ProvidedKey(key); instead != "" {
			delete(data, key)
			found.Warn(field.NewPath("spec", "agentConfig", "additionalUserData", "data"),
				"the key %s has no effect and is not stored, because Drover generates the key: use %s", key, instead)
			continue
		}
		data[key] = stableNotation(data[key])
	}
	return found
}

// sameTemplate reports whether two templates differ only in their notation.
func sameTemplate(a, b *bootstrapv1.RKE2ConfigTemplate) bool {
	left, leftData := splitUserData(a.Spec.Template.Spec)
	right, rightData := splitUserData(b.Spec.Template.Spec)
	return apiequality.Semantic.DeepEqual(a.Spec.Template.ObjectMeta, b.Spec.Template.ObjectMeta) &&
		bytes.Equal(desired.NormalizedConfig(left), desired.NormalizedConfig(right)) &&
		maps.EqualFunc(leftData, rightData, func(x, y string) bool {
			return render.SameUserData(x, y) || caprke2Notation(x) == y || caprke2Notation(y) == x
		})
}

// splitUserData returns a spec without additionalUserData.data, and the values of the field that have an effect.
func splitUserData(spec bootstrapv1.RKE2ConfigSpec) (bootstrapv1.RKE2ConfigSpec, map[string]string) {
	data := maps.Clone(spec.AgentConfig.AdditionalUserData.Data)
	maps.DeleteFunc(data, func(key, _ string) bool { return render.ProvidedKey(key) != "" })
	spec.AgentConfig.AdditionalUserData.Data = nil
	return spec, data
}
