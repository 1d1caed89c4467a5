package upkeep

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// fields is the tree of fields that a field manager owns by server-side apply,
// in the format of metadata.managedFields: nested objects with keys such as
// "f:spec" (structured-merge-diff, fieldset v1).
type fields map[string]any

// appliedBy returns the fields of an object that a field manager owns by
// server-side apply, nil if there are none.
func appliedBy(obj client.Object, manager string) fields {
	for _, entry := range obj.GetManagedFields() {
		isOwnApply := entry.Manager == manager && entry.Operation == metav1.ManagedFieldsOperationApply
		if !isOwnApply || entry.Subresource != "" || entry.FieldsV1 == nil {
			continue
		}
		var tree fields
		if err := json.Unmarshal(entry.FieldsV1.GetRawBytes(), &tree); err == nil {
			return tree
		}
	}
	return nil
}

// at returns the subtree under a path, nil if the manager owns nothing there.
func (f fields) at(path ...string) fields {
	for _, name := range path {
		child, ok := f["f:"+name].(map[string]any)
		if !ok {
			return nil
		}
		f = child
	}
	return f
}

// owns reports whether the manager owns the field itself.
func (f fields) owns(path ...string) bool {
	parent := f.at(path[:len(path)-1]...)
	_, ok := parent["f:"+path[len(path)-1]]
	return ok
}

// keys returns the names of the owned fields on the top level.
func (f fields) keys() []string {
	var out []string
	for key := range f {
		if len(key) > 2 && key[:2] == "f:" {
			out = append(out, key[2:])
		}
	}
	return out
}

// elements returns the keys of the owned elements of an associative list.
func (f fields) elements() []map[string]string {
	var out []map[string]string
	for key := range f {
		text, isElement := strings.CutPrefix(key, "k:")
		var element map[string]string
		if isElement && json.Unmarshal([]byte(text), &element) == nil {
			out = append(out, element)
		}
	}
	return out
}

// elementsDiffer reports whether a list lacks a desired element, or contains an
// element that was applied earlier and is no longer desired. Elements of other
// field managers are ignored.
func elementsDiffer[T comparable](have, want []T, owned fields, key func(T) map[string]string) bool {
	isMissing := func(element T) bool { return !slices.Contains(have, element) }
	isUnwanted := func(applied map[string]string) bool {
		return !slices.ContainsFunc(want, func(element T) bool { return maps.Equal(key(element), applied) })
	}
	return slices.ContainsFunc(want, isMissing) || slices.ContainsFunc(owned.elements(), isUnwanted)
}

// unwanted returns the keys that were applied earlier and are no longer desired.
func unwanted(owned fields, want map[string]string) []string {
	var out []string
	for _, key := range owned.keys() {
		if _, wanted := want[key]; !wanted {
			out = append(out, key)
		}
	}
	return out
}

// ownsAll reports whether the manager owns the fields with the keys of a map.
func (f fields) ownsAll(entries map[string]string) bool {
	for key := range entries {
		if !f.owns(key) {
			return false
		}
	}
	return true
}

// includes reports whether a map contains the desired entries.
func includes(have, want map[string]string) bool {
	for key, value := range want {
		if got, ok := have[key]; !ok || got != value {
			return false
		}
	}
	return true
}
