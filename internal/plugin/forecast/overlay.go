package forecast

import (
	"reflect"
	"slices"
)

// overlay gives a value each field in which the model's picture of the value has changed from before to after. All
// other fields stay as observed, so a forecast needs no list of the fields that the model knows.
func overlay[T any](value, before, after T) T {
	overlayFields(reflect.ValueOf(&value).Elem(), reflect.ValueOf(before), reflect.ValueOf(after))
	return value
}

func overlayFields(value, before, after reflect.Value) {
	switch {
	case reflect.DeepEqual(before.Interface(), after.Interface()):
	case value.Kind() == reflect.Pointer && !slices.ContainsFunc([]reflect.Value{value, before, after}, reflect.Value.IsNil):
		own := reflect.New(value.Type().Elem()) // the Observation belongs to the caller
		own.Elem().Set(value.Elem())
		overlayFields(own.Elem(), before.Elem(), after.Elem())
		value.Set(own)
	case value.Kind() == reflect.Struct && isOpen(value.Type()):
		for i := range value.NumField() {
			overlayFields(value.Field(i), before.Field(i), after.Field(i))
		}
	default:
		value.Set(after)
	}
}

// isOpen reports whether all fields of a struct are exported. A time, for example, changes only as a whole.
func isOpen(t reflect.Type) bool {
	return !slices.ContainsFunc(reflect.VisibleFields(t), func(f reflect.StructField) bool { return !f.IsExported() })
}

// overlayAll is overlay for a list, whose items key identifies. An item that only the model has is taken as it is.
func overlayAll[T any, K comparable](values, before, after []T, key func(T) K) []T {
	out := slices.Clone(after)
	for i, item := range after {
		isSame := func(other T) bool { return key(other) == key(item) }
		if v, b := slices.IndexFunc(values, isSame), slices.IndexFunc(before, isSame); v >= 0 && b >= 0 {
			out[i] = overlay(values[v], before[b], item)
		}
	}
	return out
}
