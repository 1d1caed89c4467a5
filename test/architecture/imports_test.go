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
	"sync"
	"testing"
)

const module = "github.com/drover-project/drover/"

// pure packages may reach nothing that does I/O, knows Kubernetes or reads the
// clock.
var pure = []string{
	"internal/model", "internal/quorum", "internal/plan", "internal/trace", "internal/verdict", "internal/version",
	"internal/sim/environment", "internal/sim/explorer", "test/support/storytest",
	"internal/plan/worker", "test/sim/workers", "internal/wave", "test/sim/waves", "test/support/reach",
	"internal/plan/node", "test/sim/nodes", "internal/plan/remediation", "test/sim/remediations", "internal/release", "internal/input/effective",
	"internal/plugin/check", "internal/plugin/explain", "internal/plugin/forecast", "internal/plugin/replay", tagPackage,
}

// tagPackage alone may import runtime/debug, to read the version that Go has compiled into the binary.
const tagPackage = "internal/buildinfo/tag"

// forbidden are the import paths that a pure package must not reach, directly or indirectly, including subpackages.
var forbidden = []string{"k8s.io", "sigs.k8s.io", "net", "os/exec", "database/sql"}

// pureImports are the packages of the standard library that a pure package may import.
var pureImports = []string{
	"bufio", "bytes", "cmp", "container/heap", "encoding/binary", "encoding/json", "errors", "fmt", "hash/fnv", "io", "maps", "math", "math/bits",
	"path", "reflect", "regexp", "runtime", "slices", "strconv", "strings", "sync", "time", "unicode", "unsafe",
}

// prohibition is an import that the rows of docs/architecture.md would allow, and the design does not. A directory
// includes its subdirectories.
type prohibition struct {
	from, to []string
	// alsoIndirectly forbids to reach the directories through other packages, too.
	alsoIndirectly bool
	why            string
}

var prohibitions = []prohibition{
	{
		from: []string{"internal/controlplane/observe", "internal/controlplane/act", "internal/controlplane/upkeep"},
		to:   []string{"internal/plan"},
		why:  "only the planner judges safety, and only the loop asks the planner",
	},
	{
		from: []string{"internal/controlplane/report", "internal/webhook"},
		to:   []string{"internal/workload"}, alsoIndirectly: true,
		why: "reports and admission read no workload cluster",
	},
	{
		from: []string{"internal/sim", "test/sim", "test/support/storytest"},
		to:   []string{"internal/quorum"},
		why:  "the model counts votes by itself, so that a mistake in quorum shows",
	},
	{
		from: []string{"cmd/kubectl-drover", "internal/plugin"},
		to:   []string{"internal/controlplane/act", "internal/controlplane/upkeep"}, alsoIndirectly: true,
		why: "the plugin carries out no step",
	},
}

// violations returns the packages that p must not use, and does.
func (r prohibition) violations(p listed) []string {
	if !isIn(p.ImportPath, r.from...) {
		return nil
	}
	used := p.Imports
	if r.alsoIndirectly {
		used = p.Deps
	}
	return slices.DeleteFunc(slices.Clone(used), func(other string) bool { return !isIn(other, r.to...) })
}

// isIn reports whether a package is in one of the directories of the module, or below.
func isIn(importPath string, directories ...string) bool {
	return slices.ContainsFunc(directories, func(dir string) bool { return strings.HasPrefix(importPath+"/", module+dir+"/") })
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

	TestImports, XTestImports []string
}

// goList runs only once, because it reads all dependencies.
var goList = sync.OnceValues(exec.Command("go", "list", "-deps=false", "-json=ImportPath,Dir,Imports,TestImports,XTestImports,Deps,GoFiles", "../../...").Output)

func list(t *testing.T) []listed {
	t.Helper()
	out, err := goList()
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
			}
		}
	}
}

func TestNoImportIsProhibited(t *testing.T) {
	for _, p := range list(t) {
		for _, r := range prohibitions {
			for _, other := range r.violations(p) {
				t.Errorf("%s uses %s, but %s", p.ImportPath, other, r.why)
			}
		}
	}
}

func TestProhibitedImportsAreFound(t *testing.T) {
	for _, c := range []struct {
		from, to                 string
		isIndirect, isProhibited bool
	}{
		{from: "controlplane/observe", to: "plan", isProhibited: true},
		{from: "controlplane/act", to: "plan/worker", isProhibited: true},
		{from: "controlplane/act", to: "plan", isIndirect: true},
		{from: "controlplane", to: "plan"},
		{from: "webhook/admission", to: "workload/etcd", isProhibited: true},
		{from: "controlplane/report", to: "workload", isIndirect: true, isProhibited: true},
		{from: "sim/environment", to: "quorum", isProhibited: true},
		{from: "sim/environment", to: "quorum", isIndirect: true},
		{from: "plugin/operate", to: "controlplane/act", isIndirect: true, isProhibited: true},
		{from: "plugin/inspect", to: "controlplane/observe"},
	} {
		p := listed{ImportPath: module + "internal/" + c.from, Deps: []string{module + "internal/" + c.to}}
		if !c.isIndirect {
			p.Imports = p.Deps
		}
		if found := slices.ContainsFunc(prohibitions, func(r prohibition) bool { return len(r.violations(p)) > 0 }); found != c.isProhibited {
			t.Errorf("%+v: found is %t", c, found)
		}
	}
}

// After a move, a rule about the previous directory would check nothing.
func TestTheListedDirectoriesExist(t *testing.T) {
	directories, packages := slices.Clone(pure), list(t)
	for _, r := range prohibitions {
		directories = slices.Concat(directories, r.from, r.to)
	}
	for _, dir := range directories {
		if !slices.ContainsFunc(packages, func(p listed) bool { return isIn(p.ImportPath, dir) }) {
			t.Errorf("%s has no package", dir)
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
			if p.ImportPath == module+tagPackage && imported == "runtime/debug" {
				continue
			}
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

func TestOnlyTestSupportServesOtherPackages(t *testing.T) {
	for _, p := range list(t) {
		for _, imported := range slices.Concat(p.Imports, p.TestImports, p.XTestImports) {
			isSuite := inTestDirectory(imported) && !strings.HasPrefix(imported, module+"test/support/")
			if isSuite && imported != p.ImportPath {
				t.Errorf("%s imports the suite %s: move what both need to test/support", p.ImportPath, imported)
			}
		}
	}
}
