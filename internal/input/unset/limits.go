package unset

import (
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

// limits are the lists whose absence allows more than any item does, by JSON name, with the meaning of the absence.
// Removing an empty item from such a list would invert its meaning.
var limits = map[string]string{
	"windows": "set start and length, or remove windows to allow a rollout at any time",
	"days":    "name a day such as Monday, or remove days to open the window every day",
}

// Refusal is the error for empty values that can't count as not set, and for values of the wrong type.
type Refusal field.ErrorList

// Error implements error.
func (r Refusal) Error() string { return field.ErrorList(r).ToAggregate().Error() }

// emptyLimits returns the empty items of the limits in a value of a type.
func emptyLimits(path *field.Path, value any, t reflect.Type) Refusal {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	var out Refusal
	if items, ok := value.([]any); ok && t.Kind() == reflect.Slice {
		for i, item := range items {
			out = append(out, emptyLimits(path.Index(i), item, t.Elem())...)
		}
	}
	members, _ := value.(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(members)) {
		member, known := fieldOf(t, name)
		if !known {
			continue
		}
		if advice, isLimit := limits[name]; isLimit && member.Type.Kind() == reflect.Slice {
			out = append(out, emptyItems(path.Child(name), members[name], advice)...)
			// The schema refuses this too, but the conversion from v1beta1 removes the list first.
			if items, isList := members[name].([]any); isList && len(items) == 0 && name == "days" {
				out = append(out, field.Required(path.Child(name), "the list is empty: "+advice))
			}
		}
		out = append(out, emptyLimits(path.Child(name), members[name], member.Type)...)
	}
	return out
}

func emptyItems(path *field.Path, list any, advice string) Refusal {
	if list == "" {
		return Refusal{field.Required(path, "the value is empty: "+advice)}
	}
	var out Refusal
	items, _ := list.([]any)
	for i, item := range items {
		members, isObject := item.(map[string]any)
		isEmptyObject := isObject && len(members) == 0
		if item == nil || item == "" || isEmptyObject {
			out = append(out, field.Required(path.Index(i), "the item is empty: "+advice))
		}
	}
	return out
}
