package trace

import (
	"reflect"
	"strings"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// essence is the part of a record that decides whether the record is written.
type essence struct {
	Observation model.Observation
	Decision    model.Decision
	Result      Result
}

// sameDecision reports whether two records have the same observation and
// decision, independent of the result.
func (e *essence) sameDecision(other essence) bool {
	other.Result = e.Result
	return reflect.DeepEqual(*e, other)
}

// looks are the fields with the time of an observation, and the sizes that each write
// to etcd changes. Durations whose name ends with For are excluded as well.
var looks = map[string]bool{"Now": true, "At": true, "Since": true, "Recheck": true, "SizeBytes": true, "InUseBytes": true}

func essenceOf(r DecisionRecord) essence {
	return copied(essence{Observation: r.Observation, Decision: r.Decision, Result: r.Result}, func(field string, v reflect.Value) {
		switch {
		case looks[field], strings.HasSuffix(field, "For") && v.Type() == reflect.TypeFor[time.Duration]():
			v.SetZero()
		case field == "Lag":
			v.SetUint(v.Uint() / (model.MaxLag + 1))
		case v.Kind() == reflect.String:
			v.SetString(model.Stable(v.String()))
		}
	})
}

// inUTC returns a copy of the record with all times in UTC.
func inUTC(r DecisionRecord) DecisionRecord {
	return copied(r, func(_ string, v reflect.Value) {
		if at, ok := reflect.TypeAssert[time.Time](v); ok {
			v.Set(reflect.ValueOf(at.UTC().Round(0)))
		}
	})
}

// copied returns a deep copy of v. The function change may modify each plain
// value and time, and gets the name of the field.
func copied[T any](v T, change func(field string, v reflect.Value)) T {
	var out T
	copyInto(reflect.ValueOf(&out).Elem(), reflect.ValueOf(v), "", change)
	return out
}

func copyInto(to, from reflect.Value, field string, change func(field string, v reflect.Value)) {
	to.Set(from)
	if from.Type() == reflect.TypeFor[time.Time]() {
		change(field, to)
		return
	}
	switch from.Kind() {
	case reflect.Struct:
		for i := range from.NumField() {
			copyInto(to.Field(i), from.Field(i), from.Type().Field(i).Name, change)
		}
	case reflect.Slice:
		if from.IsNil() {
			return
		}
		to.Set(reflect.MakeSlice(from.Type(), from.Len(), from.Len()))
		for i := range from.Len() {
			copyInto(to.Index(i), from.Index(i), field, change)
		}
	case reflect.Map:
		if from.IsNil() {
			return
		}
		to.Set(reflect.MakeMapWithSize(from.Type(), from.Len()))
		for key, value := range from.Seq2() {
			fresh := reflect.New(value.Type()).Elem()
			copyInto(fresh, value, field, change)
			to.SetMapIndex(key, fresh)
		}
	case reflect.Pointer:
		if from.IsNil() {
			return
		}
		to.Set(reflect.New(from.Type().Elem()))
		copyInto(to.Elem(), from.Elem(), field, change)
	case reflect.Interface:
		if from.IsNil() {
			return
		}
		fresh := reflect.New(from.Elem().Type()).Elem()
		copyInto(fresh, from.Elem(), field, change)
		to.Set(fresh)
	default:
		change(field, to)
	}
}
