package environment

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"math/bits"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
)

// eachBit calls check once for each bit of each field of v, with only that bit set. The
// fields are found by reflection, so that a new field is tested without a change here.
func eachBit(t *testing.T, name string, v reflect.Value, check func(name string)) {
	t.Helper()
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			eachBit(t, name+"."+v.Type().Field(i).Name, v.Field(i), check)
		}
	case reflect.Array:
		for i := range v.Len() {
			eachBit(t, fmt.Sprintf("%s[%d]", name, i), v.Index(i), check)
		}
	case reflect.Bool:
		v.SetBool(true)
		check(name)
	case reflect.Uint8:
		for bit := range cmp.Or(widths[v.Type()], 8) {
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

// largestCodec needs several words for the Budget alone.
func largestCodec() *Codec {
	r := Room{Servers: MaxServers, Rotation: true}
	for f := range r.Budget {
		r.Budget[f] = 255
	}
	return NewCodec(r)
}

func TestWorldSurvivesPacking(t *testing.T) {
	c := largestCodec()
	var w World
	eachBit(t, "World", reflect.ValueOf(&w).Elem(), func(name string) {
		if strings.Contains(name, ".Response ") {
			return // see TestOverflowIsRefused
		}
		words := c.Pack(nil, &w)
		if got := c.Unpack(words); got != w || len(words) != c.Words() {
			t.Errorf("%s: %d words give %+v", name, len(words), got)
		}
	})
}

// mustDiffer fails if a bit of a T is not packed, or is packed like another bit.
func mustDiffer[T any](t *testing.T, pack func(*T) any) {
	t.Helper()
	var value T
	seen := map[string]string{fmt.Sprint(pack(&value)): "the zero value"}
	eachBit(t, reflect.TypeFor[T]().Name(), reflect.ValueOf(&value).Elem(), func(name string) {
		packed := fmt.Sprint(pack(&value))
		if other, ok := seen[packed]; ok {
			t.Errorf("%s is packed like %s", name, other)
		}
		seen[packed] = name
	})
}

func TestViewsDiffer(t *testing.T) {
	c := largestCodec()
	mustDiffer(t, func(v *View) any { return c.PackView(nil, v) })
}

func TestChoicesDiffer(t *testing.T) {
	mustDiffer(t, func(c *Choice) any { return c.Append(nil) })
}

func TestSortSeesEveryField(t *testing.T) {
	var s, before Server
	eachBit(t, "Server", reflect.ValueOf(&s).Elem(), func(name string) {
		v := View{Servers: [MaxServers]VisibleServer{1: {before}, MaxServers - 1: {s}}}
		v.Sort()
		if v.Servers != [MaxServers]VisibleServer{{s}, {before}} {
			t.Errorf("%s is not sorted first", name)
		}
		before = s
	})
}

func TestBudgetCovers(t *testing.T) {
	c := largestCodec()
	packed := func(faults ...Fault) []uint64 { return c.Pack(nil, &World{FaultsLeft: BudgetOf(faults...)}) }
	for a := range NumFaults {
		for b := range NumFaults {
			if !c.Covers(packed(a, a, b), packed(a, b)) || c.Covers(packed(a, b), packed(a, a, b)) || c.Covers(packed(a, a), packed(b)) != (a == b) {
				t.Errorf("faults %d and %d", a, b)
			}
		}
	}
	if c.Covers(packed(HostFailure), c.Pack(nil, &World{Paused: true})) {
		t.Error("a World covers a different World")
	}
}

func mustPanic(t *testing.T, want string, f func()) {
	t.Helper()
	defer func() {
		if got := fmt.Sprint(recover()); !strings.HasPrefix(got, want) {
			t.Errorf("got the panic %q, want %q", got, want)
		}
	}()
	f()
}

func TestFieldNeedsAWidth(t *testing.T) {
	type color uint8
	type state struct {
		Paused bool
		Color  color
	}
	mustPanic(t, ".Color: the type environment.color needs a row", func() { Room{}.layout(reflect.TypeFor[state]()) })
}

func TestOverflowIsRefused(t *testing.T) {
	c := NewCodec(Room{Servers: 2, Budget: BudgetOf(HostFailure)})
	for want, w := range map[string]World{
		".Servers[1].Phase is 200":  {Servers: [MaxServers]Server{1: {Phase: 200}}},
		".Servers[2].Machine is 1":  {Servers: [MaxServers]Server{2: newServer()}},
		".Servers[0].Response is 1": {Servers: [MaxServers]Server{{Response: 1}}},
		".Rotation.Started is 1":    {Rotation: Rotation{Started: true}},
		".FaultsLeft[0] is 2":       {FaultsLeft: BudgetOf(HostFailure, HostFailure)},
	} {
		mustPanic(t, want, func() { c.Pack(nil, &w) })
	}
}

// The test reads the source, so that a new value is checked before an exploration reaches the value.
func TestEveryConstantFitsItsWidth(t *testing.T) {
	paths, _ := filepath.Glob("*.go")
	set := token.NewFileSet()
	var files []*ast.File
	for _, path := range paths {
		file, err := parser.ParseFile(set, path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	config := types.Config{IgnoreFuncBodies: true, Error: func(error) {}} // enumerations need no imports
	pkg, _ := config.Check("environment", set, files, nil)
	largest := map[string]uint64{"bool": 1, "uint8": 255, "model.RestartPurpose": uint64(model.ForRestore)} // see recorded
	for _, name := range pkg.Scope().Names() {
		c, ok := pkg.Scope().Lookup(name).(*types.Const)
		isCount := strings.HasPrefix(strings.ToLower(name), "num")
		if ok && !isCount && c.Val().Kind() == constant.Int {
			value, _ := constant.Uint64Val(c.Val())
			largest[c.Type().String()] = max(largest[c.Type().String()], value)
		}
	}
	for typ, width := range widths {
		if need := bits.Len64(largest[typ.String()]); need != width {
			t.Errorf("%s has %d bits, and its values need %d", typ, width, need)
		}
	}
}
