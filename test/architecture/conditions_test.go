package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

// The rules are read more often than any other code, and a misread condition there costs a cluster.
func TestRulesNameTheirConditions(t *testing.T) {
	const mostTerms = 3
	files := token.NewFileSet()
	for _, p := range list(t) {
		if !strings.HasPrefix(p.ImportPath, module+"internal/plan") {
			continue
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			for node := range ast.Preorder(file) {
				c, ok := condition(node)
				if !ok {
					continue
				}
				if n := terms(c); n > mostTerms {
					t.Errorf("%s: a condition has %d terms: name a part", files.Position(c.Pos()), n)
				}
				for _, side := range []ast.Expr{c.X, c.Y} {
					if part, ok := condition(side); ok && part.Op != c.Op {
						t.Errorf("%s: && and || are mixed without parentheses", files.Position(c.Pos()))
					}
				}
			}
		}
	}
}

func condition(node ast.Node) (*ast.BinaryExpr, bool) {
	c, ok := node.(*ast.BinaryExpr)
	return c, ok && (c.Op == token.LAND || c.Op == token.LOR)
}

func terms(e ast.Expr) int {
	if c, ok := condition(ast.Unparen(e)); ok {
		return terms(c.X) + terms(c.Y)
	}
	return 1
}
