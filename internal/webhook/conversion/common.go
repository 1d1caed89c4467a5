package conversion

import "reflect"

// common copies the fields of src that target also has, with the same name and type. Most fields of two versions are
// equal, and so are fields that are added to both versions. The caller converts the other fields.
func common[target, source any](src source) target {
	var dst target
	to, from := reflect.ValueOf(&dst).Elem(), reflect.ValueOf(src)
	for i := range to.NumField() {
		if index, ok := counterpart(to.Type().Field(i), from.Type()); ok {
			to.Field(i).Set(from.Field(index))
		}
	}
	return dst
}

// counterpart returns the field with the same name and type in another struct.
func counterpart(field reflect.StructField, in reflect.Type) (index int, ok bool) {
	other, ok := in.FieldByName(field.Name)
	// Fields of an embedded struct are copied with the embedded struct.
	if !ok || len(other.Index) != 1 || other.Type != field.Type {
		return 0, false
	}
	return other.Index[0], true
}
