package architecture

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/drover-project/drover/"

// pure packages may reach nothing that does I/O, knows Kubernetes or reads the
// clock.
var pure = []string{
	"internal/model", "internal/quorum", "internal/plan", "internal/trace", "internal/verdict", "internal/version",
	"internal/sim/environment", "internal/sim/explorer", "test/sim/storytest",
	"internal/plan/worker", "test/sim/workers", "internal/wave", "test/sim/waves", "test/sim/reach",
	"internal/plan/remediation", "test/sim/remediations", "internal/release", "internal/input/effective",
	"internal/plugin/check", "internal/plugin/explain", "internal/plugin/forecast", "internal/plugin/replay",
}

// forbidden are the import paths that a pure package must not reach, directly or indirectly, including subpackages.
var forbidden = []string{"k8s.io", "sigs.k8s.io", "net", "os/exec", "database/sql"}

// pureImports are the packages of the standard library that a pure package may import.
var pureImports = []string{
	"bufio", "bytes", "cmp", "container/heap", "encoding/binary", "encoding/json", "errors", "fmt", "io", "maps", "math", "math/bits",
	"path", "reflect", "regexp", "runtime", "slices", "strconv", "strings", "sync", "time", "unicode", "unsafe",
}

// mayImport lists what each directory imports from lower rows, so that a new dependency is a decision. These are
// missing on purpose:
//   - Only the planner judges safety, and only the loop asks the planner: observe, act and upkeep do not know plan.
//   - Reports and admission read no workload cluster.
//   - The model counts votes by itself, so that a mistake in quorum shows.
//   - The plugin carries out no step.
var mayImport = map[string]string{
	"cmd":          "plugin manager bootstrap workload sim plan trace version model buildinfo api",
	"plugin":       "observe report rolloutlimit restore rotation restart bootstrap webhook workload management render release input sim verdict plan trace quorum version model api",
	"manager":      "controlplane observe act upkeep rolloutlimit preflight restore rotation restart bootstrap snapshot operation webhook workload management model api",
	"controlplane": "observe act upkeep report rolloutlimit workload management verdict plan trace quorum model api",
	"observe":      "revert rolloutlimit restore rotation restart bootstrap snapshot webhook workload management render input version model api",
	"act":          "revert rolloutlimit restore rotation restart bootstrap operation workload management quorum version model api",
	"upkeep":       "snapshot workload management input version api",
	"report":       "management input verdict plan quorum version model api",
	"rolloutlimit": "revert management plan wave version model api",
	"revert":       "management model api",
	"restore":      "snapshot operation workload management render input plan version model api",
	"rotation":     "restart operation workload management render input plan version model api",
	"preflight":    "restart management input plan version model api",
	"restart":      "bootstrap workload management render input plan version model api",
	"bootstrap":    "workload management render input version model api",
	"snapshot":     "operation workload management input model api",
	"operation":    "management input api",
	"webhook":      "management render release input version api",
	"workload":     "management render release input model api",
	"management":   "render input version model api",
	"render":       "release input version api",
	"release":      "input version",
	"input":        "api",
	"sim":          "plan wave model",
	"verdict":      "plan quorum model",
	"plan":         "quorum version model",
	"trace":        "model",
	"wave":         "version model",
	"quorum":       "model",
}

// layout is the table of packages in docs/architecture.md: the number of the row for each directory.
type layout map[string]int

var directoryLink = regexp.MustCompile(`\]\(\.\./([a-z/-]+)\)`)

func readLayout(t *testing.T) layout {
	t.Helper()
	page, err := os.ReadFile("../../docs/architecture.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Packages\n")
	rows := layout{}
	for row, line := range strings.Split(section, "\n") {
		if cells := strings.Split(line, "|"); len(cells) > 2 {
			for _, link := range directoryLink.FindAllStringSubmatch(cells[1], -1) {
				rows[link[1]] = row
			}
		}
	}
	return rows
}

type listed struct {
	ImportPath string
	Dir        string
	Imports    []string
	Deps       []string
	GoFiles    []string
}

func list(t *testing.T) []listed {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "go", "list", "-deps=false", "-json=ImportPath,Dir,Imports,Deps,GoFiles", "../../...")
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var packages []listed
	for d := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return packages
		} else if err != nil {
			t.Fatal(err)
		}
		packages = append(packages, p)
	}
}

// directoryOf returns the nearest directory of the table that contains a package, empty for none.
func (l layout) directoryOf(importPath string) string {
	for dir := strings.TrimPrefix(importPath, module); dir != "."; dir = path.Dir(dir) {
		if _, listed := l[dir]; listed {
			return dir
		}
	}
	return ""
}

func inTestDirectory(importPath string) bool { return strings.HasPrefix(importPath, module+"test/") }

func TestImportsGoDownwards(t *testing.T) {
	rows := readLayout(t)
	for _, p := range list(t) {
		if inTestDirectory(p.ImportPath) {
			continue
		}
		from := rows.directoryOf(p.ImportPath)
		if from == "" {
			t.Errorf("%s has no row in docs/architecture.md", p.ImportPath)
			continue
		}
		for _, imported := range p.Imports {
			to := rows.directoryOf(imported)
			switch {
			case !strings.HasPrefix(imported, module), inTestDirectory(imported), to == from:
			case rows[to] <= rows[from]:
				t.Errorf("%s imports %s, which is not in a lower row of docs/architecture.md", p.ImportPath, imported)
			case !slices.Contains(strings.Fields(mayImport[path.Base(from)]), path.Base(to)):
				t.Errorf("%s imports %s, which mayImport does not list for %s", p.ImportPath, imported, from)
			}
		}
	}
}

func TestTheManagerDoesNotContainTheModel(t *testing.T) {
	packages := list(t)
	manager := slices.IndexFunc(packages, func(p listed) bool { return p.ImportPath == module+"cmd/drover" })
	for _, dep := range packages[manager].Deps {
		if strings.HasPrefix(dep, module+"internal/sim/") {
			t.Errorf("the manager reaches %s", dep)
		}
	}
}

// Only tests and packages for tests may import packages for tests.
func TestTheProductImportsNothingMadeForTests(t *testing.T) {
	for _, p := range list(t) {
		for _, imported := range p.Imports {
			if inTestDirectory(imported) && !inTestDirectory(p.ImportPath) {
				t.Errorf("%s imports %s", p.ImportPath, imported)
			}
		}
	}
}

func TestPurePackagesReachNoIO(t *testing.T) {
	for _, p := range list(t) {
		if !slices.Contains(pure, strings.TrimPrefix(p.ImportPath, module)) {
			continue
		}
		for _, imported := range p.Imports {
			if !slices.Contains(pure, strings.TrimPrefix(imported, module)) && !slices.Contains(pureImports, imported) {
				t.Errorf("%s imports %s, which is not known to be pure", p.ImportPath, imported)
			}
		}
		for _, dep := range p.Deps {
			for _, f := range forbidden {
				if dep == f || strings.HasPrefix(dep, f+"/") {
					t.Errorf("%s reaches %s", p.ImportPath, dep)
				}
			}
		}
	}
}

// The clock enters pure packages only as Observation.Now.
func TestPurePackagesHaveNoClock(t *testing.T) {
	clock := []string{"Now", "Since", "Until", "Sleep", "After", "Tick", "NewTimer", "NewTicker", "AfterFunc"}
	for _, p := range list(t) {
		if !slices.Contains(pure, strings.TrimPrefix(p.ImportPath, module)) {
			continue
		}
		for _, name := range p.GoFiles {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.Inspect(file, func(n ast.Node) bool {
				call, ok := n.(*ast.SelectorExpr)
				if !ok {
					return true
				}
				if pkg, ok := call.X.(*ast.Ident); ok && pkg.Name == "time" && slices.Contains(clock, call.Sel.Name) {
					t.Errorf("%s/%s uses time.%s", p.ImportPath, name, call.Sel.Name)
				}
				return true
			})
		}
	}
}
