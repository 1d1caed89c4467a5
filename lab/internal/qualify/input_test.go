package qualify

import (
	"os"
	"slices"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/need"
)

// checkout makes a small repository with three binaries. The manager and the plugin share the package plan.
const checkout = `git init -q
mkdir -p bin cmd/manager cmd/plugin cmd/lab plan/testdata config docs
echo /bin >.gitignore
printf 'module example.com/m\ngo 1.26\n' >go.mod
printf 'package plan\n// Step is one.\nfunc Step() int { return 1 }\n' >plan/plan.go
printf 'package plan\nconst page = "../docs/plan.md"\n' >plan/plan_test.go
printf 'package main\nimport "example.com/m/plan"\nfunc main() { println(plan.Step(), "manager") }\n' >cmd/manager/main.go
printf 'package main\nimport ("example.com/m/plan"; _ "embed")\n//go:embed a.txt\nvar help string\nfunc main() { println(plan.Step(), help) }\n' >cmd/plugin/main.go
printf 'package main\nfunc main() { println("lab") }\n' >cmd/lab/main.go
echo a >cmd/plugin/a.txt; echo b >cmd/plugin/b.txt
touch config/a.yaml docs/plan.md docs/guide.md plan/testdata/seed
echo 'No result. ` + readmeMark + `' >README.md`

func binary(name string, isProduct bool) Input {
	return Input{Name: name, Product: isProduct, Packages: []string{"./cmd/" + name}, Provides: []string{"bin/" + name}}
}

var (
	inLab = []Input{binary("manager", true), binary("lab", false), {Name: "manifests", Product: true, Files: []string{"config"}}}

	checksOfCheckout = []Check{
		{Name: "rollout", Command: "bin/lab; bin/manager", Confined: true, Inputs: inLab},
		{Name: "explain", Command: "bin/lab; bin/manager; bin/plugin", Confined: true, Inputs: append(slices.Clone(inLab), binary("plugin", true))},
		{Name: "fuzz", Command: "true", Inputs: []Input{{Name: "plan", Product: true, Packages: []string{"./plan"}, Tests: true}}},
		{Name: "docs", Command: "true", Inputs: []Input{{Name: "documentation", Files: []string{"docs", "*.md"}}}},
	}
)

// buildAndRun builds the binaries, runs the checks that are due, and returns their names.
func buildAndRun(t *testing.T, checks []Check) (names []string) {
	t.Helper()
	g := NewWithT(t)
	g.Expect(Shell(t.Context(), "go build -ldflags='-s -w -buildid=' -o bin/ ./cmd/...", nil, t.Output())).To(Succeed())
	digests, err := Measure(t.Context(), checks...)
	g.Expect(err).NotTo(HaveOccurred())
	run := newRun(t, digests, checks)
	g.Expect(run.Do(t.Context(), checks)).To(Succeed())
	for _, c := range checks {
		if slices.Contains(run.attempted, c.Name) {
			names = append(names, c.Name)
		}
	}
	return names
}

func TestAChangeVoidsEachCheckThatRunsItAndNoOther(t *testing.T) {
	need.Time(t)
	g := inEmptyDir(t)
	g.Expect(Shell(t.Context(), checkout, nil, t.Output())).To(Succeed())
	g.Expect(buildAndRun(t, checksOfCheckout)).To(HaveLen(4))
	binaries := func() map[string]string {
		digests := map[string]string{}
		for _, name := range []string{"lab", "manager", "plugin"} {
			digest, err := digestOf("bin/" + name)
			g.Expect(err).NotTo(HaveOccurred())
			digests[name] = digest
		}
		return digests
	}
	for _, step := range []struct{ edit, changes, voids string }{
		{"git add .", "", ""},
		{"sed -i s/manager/server/ cmd/manager/main.go", "manager", "rollout explain"},
		{"sed -i s/lab/room/ cmd/lab/main.go", "lab", "rollout explain"},
		{"sed -i 's/help) }/help, 1) }/' cmd/plugin/main.go", "plugin", "explain"},
		{"echo more >>cmd/plugin/a.txt", "plugin", "explain"},
		{"sed -i s/a.txt/b.txt/ cmd/plugin/main.go", "plugin", "explain"},
		{"printf 'package main\nfunc init() { println() }\n' >cmd/plugin/new.go", "plugin", "explain"},
		{"sed -i 's/return 1/return 2/' plan/plan.go", "manager plugin", "rollout explain fuzz"},
		{"sed -i 's/is one/is two/' plan/plan.go", "", ""},
		{"echo >>config/a.yaml", "", "rollout explain"},
		{"echo 'const limit = 1' >>plan/plan_test.go", "", "fuzz"},
		{"touch plan/testdata/crash", "", "fuzz"},
		{"echo >>docs/plan.md", "", "fuzz docs"},
		{"rm docs/guide.md", "", "docs"},
		{"sed -i s/No/A/ README.md; touch " + ResultFile + " " + pageFile, "", ""},
		{"echo Drover >>README.md", "", "docs"},
	} {
		before := binaries()
		g.Expect(Shell(t.Context(), step.edit, nil, t.Output())).To(Succeed())
		g.Expect(strings.Join(buildAndRun(t, checksOfCheckout), " ")).To(Equal(step.voids), step.edit)
		for name, digest := range binaries() {
			g.Expect(digest != before[name]).To(Equal(strings.Contains(step.changes, name)), "%s changes bin/%s", step.edit, name)
		}
		g.Expect(outcomes(t)).To(HaveEach(Passed))
	}
}

func TestWhatBelongsToTheProduct(t *testing.T) {
	g := inEmptyDir(t)
	g.Expect(Shell(t.Context(), checkout, nil, t.Output())).To(Succeed())
	fuzz := checksOfCheckout[2]
	var before Digest
	for _, step := range []struct {
		edit      string
		isProduct bool
	}{
		{"true", true},
		{"echo 'const limit = 1' >>plan/plan_test.go", false},
		{"touch plan/testdata/crash", false},
		{"echo 'const Limit = 1' >>plan/plan.go", true},
		{"sed -i s/1.26/1.25/ go.mod", true},
	} {
		g.Expect(Shell(t.Context(), step.edit, nil, t.Output())).To(Succeed())
		digests, err := Measure(t.Context(), fuzz)
		g.Expect(err).NotTo(HaveOccurred())
		now := digests.Of(fuzz)
		g.Expect(now.All).NotTo(Equal(before.All), step.edit)
		g.Expect(now.Product != before.Product).To(Equal(step.isProduct), step.edit)
		before = now
	}
}

func TestAnotherVersionOfAModuleIsAChange(t *testing.T) {
	g := NewWithT(t)
	digests := map[string]bool{}
	for _, module := range []listedModule{
		{Path: "a", Version: "v1.0.0"}, {Path: "a", Version: "v1.0.1"}, {Path: "a", Version: "v1.0.0", Replace: &listedModule{Path: "fork", Version: "v1.0.0"}},
	} {
		p := parts{}
		g.Expect(p.addPackage(listedPackage{Module: &module}, "")).To(Succeed())
		digests[p.digest()] = true
	}
	g.Expect(digests).To(HaveLen(3))
}

func TestOtherSettingsOfGoAreAChange(t *testing.T) {
	g := inEmptyDir(t)
	c := Check{Inputs: []Input{{Name: "Go", Toolchain: true}}}
	before, err := Measure(t.Context(), c)
	g.Expect(err).NotTo(HaveOccurred())
	t.Setenv("GOARCH", "riscv64")
	g.Expect(Measure(t.Context(), c)).NotTo(Equal(before))
}

func TestLinesOfCommentsAreNoCode(t *testing.T) {
	g := NewWithT(t)
	code := tokens([]byte("package a\nconst b = `// c`\n"))
	g.Expect(tokens([]byte("// Package a.\npackage a\n\n/* b\n*/\nconst b   = `// c` // d\n"))).To(Equal(code))
	g.Expect(tokens([]byte("package a\nconst b = `// d`\n"))).NotTo(Equal(code))
}

func TestAConfinedCheckFindsOnlyItsInputs(t *testing.T) {
	g := inEmptyDir(t)
	g.Expect(Shell(t.Context(), "mkdir bin docs; touch bin/lab bin/plugin docs/a.md docs/b.md", nil, t.Output())).To(Succeed())
	inputs := []Input{{Provides: []string{"bin/lab"}}, {Provides: []string{"docs/a.md"}}}
	var checks []Check
	for _, file := range []string{"lab", "../docs/a.md", "plugin", "../docs/b.md"} {
		checks = append(checks, Check{
			Name: file, Prepare: "test -e bin/plugin", Command: `test -e "$(dirname "$(realpath bin/lab)")/` + file + `"`, Inputs: inputs, Confined: true,
		})
	}
	run := newRun(t, nil, checks)
	g.Expect(run.Do(t.Context(), checks)).To(Succeed())
	g.Expect(outcomes(t)).To(HaveExactElements(Passed, Passed, Failed, Failed))
	g.Expect(os.ReadDir(run.Logs)).To(HaveEach(HaveField("IsDir()", false)), "only logs remain")
	g.Expect("docs/a.md").To(BeAnExistingFile())
}
