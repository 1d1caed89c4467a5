package main

import (
	"go/types"
	"strings"
)

// addIdentifiers adds everything that a package exports, with types and with the values of constants.
func (s surface) addIdentifiers(p checked) {
	for _, name := range p.Scope().Names() {
		object := p.Scope().Lookup(name)
		if !object.Exported() {
			continue
		}
		path := strings.TrimPrefix(p.Path(), module) + "." + name
		switch o := object.(type) {
		case *types.Const:
			s.add("go %s = %s", path, o.Val().ExactString())
		case *types.TypeName:
			s.add("go %s type", path)
			s.addMembers(path, o.Type())
		default:
			s.add("go %s %s", path, typeText(o.Type()))
		}
	}
}

func (s surface) addMembers(path string, t types.Type) {
	if structure, ok := t.Underlying().(*types.Struct); ok {
		for field := range structure.Fields() {
			if field.Exported() {
				s.add("go %s.%s %s", path, field.Name(), typeText(field.Type()))
			}
		}
	}
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	for method := range types.NewMethodSet(t).Methods() {
		// A promoted method is covered by the embedded field.
		if method.Obj().Exported() && len(method.Index()) == 1 {
			s.add("go %s.%s %s", path, method.Obj().Name(), typeText(method.Type()))
		}
	}
}

// typeText returns a type without the names of parameters, on which no caller depends.
func typeText(t types.Type) string {
	if f, ok := t.(*types.Signature); ok {
		t = types.NewSignatureType(nil, nil, nil, unnamed(f.Params()), unnamed(f.Results()), f.Variadic())
	}
	return types.TypeString(t, (*types.Package).Name)
}

func unnamed(tuple *types.Tuple) *types.Tuple {
	var out []*types.Var
	for v := range tuple.Variables() {
		out = append(out, types.NewParam(v.Pos(), v.Pkg(), "", v.Type()))
	}
	return types.NewTuple(out...)
}
