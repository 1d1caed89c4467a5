package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const (
	// longFrom is the number of terms from which a condition is long.
	longFrom = 4
	// mostLong is the number of long conditions that the product may have. A flat list of terms can read well.
	mostLong = 100
)

// flaw is a reason why a condition is easy to misread.
type flaw string

const (
	mixed  flaw = "&& and || are mixed without parentheses"
	hidden flaw = "the if hides a statement that is not part of its condition: give the statement a line of its own"
	long   flaw = "the condition has four or more terms: name a part, or return early"
)

type site struct {
	flaw flaw
	pos  token.Pos
}

// A misread condition can cost a cluster. The rules of the planner are read most often, and have no long condition at all.
func TestConditionsAreEasyToRead(t *testing.T) {
	files := token.NewFileSet()
	var longInProduct []string
	for _, name := range handWrittenFiles(t) {
		file, err := parser.ParseFile(files, filepath.Join("..", "..", name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		inProduct := isIn(module+name, "api", "cmd", "internal") && !strings.HasSuffix(name, "_test.go")
		for _, s := range flawsOf(file) {
			switch {
			case s.flaw != long, inProduct && isIn(module+name, "internal/plan"):
				t.Errorf("%s: %s", files.Position(s.pos), s.flaw)
			case inProduct:
				longInProduct = append(longInProduct, files.Position(s.pos).String())
			}
		}
	}
	if len(longInProduct) > mostLong {
		t.Errorf("the product has %d conditions with %d or more terms, and may have %d: name a part of one, or return early\n%s",
			len(longInProduct), longFrom, mostLong, strings.Join(longInProduct, "\n"))
	}
}

// handWrittenFiles returns the Go files of all modules, with tests, relative to the root of the repository.
func handWrittenFiles(t *testing.T) (names []string) {
	t.Helper()
	for _, top := range []string{"api", "cmd", "internal", "lab", "test", "tools"} {
		err := fs.WalkDir(os.DirFS("../.."), top, func(name string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.Name() == "node_modules":
				return fs.SkipDir
			case strings.HasSuffix(name, ".go") && !strings.HasPrefix(entry.Name(), "zz_generated"):
				names = append(names, name)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return names
}

func flawsOf(file *ast.File) (sites []site) {
	// A part of a condition is not counted again as a condition of its own.
	isPart := map[ast.Node]bool{}
	for node := range ast.Preorder(file) {
		if statement, ok := node.(*ast.IfStmt); ok && hidesStatement(statement) {
			sites = append(sites, site{hidden, statement.Pos()})
		}
		c, ok := condition(node)
		if !ok {
			continue
		}
		if hasOtherOperator(c.X, c.Op) || hasOtherOperator(c.Y, c.Op) {
			sites = append(sites, site{mixed, c.Pos()})
		}
		if !isPart[c] && terms(c) >= longFrom {
			sites = append(sites, site{long, c.Pos()})
		}
		isPart[bare(c.X)] = true
		isPart[bare(c.Y)] = true
	}
	return sites
}

func condition(node ast.Node) (*ast.BinaryExpr, bool) {
	c, ok := node.(*ast.BinaryExpr)
	return c, ok && (c.Op == token.LAND || c.Op == token.LOR)
}

func hasOtherOperator(side ast.Expr, op token.Token) bool {
	c, ok := condition(side)
	return ok && c.Op != op
}

// bare returns an expression without the parentheses and negations around it.
func bare(e ast.Expr) ast.Expr {
	e = ast.Unparen(e)
	if negation, ok := e.(*ast.UnaryExpr); ok && negation.Op == token.NOT {
		return bare(negation.X)
	}
	return e
}

func terms(e ast.Expr) int {
	if c, ok := condition(bare(e)); ok {
		return terms(c.X) + terms(c.Y)
	}
	return 1
}

// hidesStatement reports whether an if begins with a statement that does more than to prepare its condition. An if may
// declare a variable that it tests. It may also assign and test an error, or the last of several results of one call.
func hidesStatement(statement *ast.IfStmt) bool {
	if statement.Init == nil {
		return false
	}
	assignment, ok := statement.Init.(*ast.AssignStmt)
	if !ok {
		return true
	}
	isTested := func(variable ast.Expr) bool { return mentions(statement.Cond, variable) }
	if assignment.Tok == token.DEFINE {
		return !slices.ContainsFunc(assignment.Lhs, isTested)
	}
	last, ok := assignment.Lhs[len(assignment.Lhs)-1].(*ast.Ident)
	if !ok || assignment.Tok != token.ASSIGN || len(assignment.Rhs) > 1 {
		return true
	}
	isErrorOrFlag := len(assignment.Lhs) > 1 || strings.HasSuffix(strings.ToLower(last.Name), "err")
	return !isErrorOrFlag || !isTested(last)
}

func mentions(e, variable ast.Expr) bool {
	wanted, ok := variable.(*ast.Ident)
	if !ok {
		return false
	}
	for node := range ast.Preorder(e) {
		if name, ok := node.(*ast.Ident); ok && name.Name == wanted.Name {
			return true
		}
	}
	return false
}

func TestFlawsAreFound(t *testing.T) {
	for code, want := range map[string][]flaw{
		"_ = a && b && c":                      nil,
		"_ = a || (b && c)":                    nil,
		"_ = a || b && c":                      {mixed},
		"_ = f(a && b || c)":                   {mixed},
		"_ = a && b && c && d && e":            {long},
		"_ = a && !(b || c || d || e)":         {long},
		"_ = (a && b) || (c && d)":             {long},
		"_ = a && b || c && d":                 {mixed, long},
		"_ = a && b && f(c || d)":              nil,
		"if err := f(); err != nil {}":         nil,
		"if err = f(); err != nil {}":          nil,
		"if v, ok = m[k]; ok {}":               nil,
		"if n := f(); n > 1 {}":                nil,
		"if n := f(); other {}":                {hidden},
		"if n = f(); n > 1 {}":                 {hidden},
		"if n++; n > 1 {}":                     {hidden},
		"if n += f(); n > 1 {}":                {hidden},
		"if f(); ok {}":                        {hidden},
		"if v, ok = a, b; ok {}":               {hidden},
		"if v, err = f(); v > 1 {}":            {hidden},
		"if out.Field = f(err); err != nil {}": {hidden},
	} {
		file, err := parser.ParseFile(token.NewFileSet(), "", "package p; func _() {"+code+"}", parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		var got []flaw
		for _, s := range flawsOf(file) {
			got = append(got, s.flaw)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
