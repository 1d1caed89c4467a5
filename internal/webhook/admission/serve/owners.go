package serve

import (
	"bytes"
	"encoding/json"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utiljson "k8s.io/apimachinery/pkg/util/json"
)

// disown returns raw without the ownership of fields whose requested value is not stored, and of the named fields of
// the spec. The API server records owners before admission, so a server-side apply of the same manifest would conflict
// with the client that created the object. Appliers keep their fields: they must be able to remove them.
func disown(raw, requested, stored []byte, unowned []string) ([]byte, error) {
	if bytes.Equal(requested, stored) && len(unowned) == 0 {
		return raw, nil
	}
	var object, before, after map[string]any
	for target, data := range map[*map[string]any][]byte{&object: raw, &before: requested, &after: stored} {
		if err := utiljson.Unmarshal(data, target); err != nil {
			return nil, err
		}
	}
	for _, name := range unowned {
		spec, _ := after["spec"].(map[string]any)
		delete(spec, name)
	}
	entries, _ := member(object["metadata"], "f:managedFields").([]any)
	if len(entries) == 0 {
		return raw, nil
	}
	for _, item := range entries {
		entry, _ := item.(map[string]any)
		if entry["operation"] == string(metav1.ManagedFieldsOperationUpdate) && entry["apiVersion"] == object["apiVersion"] {
			fields, _ := entry["fieldsV1"].(map[string]any)
			spec, _ := fields["f:spec"].(map[string]any)
			dropChanged(spec, before["spec"], after["spec"])
		}
	}
	return json.Marshal(object)
}

// dropChanged removes the fields whose values differ from a set in the format FieldsV1.
func dropChanged(fields map[string]any, before, after any) {
	for key, value := range fields {
		was, is := member(before, key), member(after, key)
		if reflect.DeepEqual(was, is) {
			continue
		}
		children, _ := value.(map[string]any)
		dropChanged(children, was, is)
		if is == nil || len(children) == 0 {
			delete(fields, key)
		}
	}
}

// member returns the field (f:NAME) or the item of a list (k:KEYS) that a key of FieldsV1 names, nil if there is none.
func member(parent any, key string) any {
	if name, isField := strings.CutPrefix(key, "f:"); isField {
		object, _ := parent.(map[string]any)
		return object[name]
	}
	var keys map[string]any
	if text, isItem := strings.CutPrefix(key, "k:"); !isItem || utiljson.Unmarshal([]byte(text), &keys) != nil {
		return nil
	}
	items, _ := parent.([]any)
	for _, item := range items {
		matches := true
		for name, value := range keys {
			matches = matches && member(item, "f:"+name) == value
		}
		if matches {
			return item
		}
	}
	return nil
}
