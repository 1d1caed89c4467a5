package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/plan"
)

// A change in the file of a rule must change no other rule. What several files need belongs in the file of its topic.
func TestTheFileOfARuleServesOnlyThatRule(t *testing.T) {
	positions, info, planner := checkPlanner(t)
	fileOf := func(pos token.Pos) string { return filepath.Base(positions.Position(pos).Filename) }

	ruleFiles, public := map[string]bool{}, map[types.Object]bool{}
	for _, name := range planner.Scope().Names() {
		o := planner.Scope().Lookup(name)
		if _, isVariable := o.(*types.Var); isVariable && o.Type() == planner.Scope().Lookup("Rule").Type() {
			ruleFiles[fileOf(o.Pos())] = true
			public[o] = true
		}
		if c, ok := o.(*types.Const); ok && plan.Of(strings.Trim(c.Val().ExactString(), `"`)).Name != "" {
			public[o] = true
		}
	}
	delete(ruleFiles, "plan.go") // the list of rules, with the placeholder for "settled"
	if len(ruleFiles) < len(plan.Rules()) {
		t.Errorf("%d rules have only %d files", len(plan.Rules()), len(ruleFiles))
	}

	check := func(o types.Object, user string) {
		if o == nil || o.Pkg() != planner || public[o] {
			return
		}
		if home := fileOf(o.Pos()); ruleFiles[home] && home != user {
			t.Errorf("%s uses %s of the rule in %s: move %[2]s to the file of its topic", user, o.Name(), home)
		}
	}
	for name, o := range info.Uses {
		check(o, fileOf(name.Pos()))
	}
	for path, file := range productFiles(t) {
		for n := range ast.Preorder(file) {
			if s, ok := n.(*ast.SelectorExpr); ok && types.ExprString(s.X) == "plan" {
				check(planner.Scope().Lookup(s.Sel.Name), path)
			}
		}
	}
}

// checkPlanner resolves the names that package plan declares. That needs no imports, so their errors are ignored.
func checkPlanner(t *testing.T) (*token.FileSet, *types.Info, *types.Package) {
	t.Helper()
	paths, err := filepath.Glob("../../internal/plan/*.go")
	if err != nil {
		t.Fatal(err)
	}
	positions := token.NewFileSet()
	var files []*ast.File
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, file)
	}
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
	planner, _ := (&types.Config{Error: func(error) {}}).Check("plan", positions, files, info)
	return positions, info, planner
}
