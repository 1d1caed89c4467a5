package reference

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"path/filepath"
	"strconv"
	"strings"
)

const module = "github.com/drover-project/drover/"

// source contains declarations with their comments. Parsing is much faster than a type check.
type source struct {
	root string
	// files are the files of api and internal, without tests.
	files []*file
	// packages contains the declarations by import path and name. Other modules are read on demand.
	packages map[string]map[string]declaration
}

type file struct {
	// name is relative to the root for a file of Drover, and pkg is the import path.
	name, pkg string
	tree      *ast.File
	constants []declaration
}

// declaration is a constant or a type.
type declaration struct {
	file      *file
	name, doc string
	// value is nil for a type.
	value ast.Expr
}

func readSource(root string) (*source, error) {
	s := &source{root: root, packages: map[string]map[string]declaration{}}
	for _, top := range []string{"api", "internal"} {
		err := filepath.WalkDir(filepath.Join(root, top), func(location string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(location, ".go") || strings.HasSuffix(location, "_test.go") {
				return err
			}
			name, err := filepath.Rel(root, location)
			if err != nil {
				return err
			}
			f := &file{name: name, pkg: module + path.Dir(name)}
			s.files = append(s.files, f)
			return s.parse(f, location)
		})
		if err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *source) parse(f *file, location string) (err error) {
	f.tree, err = parser.ParseFile(token.NewFileSet(), location, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	if s.packages[f.pkg] == nil {
		s.packages[f.pkg] = map[string]declaration{}
	}
	for _, decl := range f.tree.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok == token.VAR {
			continue
		}
		for _, spec := range group.Specs {
			d := declare(f, group, spec)
			s.packages[f.pkg][d.name] = d
			if d.value != nil {
				f.constants = append(f.constants, d)
			}
		}
	}
	return nil
}

func declare(f *file, group *ast.GenDecl, spec ast.Spec) declaration {
	d := declaration{file: f}
	switch spec := spec.(type) {
	case *ast.TypeSpec:
		d.name, d.doc = spec.Name.Name, spec.Doc.Text()
	case *ast.ValueSpec:
		d.name, d.doc = spec.Names[0].Name, spec.Doc.Text()
		if len(spec.Values) > 0 {
			d.value = spec.Values[0]
		}
	}
	if !group.Lparen.IsValid() {
		d.doc = group.Doc.Text()
	}
	return d
}

// find returns the declaration for a name as a doc link in the file has it: Name, alias.Name or import/path.Name.
func (s *source) find(from *file, name string) (declaration, error) {
	pkg := from.pkg
	if dot := strings.LastIndex(name, "."); dot >= 0 {
		pkg, name = from.importPath(name[:dot]), name[dot+1:]
	}
	if s.packages[pkg] == nil {
		if err := s.readPackage(pkg); err != nil {
			return declaration{}, err
		}
	}
	d, found := s.packages[pkg][name]
	if !found {
		return d, fmt.Errorf("%s names %s, which %s does not declare", from.name, name, pkg)
	}
	return d, nil
}

func (f *file) importPath(alias string) string {
	for _, imported := range f.tree.Imports {
		if imported.Name != nil && imported.Name.Name == alias {
			return strings.Trim(imported.Path.Value, `"`)
		}
	}
	return alias
}

func (s *source) readPackage(importPath string) error {
	pkg, err := build.Import(importPath, ".", 0)
	if err != nil {
		return err
	}
	for _, name := range pkg.GoFiles {
		if err := s.parse(&file{name: name, pkg: importPath}, filepath.Join(pkg.Dir, name)); err != nil {
			return err
		}
	}
	return nil
}

// valueOf returns the text of a constant, which may be defined by another constant.
func (s *source) valueOf(d declaration) (string, error) {
	if literal, ok := d.value.(*ast.BasicLit); ok {
		return strconv.Unquote(literal.Value)
	}
	other, err := s.find(d.file, types.ExprString(d.value))
	if err != nil {
		return "", err
	}
	return s.valueOf(other)
}
