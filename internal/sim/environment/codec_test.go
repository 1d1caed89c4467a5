package environment

import (
	"fmt"
	"reflect"
	"testing"
)

// eachBit calls check once for each bit of each field of v, with only that bit set. The
// fields are found by reflection, so that a new field is tested without a change here.
func eachBit(t *testing.T, name string, v reflect.Value, bits int, check func(name string)) {
	t.Helper()
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			eachBit(t, name+"."+v.Type().Field(i).Name, v.Field(i), bitsOf(v.Field(i).Type()), check)
		}
	case reflect.Array:
		for i := range v.Len() {
			eachBit(t, fmt.Sprintf("%s[%d]", name, i), v.Index(i), bits, check)
		}
	case reflect.Bool:
		v.SetBool(true)
		check(name)
	case reflect.Uint8, reflect.Uint64:
		for bit := range bits {
			v.SetUint(1 << bit)
			check(fmt.Sprintf("%s bit %d", name, bit))
		}
	case reflect.String:
		for _, text := range []string{"a", "b", "ab"} {
			v.SetString(text)
			check(name + " " + text)
		}
	default:
		t.Fatalf("%s: the test does not know a %s", name, v.Kind())
	}
	v.SetZero()
}

// bitsOf returns the number of bits that the values of a field, or of its elements, may use.
func bitsOf(t reflect.Type) int {
	switch {
	case t == reflect.TypeFor[Budget]():
		return 2
	case t == reflect.TypeFor[uint8](), t == reflect.TypeFor[Verb]():
		return 8
	case t.Kind() == reflect.Uint8:
		return 4 // an enumeration
	default:
		return 64
	}
}

func TestWorldSurvivesPacking(t *testing.T) {
	c := Codec{Servers: MaxServers, Rotation: true}
	var w World
	eachBit(t, "World", reflect.ValueOf(&w).Elem(), 0, func(name string) {
		words := c.Pack(nil, &w)
		if got := c.Unpack(words); got != w || len(words) != MaxWords {
			t.Errorf("%s: %d words give %+v", name, len(words), got)
		}
	})
}

// mustDiffer fails if a bit of a T is not packed, or is packed like another bit.
func mustDiffer[T any](t *testing.T, pack func(*T) any) {
	t.Helper()
	var value T
	seen := map[string]string{fmt.Sprint(pack(&value)): "the zero value"}
	eachBit(t, reflect.TypeFor[T]().Name(), reflect.ValueOf(&value).Elem(), 0, func(name string) {
		packed := fmt.Sprint(pack(&value))
		if other, ok := seen[packed]; ok {
			t.Errorf("%s is packed like %s", name, other)
		}
		seen[packed] = name
	})
}

func TestViewsDiffer(t *testing.T) {
	mustDiffer(t, func(v *View) any { return Codec{Servers: MaxServers, Rotation: true}.PackView(nil, v) })
}

func TestChoicesDiffer(t *testing.T) {
	mustDiffer(t, func(c *Choice) any { return c.Append(nil) })
}

func TestBudgetCovers(t *testing.T) {
	packed := func(faults ...Fault) PackedBudget {
		return PackedBudget(Codec{}.Pack(nil, &World{FaultsLeft: BudgetOf(faults...)})[1])
	}
	for a := range NumFaults {
		for b := range NumFaults {
			if !packed(a, a, b).Covers(packed(a, b)) || packed(a, b).Covers(packed(a, a, b)) || packed(a, a).Covers(packed(b)) != (a == b) {
				t.Errorf("faults %d and %d", a, b)
			}
		}
	}
}
