package architecture

import (
	"encoding/json"
	"errors"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/drover-project/drover/"

// pure packages may reach nothing that does I/O, knows Kubernetes or reads the
// clock.
var pure = []string{
	"internal/model", "internal/quorum", "internal/plan", "internal/trace", "internal/version",
	"internal/sim/environment", "internal/sim/explorer", "internal/sim/storytest",
	"internal/plugin/explain", "internal/plugin/forecast", "internal/plugin/replay",
}

// forbidden are the import paths that a pure package must not reach, directly or indirectly, including subpackages.
var forbidden = []string{"k8s.io", "sigs.k8s.io", "net", "os/exec", "database/sql"}

// mayImport contains the allowed imports of each area of the product. Every area may import itself. Imports go
// downwards, as in the table of docs/architecture.md.
var mayImport = map[string][]string{
	"internal/model":              {},
	"internal/version":            {},
	"internal/buildinfo":          {},
	"internal/hostchange":         {},
	"internal/secretwrite":        {},
	"internal/quorum":             {"internal/model"},
	"internal/plan":               {"internal/model", "internal/quorum", "internal/version"},
	"internal/trace":              {"internal/model"},
	"internal/sim":                {"internal/model", "internal/plan"},
	"internal/report":             {"internal/input", "internal/model", "internal/quorum", "internal/version", "api"},
	"internal/render":             {"internal/hostchange", "internal/input", "internal/version", "api"},
	"internal/window":             {"api"},
	"internal/places":             {"internal/management", "internal/model", "internal/plan", "api"},
	"internal/input":              {"api"},
	"internal/backup/filename":    {},
	"internal/backup/schedule":    {},
	"internal/operation":          {"internal/backup/filename", "internal/model", "internal/secretwrite", "api"},
	"internal/management":         {"internal/secretwrite", "internal/hostchange", "internal/render", "internal/input", "internal/operation", "internal/version", "api"},
	"internal/workload":           {"internal/secretwrite", "internal/hostchange", "internal/input", "internal/model", "internal/version", "internal/management", "api"},
	"internal/backup":             {"internal/input", "internal/management", "api"},
	"internal/operation/progress": {"internal/operation", "internal/management", "api"},
	"internal/operation/rotation": {"internal/operation/progress", "internal/hostchange", "internal/inplace", "internal/operation", "internal/backup", "internal/model", "internal/version", "internal/render", "internal/management", "internal/workload", "api"},
	"internal/operation/restore":  {"internal/operation/progress", "internal/backup/filename", "internal/operation", "internal/backup", "internal/model", "internal/version", "internal/management", "internal/workload", "api"},
	"internal/bootstrapdata":      {"internal/hostchange", "internal/input", "internal/operation", "internal/version", "internal/report", "internal/render", "internal/management", "internal/workload", "api"},
	"internal/inplace":            {"internal/secretwrite", "internal/hostchange", "internal/model", "internal/version", "internal/management", "internal/workload", "internal/bootstrapdata", "api"},
	"internal/observe":            {"internal/window", "internal/places", "internal/inplace", "internal/admission", "internal/input", "internal/operation", "internal/operation/restore", "internal/operation/rotation", "internal/backup", "internal/model", "internal/version", "internal/management", "internal/workload", "internal/bootstrapdata", "api"},
	"internal/act":                {"internal/bootstrapdata", "internal/secretwrite", "internal/places", "internal/inplace", "internal/operation", "internal/operation/progress", "internal/operation/restore", "internal/operation/rotation", "internal/model", "internal/quorum", "internal/version", "internal/management", "internal/workload", "api"},
	"internal/upkeep":             {"internal/secretwrite", "internal/operation", "internal/input", "internal/backup", "internal/model", "internal/version", "internal/management", "internal/workload", "api"},
	"internal/conversion":         {"internal/input", "api"},
	"internal/admission":          {"internal/window", "internal/input", "internal/backup/schedule", "internal/operation", "internal/version", "internal/render", "api"},
	"internal/certificates":       {"internal/secretwrite"},
	"internal/controller": {
		"internal/places", "internal/inplace", "internal/conversion", "internal/admission", "internal/certificates", "internal/model", "internal/quorum", "internal/version", "internal/plan",
		"internal/report", "internal/render", "internal/management", "internal/workload", "internal/bootstrapdata", "internal/observe",
		"internal/act", "internal/upkeep", "internal/backup", "internal/backup/filename", "internal/backup/schedule", "internal/trace", "internal/secretwrite",
		"internal/operation", "internal/operation/progress", "internal/operation/restore", "internal/operation/rotation", "api",
	},
	"internal/plugin": {"internal/admission", "internal/conversion", "internal/operation", "internal/inplace", "internal/input", "internal/version", "internal/model", "internal/trace", "internal/quorum", "internal/plan", "internal/sim", "internal/management", "internal/workload", "api"},
	"cmd": {
		"internal/model", "internal/version", "internal/plan", "internal/sim", "internal/plugin", "internal/admission", "internal/controller",
		"internal/management", "internal/workload", "internal/bootstrapdata", "internal/observe", "internal/act", "internal/upkeep",
		"internal/places", "internal/inplace", "internal/operation", "internal/operation/rotation", "internal/report", "internal/trace", "internal/buildinfo", "api",
	},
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

// area is the first two elements of a path inside the module, or the first for
// api and cmd.
func area(importPath string) string {
	path := strings.TrimPrefix(importPath, module)
	parts := strings.SplitN(path, "/", 3)
	if _, known := mayImport[path]; known {
		return path
	}
	if parts[0] == "internal" && len(parts) > 1 {
		return parts[0] + "/" + parts[1]
	}
	return parts[0]
}

func TestImportsGoDownwards(t *testing.T) {
	for _, p := range list(t) {
		from := area(p.ImportPath)
		allowed, known := mayImport[from]
		if from == "test" || from == "internal/architecture" {
			continue
		}
		if !known {
			t.Errorf("%s: area %q is not in the table of this test; add it where the design puts it", p.ImportPath, from)
			continue
		}
		for _, imported := range p.Imports {
			if !strings.HasPrefix(imported, module) {
				continue
			}
			if to := area(imported); to != from && !slices.Contains(allowed, to) && (to != "test" || !forTests(p.ImportPath)) {
				t.Errorf("%s imports %s: %s may not import %s", p.ImportPath, imported, from, to)
			}
			if strings.HasPrefix(imported, module+"lab") {
				t.Errorf("%s imports the laboratory", p.ImportPath)
			}
		}
	}
}

// forTests reports whether a package is used only by tests.
func forTests(importPath string) bool {
	return area(importPath) == "test" || strings.HasSuffix(importPath, "test")
}

// Only tests and packages for tests may import packages for tests.
func TestTheProductImportsNothingMadeForTests(t *testing.T) {
	for _, p := range list(t) {
		for _, imported := range p.Imports {
			if strings.HasPrefix(imported, module) && forTests(imported) && !forTests(p.ImportPath) {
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
