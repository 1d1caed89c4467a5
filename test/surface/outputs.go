package main

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/types"
	"path/filepath"
	"reflect"
	"strings"
)

// addOutputs adds the JSON of each result that the plugin passes to output.write. The file
// of the call names the command.
func (s surface) addOutputs(p checked) {
	p.calls("write", func(call *ast.CallExpr) {
		command := strings.TrimSuffix(filepath.Base(p.files.Position(call.Pos()).Filename), ".go")
		if result, ok := p.TypeOf(call.Args[len(call.Args)-1]).Underlying().(*types.Struct); ok {
			s.addKeys(command+" ", result)
		}
	})
}

// addKeys adds the keys of a struct as encoding/json writes them.
func (s surface) addKeys(path string, structure *types.Struct) {
	for key, t := range keysOf(structure) {
		s.addValue(path+"."+key, t)
	}
}

// keysOf returns the type of each key. A field hides the embedded field of the same key.
func keysOf(structure *types.Struct) map[string]types.Type {
	out := map[string]types.Type{}
	for i := range structure.NumFields() {
		field := structure.Field(i)
		key, _, _ := strings.Cut(reflect.StructTag(structure.Tag(i)).Get("json"), ",")
		if embedded, ok := field.Type().Underlying().(*types.Struct); ok && field.Embedded() && key == "" {
			for key, t := range keysOf(embedded) {
				out[key] = cmp.Or(out[key], t)
			}
		} else if field.Exported() && key != "-" {
			out[cmp.Or(key, field.Name())] = field.Type()
		}
	}
	return out
}

func (s surface) addValue(path string, t types.Type) {
	if t.String() == "time.Time" {
		s.add("json %s time", path)
		return
	}
	switch u := t.Underlying().(type) {
	case *types.Pointer:
		s.addValue(path, u.Elem())
	case *types.Slice:
		s.addValue(path+"[]", u.Elem())
	case *types.Map:
		s.addValue(path+"{}", u.Elem())
	case *types.Struct:
		s.addKeys(path, u)
	case *types.Basic:
		if u.Info()&types.IsNumeric != 0 {
			s.add("json %s number", path)
			return
		}
		s.add("json %s %s", path, u.Name())
		s.addEnum(path, t)
	default:
		s.add("json %s any", path)
	}
}

// addEnum adds the constants of a named string type, such as the states of explain.
func (s surface) addEnum(path string, t types.Type) {
	named, ok := t.(*types.Named)
	// The phases of a deletion are Cluster API's reasons, which the plugin passes on.
	if !ok || named.String() == module+"internal/model.Phase" {
		return
	}
	scope := named.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && c.Type() == t && c.Val().Kind() == constant.String {
			s.add("json %s = %s", path, c.Val().ExactString())
		}
	}
}
