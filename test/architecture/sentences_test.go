package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/plan"
)

// foreignTexts are the searches in texts of other software, which has no field for what is sought.
var foreignTexts = map[string]string{
	`strings.Contains(text, "connection refused")`: "the name of ECONNREFUSED: the error stream of a port forward has only text",
	`strings.Contains(answer.Error(), name)`:       "the name of Drover's policy in a denial of the API server",

	`strings.ReplaceAll(err.Error(), t.meta().Name, "drover-" + string(t.Verb))`: "the name of Drover's pod in an error of the API server",

	`author.pattern.FindStringSubmatch(status.ErrStatus.Message)`: "the name of a webhook, policy or quota in a refusal of the API server, only for a message",
}

// productFiles returns the Go files of the product by their paths. What reads the output of earlier releases is left out.
func productFiles(t *testing.T) map[string]*ast.File {
	out := map[string]*ast.File{}
	for _, p := range list(t) {
		for _, name := range p.GoFiles {
			if inTestDirectory(p.ImportPath) || name == "deprecated.go" {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			out[strings.TrimPrefix(p.ImportPath, module)+"/"+name] = file
		}
	}
	return out
}

func TestOnlyThePlannerSpellsTheNamesOfRules(t *testing.T) {
	names := []string{plan.OneServerLeavesAtATime}
	for _, r := range plan.Rules() {
		names = append(names, r.Name)
	}
	rule := regexp.MustCompile(`\b(` + strings.Join(names, "|") + `)\b`)
	check := func(path, text string) {
		if name := rule.FindString(text); name != "" {
			t.Errorf("%s spells %s: use the constant of package plan, or the cause of the wait", path, name)
		}
	}
	for path, file := range productFiles(t) {
		for n := range ast.Preorder(file) {
			if literal, ok := n.(*ast.BasicLit); ok && !strings.HasPrefix(path, "internal/plan/") {
				check(path, literal.Value)
			}
		}
	}
	for _, pattern := range []string{"internal/plugin/ui/page/*.js", "config/monitoring/*.*", "config/argocd/*.*"} {
		paths, _ := filepath.Glob("../../" + pattern)
		if len(paths) == 0 {
			t.Errorf("no file matches %s", pattern)
		}
		for _, path := range paths {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			check(path, string(text))
		}
	}
}

var (
	searches = regexp.MustCompile(`^(strings|bytes)\.(Contains|(Has|Cut|Trim)(Prefix|Suffix)|Cut|(Last)?Index|EqualFold|Replace(All)?|Split)$`)
	// forPeople matches an expression whose value is a text for people.
	forPeople = regexp.MustCompile(`(?i)(message|unblock|\bwhy|\.detail|problem|fact\.reason|\.Error\(\))\)?$`)
	words     = regexp.MustCompile(`[a-z]{2} | [a-z]{2}`)
	letters   = regexp.MustCompile(`[A-Za-z]`)
)

// matchesSentence reports whether a node looks for words, or for anything fixed in a text for people. To find one
// message in another, as the removal of a repetition does, depends on no wording.
func matchesSentence(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		function := types.ExprString(n.Fun)
		if strings.HasSuffix(function, ".MatchString") || strings.Contains(function, ".FindString") {
			return len(n.Args) > 0 && forPeople.MatchString(types.ExprString(n.Args[0]))
		}
		if !searches.MatchString(function) {
			return false
		}
		sought := n.Args[1]
		_, isLiteral := sought.(*ast.BasicLit)
		isFixed := hasLiteral(sought, letters) || (!isLiteral && !forPeople.MatchString(strings.TrimSuffix(types.ExprString(sought), ` + ")"`)))
		isError := strings.HasSuffix(types.ExprString(sought), ".Error()")
		return isError || hasLiteral(sought, words) || (isFixed && forPeople.MatchString(types.ExprString(n.Args[0])))
	case *ast.BinaryExpr:
		return (n.Op == token.EQL || n.Op == token.NEQ) && (hasLiteral(n.X, words) || hasLiteral(n.Y, words))
	case *ast.CaseClause:
		return slices.ContainsFunc(n.List, func(e ast.Expr) bool { return hasLiteral(e, words) })
	default:
		return false
	}
}

// hasLiteral reports whether a string, or a part of a sum of strings, matches a pattern.
func hasLiteral(e ast.Expr, pattern *regexp.Regexp) bool {
	switch e := e.(type) {
	case *ast.BasicLit:
		text, _ := strconv.Unquote(e.Value)
		return pattern.MatchString(text)
	case *ast.BinaryExpr:
		return e.Op == token.ADD && (hasLiteral(e.X, pattern) || hasLiteral(e.Y, pattern))
	default:
		return false
	}
}

// Rewording a message must not change what Drover does.
func TestNoCodeMatchesSentences(t *testing.T) {
	unused := maps.Clone(foreignTexts)
	for path, file := range productFiles(t) {
		for n := range ast.Preorder(file) {
			if !matchesSentence(n) {
				continue
			}
			code := "a case of a switch"
			if e, ok := n.(ast.Expr); ok {
				code = types.ExprString(e)
			}
			delete(unused, code)
			if foreignTexts[code] == "" {
				t.Errorf("%s matches a text for people; use a typed value: %s", path, code)
			}
		}
	}
	for code := range unused {
		t.Errorf("remove from foreignTexts: %s", code)
	}
}

func TestMatchesOfSentencesAreFound(t *testing.T) {
	for code, want := range map[string]bool{
		`strings.Contains(b.Unblock, v1.HoldAnnotation)`: true,
		`strings.Contains(message, "acceptOutage")`:      true,
		`strings.CutPrefix(text, "rotation "+name)`:      true,
		`o.Why != "finalizer "+name`:                     true,
		`strings.Contains(text, ErrRefused.Error())`:     true,
		`strings.TrimSuffix(w.Message, ": "+c.Message)`:  false,
		`strings.HasPrefix(path, "/etc")`:                false,
	} {
		if e, err := parser.ParseExpr(code); err != nil || matchesSentence(e) != want {
			t.Errorf("%s: want %t (%v)", code, want, err)
		}
	}
}
