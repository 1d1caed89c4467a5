package migration

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
)

type schema = apiextensionsv1.JSONSchemaProps

// anyValue is the schema of a value below a field that preserves unknown fields.
var anyValue = &schema{XPreserveUnknownFields: ptr.To(true)}

// notCompared are the fields of an object that hold no setting. Drover writes the status anew.
var notCompared = []string{"apiVersion", "kind", "metadata", "status"}

// settingsOf returns the schema of a version without the fields in notCompared.
func settingsOf(version *apiextensionsv1.CustomResourceDefinitionVersion) *schema {
	if version.Schema == nil || version.Schema.OpenAPIV3Schema == nil {
		return anyValue
	}
	s := *version.Schema.OpenAPIV3Schema
	s.Properties = without(s.Properties, notCompared)
	return &s
}

func without[T any](fields map[string]T, names []string) map[string]T {
	out := maps.Clone(fields)
	maps.DeleteFunc(out, func(name string, _ T) bool { return slices.Contains(names, name) })
	return out
}

// fieldOf returns the schema of a field, nil if the API server drops the field.
func fieldOf(s *schema, name string) *schema {
	if field, ok := s.Properties[name]; ok {
		return &field
	}
	return otherFieldsOf(s)
}

// otherFieldsOf returns the schema of the fields that are not listed by name, nil if the API server drops these.
func otherFieldsOf(s *schema) *schema {
	switch other := s.AdditionalProperties; {
	case other != nil && other.Schema != nil:
		return other.Schema
	case ptr.Deref(s.XPreserveUnknownFields, false), other != nil && other.Allows:
		return anyValue
	default:
		return nil
	}
}

func itemOf(s *schema) *schema {
	if s.Items == nil || s.Items.Schema == nil {
		return anyValue
	}
	return s.Items.Schema
}

// covers reports whether ours keeps and accepts all that the installed schema does, judged by fields, types, enums and
// patterns.
func covers(ours, installed *schema) bool {
	switch {
	case installed == nil || ours == anyValue:
		return true
	case ours == nil:
		return false
	case ours.Type != "" && ours.Type != installed.Type, ours.XIntOrString && !installed.XIntOrString:
		return false
	case ours.Pattern != "" && ours.Pattern != installed.Pattern, len(ours.Enum) > 0 && len(installed.Enum) == 0:
		return false
	case slices.ContainsFunc(installed.Enum, func(value apiextensionsv1.JSON) bool { return !allows(ours, value.Raw) }):
		return false
	}
	for name, field := range installed.Properties {
		if !covers(fieldOf(ours, name), &field) {
			return false
		}
	}
	return covers(otherFieldsOf(ours), otherFieldsOf(installed)) && covers(itemOf(ours), itemOf(installed))
}

// allows reports whether the enum of a schema allows a value, which is given as JSON.
func allows(s *schema, raw []byte) bool {
	return len(s.Enum) == 0 || slices.ContainsFunc(s.Enum, func(value apiextensionsv1.JSON) bool { return sameJSON(value.Raw, raw) })
}

func sameJSON(a, b []byte) bool {
	var x, y any
	return json.Unmarshal(a, &x) == nil && json.Unmarshal(b, &y) == nil && string(encoded(x)) == string(encoded(y))
}

func encoded(value any) []byte {
	raw, _ := json.Marshal(value) // the value was decoded from JSON
	return raw
}

// position is a value of an object, with the two schemas of the value.
type position struct {
	// field is the path of the value, and loss is the path without indexes and keys.
	field, loss     string
	ours, installed *schema
}

// losses returns the values of an object that our schema drops or refuses.
func losses(object *unstructured.Unstructured, ours, installed *schema) []Finding {
	found := position{ours: ours, installed: installed}.check(without(object.Object, notCompared))
	for i := range found {
		found[i].Object = named(object.GetKind(), object.GetNamespace(), object.GetName())
	}
	return found
}

// check returns the findings at and below a value. Only the value of an enum is shown, because others may be secret.
func (p position) check(value any) []Finding {
	finding := func(result Result, message string) []Finding {
		return []Finding{{Result: result, Field: p.field, Loss: p.loss, Message: message}}
	}
	text, isText := value.(string)
	switch {
	case value == nil:
		return nil
	case p.ours == nil && isUnset(value, p.installed):
		return finding(Warning, "Drover has no such field. The value is empty or the default. If a manifest has the field, remove the field.")
	case p.ours == nil:
		return finding(Blocked, "Drover has no such field, so the value would be lost.")
	case !hasType(value, p.ours):
		return finding(Blocked, "The field has another type in Drover.")
	case !allows(p.ours, encoded(value)) && len(p.installed.Enum) > 0:
		return finding(Blocked, fmt.Sprintf("Drover does not accept the value %s.", encoded(value)))
	case !allows(p.ours, encoded(value)), isText && !matches(p.ours.Pattern, text):
		return finding(Blocked, "Drover does not accept the value.")
	}
	var found []Finding
	switch value := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			found = append(found, p.child(name).check(value[name])...)
		}
	case []any:
		for i, item := range value {
			found = append(found, position{fmt.Sprintf("%s[%d]", p.field, i), p.loss, itemOf(p.ours), itemOf(p.installed)}.check(item)...)
		}
	}
	return found
}

func (p position) child(name string) position {
	child := position{name, name, fieldOf(p.ours, name), installedFieldOf(p.installed, name)}
	switch {
	case p.installed.AdditionalProperties != nil:
		child.field = fmt.Sprintf("%s[%s]", p.field, name)
		child.loss = p.loss
	case p.field != "":
		child.field = p.field + "." + name
		child.loss = p.loss + "." + name
	}
	return child
}

// installedFieldOf never returns nil, because the CRD may have changed between the reads.
func installedFieldOf(s *schema, name string) *schema {
	if field := fieldOf(s, name); field != nil {
		return field
	}
	return anyValue
}

// isUnset reports whether a value can exist although no user has set one: the API server adds defaults, and Go clients
// write empty values. False and zero count as set, because they can turn something off.
func isUnset(value any, installed *schema) bool {
	if installed.Default != nil && sameJSON(installed.Default.Raw, encoded(value)) {
		return true
	}
	switch value := value.(type) {
	case map[string]any:
		for name, field := range value {
			// The key of a map is a setting by itself.
			if _, isField := installed.Properties[name]; !isField || !isUnset(field, fieldOf(installed, name)) {
				return false
			}
		}
		return true
	case []any:
		return len(value) == 0
	default:
		return value == nil || value == ""
	}
}

func hasType(value any, s *schema) bool {
	var types []string
	switch value.(type) {
	case map[string]any:
		types = []string{"object"}
	case []any:
		types = []string{"array"}
	case string:
		types = []string{"string"}
	case bool:
		types = []string{"boolean"}
	case int64:
		types = []string{"integer", "number"}
	default:
		types = []string{"number"}
	}
	if s.XIntOrString {
		return types[0] == "integer" || types[0] == "string"
	}
	return s.Type == "" || slices.Contains(types, s.Type)
}

func matches(pattern, text string) bool {
	if pattern == "" {
		return true
	}
	ok, err := regexp.MatchString(pattern, text)
	return ok && err == nil
}
