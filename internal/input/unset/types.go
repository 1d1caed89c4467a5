package unset

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// wrongTypes returns the values that do not fit their Go type. The decoder would refuse these values in the words of Go,
// before the schema is checked. The errors show no value, which may be a secret.
func wrongTypes(path *field.Path, value any, t reflect.Type) Refusal {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if value == nil {
		return nil
	}
	if decoder, hasNotation := reflect.New(t).Interface().(json.Unmarshaler); hasNotation {
		return wrongNotation(path, value, decoder)
	}
	if advice := mismatch(value, t); advice != "" {
		return Refusal{field.TypeInvalid(path, field.OmitValueType{}, advice)}
	}
	var out Refusal
	switch v := value.(type) {
	case []any:
		for i, item := range v {
			out = append(out, wrongTypes(path.Index(i), item, t.Elem())...)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if t.Kind() == reflect.Map {
				out = append(out, wrongTypes(path.Key(name), v[name], t.Elem())...)
			} else if member, known := fieldOf(t, name); known {
				out = append(out, wrongTypes(path.Child(name), v[name], member.Type)...)
			}
		}
	}
	return out
}

// wrongNotation returns a value that the decoder of its type refuses.
func wrongNotation(path *field.Path, value any, decoder json.Unmarshaler) Refusal {
	raw, err := json.Marshal(value)
	if err == nil && decoder.UnmarshalJSON(raw) == nil {
		return nil
	}
	advice := "has an invalid format"
	switch decoder.(type) {
	case *metav1.Time:
		advice = `must be a time with a zone, such as "2026-03-09T09:00:00Z"`
	case *metav1.Duration:
		advice = `must be a duration, such as "90s" or "1h30m"`
	}
	return Refusal{field.TypeInvalid(path, field.OmitValueType{}, advice)}
}

// mismatch returns the advice for a value of another kind than its type, empty if the kinds agree.
func mismatch(value any, t reflect.Type) string {
	kind := reflect.TypeOf(value).Kind()
	switch t.Kind() {
	case reflect.String:
		if kind == reflect.Slice || kind == reflect.Map {
			return "must be a text, and no list or map"
		}
		return unless(kind == reflect.String, "must be a text: put it in quotes")
	case reflect.Bool:
		return unless(kind == reflect.Bool, "must be true or false, without quotes")
	case reflect.Int, reflect.Int32, reflect.Int64:
		return unless(kind == reflect.Int64, "must be a whole number, without quotes")
	case reflect.Slice:
		return unless(kind == reflect.Slice, "must be a list")
	case reflect.Map, reflect.Struct:
		return unless(kind == reflect.Map, "must be a map")
	default:
		return ""
	}
}

func unless(fits bool, advice string) string {
	if fits {
		return ""
	}
	return advice
}
