// Package unset removes the fields of a spec that mean "not set" and that the schema would reject. Templates and charts
// write null or an empty string for a variable without a value.
package unset

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"maps"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// neverEmpty lists, by JSON name, where the Go type does not show whether the schema rejects an empty value. Other empty
// values stay, so that the stored object equals the applied object. A test compares the result with the schemas.
var neverEmpty = map[string]bool{
	"artifactURL": true, "channelURL": true, "scriptURL": true, "scriptChecksum": true, "bucketLookupType": true,
	"file": true, "value": true, "metadata": true, "deletion": true,
	"registrationMethod": false, "type": false,
}

// alternatives are pairs of fields of which the schema allows only one, even if the other is empty.
var alternatives = map[string]string{"config": "data", "data": "config"}

// Drop returns the JSON of an object without the unset fields of its spec. kind is a value of the object's Go type. The
// result is raw itself if nothing is unset. The error is a Refusal if an empty value can't count as not set, or if a value
// has the wrong type.
func Drop(raw []byte, kind any) ([]byte, error) {
	var object map[string]jsontext.Value // most of the text is metadata and status, which are not decoded
	if err := json.Unmarshal(raw, &object); err != nil {
		return nil, err
	}
	spec, isKnown := fieldOf(reflect.TypeOf(kind).Elem(), "spec")
	text, exists := object["spec"]
	if !isKnown || !exists {
		return raw, nil
	}
	var before any
	err := utiljson.Unmarshal(text, &before)
	if err != nil {
		return nil, err
	}
	if refusal := emptyLimits(field.NewPath("spec"), before, spec.Type); len(refusal) > 0 {
		return nil, refusal
	}
	after := clean(runtime.DeepCopyJSONValue(before), spec.Type)
	if refusal := wrongTypes(field.NewPath("spec"), after, spec.Type); len(refusal) > 0 {
		return nil, refusal
	}
	switch {
	case after == nil:
		delete(object, "spec")
	case reflect.DeepEqual(before, after):
		return raw, nil
	default:
		if object["spec"], err = utiljson.Marshal(after); err != nil {
			return nil, err
		}
	}
	return json.Marshal(object, json.Deterministic(true))
}

// clean removes what is unset in a value of a type. The API server also removes null, but not in a server-side apply.
func clean(value any, t reflect.Type) any {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch v := value.(type) {
	case []any:
		if t.Kind() == reflect.Slice {
			return cleanList(v, t.Elem())
		}
	case map[string]any:
		// The order decides which of two empty alternatives stays.
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if t.Kind() == reflect.Map {
				v[name] = clean(v[name], t.Elem())
			} else if member, known := fieldOf(t, name); known {
				v[name] = cleanField(v, name, member)
			} else {
				continue // free-form content
			}
			if v[name] == nil {
				delete(v, name)
			}
		}
	}
	return value
}

// cleanField returns the value of a field, nil if the field is unset.
func cleanField(parent map[string]any, name string, member reflect.StructField) any {
	value := clean(parent[name], member.Type)
	members, isObject := value.(map[string]any)
	isEmpty := value == "" || (isObject && len(members) == 0)
	isOptional := strings.Contains(member.Tag.Get("json"), ",omit")
	if !isEmpty || !isOptional {
		return value
	}
	drop, listed := neverEmpty[name]
	if !listed {
		drop = !isObject && hasSyntax(member.Type)
	}
	other, exists := alternatives[name]
	isAlternativeSet := exists && parent[other] != nil
	if drop || isAlternativeSet {
		return nil
	}
	return value
}

// cleanList returns nil for a list whose items are all unset.
func cleanList(items []any, t reflect.Type) any {
	for i, item := range items {
		// An item of plain text keeps its position, as under other providers: the item may be an empty line of a script.
		items[i] = clean(item, t)
		if item == nil && !hasSyntax(t) {
			items[i] = ""
		}
	}
	kept := slices.DeleteFunc(items, func(item any) bool { return hasSyntax(t) && (item == nil || item == "") })
	if len(kept) == 0 && len(items) > 0 {
		return nil
	}
	return kept
}

// hasSyntax reports whether a type is more than plain text, for example an enumeration, a duration or a time.
func hasSyntax(t reflect.Type) bool {
	return t != reflect.TypeFor[string]() && t != reflect.TypeFor[*string]()
}

// fieldOf returns the field of a struct with a JSON name.
func fieldOf(t reflect.Type, name string) (reflect.StructField, bool) {
	if t.Kind() != reflect.Struct {
		return reflect.StructField{}, false
	}
	for member := range t.Fields() {
		own, _, _ := strings.Cut(member.Tag.Get("json"), ",")
		if own == "" && member.Anonymous {
			if inner, found := fieldOf(member.Type, name); found {
				return inner, true
			}
		} else if own == name {
			return member, true
		}
	}
	return reflect.StructField{}, false
}
