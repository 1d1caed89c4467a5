package main

import (
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/build"
	"go/constant"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"path/filepath"
	"strings"
)

const module = "github.com/drover-project/drover/"

// listed is a package in the output of go list.
type listed struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

// checker type-checks packages against the compiled form of their imports.
type checker struct {
	files   *token.FileSet
	imports types.Importer
}

// checked is a package with its types.
type checked struct {
	*types.Package
	*types.Info
	files *token.FileSet
	trees []*ast.File
}

// readSource adds what the types of the code show: the identifiers of the API modules, the
// JSON of the plugin, and the conditions and events that the manager's code can write.
func (s surface) readSource(ctx context.Context, t tree) error {
	packages, c, err := listPackages(ctx, t)
	if err != nil {
		return err
	}
	for _, p := range packages {
		var read func(checked)
		switch path, ours := strings.CutPrefix(p.ImportPath, module); {
		case !ours:
			continue
		case strings.HasPrefix(path, "api/"), strings.HasPrefix(path, "lab/api"):
			read = s.addIdentifiers
		case path == "cmd/kubectl-drover":
			read = s.addOutputs
		case strings.HasPrefix(path, "internal/") && !strings.HasPrefix(path, "internal/plugin/"):
			read = s.addReports
		default:
			continue
		}
		typed, err := c.check(p)
		if err != nil {
			return err
		}
		read(typed)
	}
	return nil
}

// listPackages returns the packages of both programs, of api and of lab/api. The go command
// can't list the laboratory's module before k3s is prepared, so the folders of lab/api are read directly.
func listPackages(ctx context.Context, t tree) ([]listed, checker, error) {
	out, _, err := t.run(ctx, nil, "go", "list", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles", "./cmd/...", module+"api/...")
	if err != nil {
		return nil, checker{}, err
	}
	var packages []listed
	exports := map[string]string{}
	for d := json.NewDecoder(strings.NewReader(out)); d.More(); {
		var p listed
		if err := d.Decode(&p); err != nil {
			return nil, checker{}, err
		}
		packages, exports[p.ImportPath] = append(packages, p), p.Export
	}
	folders, err := filepath.Glob(t.path("lab", "api", "v*"))
	if err != nil {
		return nil, checker{}, err
	}
	for _, folder := range folders {
		p, err := build.ImportDir(folder, 0)
		if err != nil {
			return nil, checker{}, err
		}
		packages = append(packages, listed{ImportPath: module + "lab/api/" + filepath.Base(folder), Dir: folder, GoFiles: p.GoFiles})
	}
	files := token.NewFileSet()
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	return packages, checker{files, importer.ForCompiler(files, "gc", open)}, nil
}

func (c checker) check(p listed) (checked, error) {
	out := checked{files: c.files, Info: &types.Info{Types: map[ast.Expr]types.TypeAndValue{}, Uses: map[*ast.Ident]types.Object{}}}
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(c.files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return out, err
		}
		out.trees = append(out.trees, file)
	}
	var err error
	if out.Package, err = (&types.Config{Importer: c.imports}).Check(p.ImportPath, c.files, out.trees, out.Info); err != nil {
		return out, fmt.Errorf("failed to check %s: %w", p.ImportPath, err)
	}
	return out, nil
}

// calls visits each call of a method of that name.
func (p checked) calls(method string, visit func(*ast.CallExpr)) {
	for _, file := range p.trees {
		for node := range ast.Preorder(file) {
			if call, ok := node.(*ast.CallExpr); ok {
				if selector, ok := call.Fun.(*ast.SelectorExpr); ok && selector.Sel.Name == method {
					visit(call)
				}
			}
		}
	}
}

// addReports adds the values of the constants for conditions, reasons and events that a package
// uses, Cluster API's included. A constant that only remains in api is not reported any more.
func (s surface) addReports(p checked) {
	for _, object := range p.Uses {
		c, ok := object.(*types.Const)
		if !ok || c.Val().Kind() != constant.String || strings.HasPrefix(c.Pkg().Path(), "k8s.io/") {
			continue
		}
		for _, kind := range []string{"Condition", "Reason", "Event"} {
			if value := constant.StringVal(c.Val()); strings.HasSuffix(c.Name(), kind) && token.IsExported(value) && !strings.Contains(value, " ") {
				s.add("%s %s", strings.ToLower(kind), value)
			}
		}
	}
	p.calls("EnsurePausedCondition", func(*ast.CallExpr) { s.add("condition Paused") })
	p.calls("Eventf", func(call *ast.CallExpr) {
		const reason = 3 // after the two objects and the type
		if value := p.Types[call.Args[reason]].Value; value != nil {
			s.add("event %s", constant.StringVal(value))
		}
	})
}
