package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// `go test` prints "ok" for a skipped test. Only package test/support/need may skip, because make lists those tests.
func TestNoTestSkipsSilently(t *testing.T) {
	files := token.NewFileSet()
	check := func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path == filepath.Join("..", "..", "test", "support", "need"), entry.Name() == "testdata":
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go"):
			return nil
		}
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil || !slices.ContainsFunc(file.Imports, func(i *ast.ImportSpec) bool { return i.Path.Value == `"testing"` }) {
			return err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			if call, ok := n.(*ast.CallExpr); ok {
				if method, ok := call.Fun.(*ast.SelectorExpr); ok && slices.Contains([]string{"Skip", "Skipf", "SkipNow"}, method.Sel.Name) {
					t.Errorf("%s: use package test/support/need instead of %s", files.Position(call.Pos()), method.Sel.Name)
				}
			}
			return true
		})
		return nil
	}
	for _, folder := range []string{"api", "cmd", "internal", "lab", "test", "tools"} {
		if err := filepath.WalkDir(filepath.Join("..", "..", folder), check); err != nil {
			t.Fatal(err)
		}
	}
}
