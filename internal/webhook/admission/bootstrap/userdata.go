package bootstrap

import (
	"bytes"
	"io"
	"maps"
	"strings"

	yamlv3 "go.yaml.in/yaml/v3"
	formeryaml "gopkg.in/yaml.v3"
	apiequality "k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/render"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

// CAPRKE2's webhooks rewrite each value of additionalUserData.data in a notation of their own, so an adopted object
// differs from the manifest that the user applies. Such a difference must not count as a change, which would replace
// machines. This file recognizes that notation, and keeps the stored value.

// encoder is the encoder of a YAML library.
type encoder interface {
	SetIndent(spaces int)
	Encode(value any) error
}

// caprke2Notation returns the text that CAPRKE2 stores for a value. The result can have another meaning.
func caprke2Notation(text string) string {
	return notation(text, func(w io.Writer) encoder { return yamlv3.NewEncoder(w) })
}

// previousNotation is caprke2Notation for releases up to 0.25. Their library removes an empty first line of a block scalar.
func previousNotation(text string) string {
	return notation(text, func(w io.Writer) encoder { return formeryaml.NewEncoder(w) })
}

// notation decodes a map or a list as YAML 1.2 and encodes the value again, as a block that can follow a key. An empty
// value counts as a map.
func notation(text string, newEncoder func(io.Writer) encoder) string {
	var value any = &map[string]any{}
	lineEnd := "\n  "
	if yamlv3.Unmarshal([]byte(text), value) != nil {
		value = &[]any{}
		lineEnd = "\n"
		if yamlv3.Unmarshal([]byte(text), value) != nil {
			return text
		}
	}
	var block strings.Builder
	out := newEncoder(&block)
	out.SetIndent(2)
	if out.Encode(value) != nil {
		return text
	}
	return strings.ReplaceAll("\n"+block.String(), "\n", lineEnd)
}

// maxFormattings limits the search of madeByCAPRKE2. Each empty first line of a block scalar needs one formatting.
const maxFormattings = 8

// madeByCAPRKE2 reports whether CAPRKE2 makes the stored value from a text. CAPRKE2 formats a value again with each write.
func madeByCAPRKE2(stored, text string) bool {
	for _, format := range []func(string) string{caprke2Notation, previousNotation} {
		current := text
		for range maxFormattings {
			next := format(current)
			if next == stored {
				return true
			}
			if next == current {
				break
			}
			current = next
		}
	}
	return false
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

func userDataPath(spec *field.Path) *field.Path {
	return spec.Child("agentConfig", "additionalUserData", "data")
}

// KeepUserData keeps each stored value of additionalUserData.data that CAPRKE2 made from the requested value. The result
// has a warning for each kept value with another meaning. path is the path of the spec.
func KeepUserData(path *field.Path, stored, spec *bootstrapv1.RKE2ConfigSpec) (found finding.List) {
	data := spec.AgentConfig.AdditionalUserData.Data
	if !render.UserDataFit(data) {
		return found // Validation refuses the values.
	}
	for _, key := range sorted(data) {
		text := data[key]
		was, known := stored.AgentConfig.AdditionalUserData.Data[key]
		if !known || text == was || !madeByCAPRKE2(was, text) {
			continue
		}
		data[key] = was
		if !render.SameUserData(text, was) {
			found.Warn(userDataPath(path).Key(key), "CAPRKE2 stored this text with another meaning, such as the string \"no\" for no. "+
				"The stored value stays, so that no Machine is replaced: copy the stored value into your manifest, or write false to change such a value")
		}
	}
	return found
}

// FormatUserData gives new and changed values of a control plane the notation of CAPRKE2. CAPRKE2 formats the RKE2Config
// of each new server, and replaces the server if the control plane differs. The result has a warning for each removed
// key. KeepUserData applies only to an adopted control plane: in others, the stored notation is Drover's own.
func FormatUserData(stored, spec *bootstrapv1.RKE2ConfigSpec, adopted bool) (found finding.List) {
	path := field.NewPath("spec")
	if adopted {
		found = KeepUserData(path, stored, spec)
	}
	data := spec.AgentConfig.AdditionalUserData.Data
	if !render.UserDataFit(data) {
		return found
	}
	for _, key := range sorted(data) {
		if was, known := stored.AgentConfig.AdditionalUserData.Data[key]; known && was == data[key] {
			continue
		}
		if instead := render.ProvidedKey(key); instead != "" {
			delete(data, key)
			found.Warn(userDataPath(path),
				"the key %s has no effect and is not stored, because Drover generates the key: use %s", key, instead)
			continue
		}
		data[key] = stableNotation(data[key])
	}
	return found
}

// sameTemplate reports whether two templates differ only in their notation. An empty object is not a notation: a mirror
// without endpoints has an effect.
func sameTemplate(stored, object *bootstrapv1.RKE2ConfigTemplate) bool {
	was, wasData := splitUserData(stored.Spec)
	is, isData := splitUserData(object.Spec)
	if !render.UserDataFit(wasData) || !render.UserDataFit(isData) {
		return false
	}
	return apiequality.Semantic.DeepEqual(was, is) && maps.EqualFunc(wasData, isData, func(was, text string) bool {
		return render.SameUserData(was, text) || madeByCAPRKE2(was, text) || madeByCAPRKE2(text, was)
	})
}

// splitUserData returns a spec with its defaults and without additionalUserData.data, and the values of the field that
// have an effect.
func splitUserData(template bootstrapv1.RKE2ConfigTemplateSpec) (bootstrapv1.RKE2ConfigTemplateSpec, map[string]string) {
	spec := &template.Template.Spec
	data := maps.Clone(spec.AgentConfig.AdditionalUserData.Data)
	maps.DeleteFunc(data, func(key, _ string) bool { return render.ProvidedKey(key) != "" })
	spec.AgentConfig.AdditionalUserData.Data = nil
	spec.GzipUserData = ptr.To(ptr.Deref(spec.GzipUserData, false))
	Default(spec)
	return template, data
}
