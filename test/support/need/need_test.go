package need

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// recorder notes how a test would have ended.
type recorder struct {
	testing.TB
	failure string
	ended   bool
}

func (r *recorder) Errorf(format string, args ...any) { r.failure = fmt.Sprintf(format, args...) }
func (r *recorder) SkipNow()                          { r.ended = true }

func TestMissingThingsAreNeverSilent(t *testing.T) {
	program := func(t testing.TB) { Program(t, "no-such-program", "a-package") }
	module := func(t testing.TB) { PythonModule(t, "no_such_module", "a-package") }
	capability := func(t testing.TB) { Capability(t, false, "root") }
	const (
		needsProgram = "needs no-such-program (apt-get install a-package)"
		needsModule  = "needs the Python module no_such_module (apt-get install a-package)"
		listed       = "need: TestMissingThingsAreNeverSilent "
	)
	for name, c := range map[string]struct {
		ask           func(testing.TB)
		make, ci      bool
		failure, line string
		continues     bool
	}{
		"program, go test":    {ask: program, failure: "this test " + needsProgram},
		"program, make":       {ask: program, make: true, line: listed + needsProgram + "\n"},
		"program, CI":         {ask: program, make: true, ci: true, failure: "this test " + needsProgram},
		"module, make":        {ask: module, make: true, line: listed + needsModule + "\n"},
		"module, CI":          {ask: module, make: true, ci: true, failure: "this test " + needsModule},
		"capability, go test": {ask: capability, failure: "this test needs root"},
		"capability, CI":      {ask: capability, make: true, ci: true, line: listed + "needs root\n"},
		"one of several": {
			ask: func(t testing.TB) { Find(t, "no-such-program", "a-package") }, make: true, line: listed + needsProgram + "\n", continues: true,
		},
		"nothing is missing": {ask: func(t testing.TB) { Program(t, "sh", "dash"); Capability(t, true, "root") }, make: true, ci: true, continues: true},
	} {
		t.Run(name, func(t *testing.T) {
			list := filepath.Join(t.TempDir(), "list")
			t.Setenv(listVariable, map[bool]string{true: list}[c.make])
			t.Setenv(strictVariable, map[bool]string{true: "1"}[c.ci])
			r := &recorder{TB: t}
			c.ask(r)
			line, _ := os.ReadFile(list)
			if r.failure != c.failure || string(line) != c.line || r.ended == c.continues {
				t.Errorf("failure %q, line %q, ended %v; want %q, %q, %v", r.failure, line, r.ended, c.failure, c.line, !c.continues)
			}
		})
	}
}

func TestAListThatCannotBeWrittenFailsTheTest(t *testing.T) {
	t.Setenv(listVariable, t.TempDir())
	r := &recorder{TB: t}
	Capability(r, false, "root")
	if !strings.HasPrefix(r.failure, "failed to list") {
		t.Errorf("failure: %q", r.failure)
	}
}

func TestFindEnvtest(t *testing.T) {
	t.Setenv("KUBEBUILDER_ASSETS", t.TempDir())
	if _, err := FindEnvtest(); err == nil || !strings.Contains(err.Error(), "make envtest") {
		t.Errorf("with an empty directory: %v", err)
	}
	t.Setenv("KUBEBUILDER_ASSETS", "")
	want, err := filepath.Abs("../../../bin/envtest")
	if err != nil {
		t.Fatal(err)
	}
	// Before `make envtest`, the error names the directory.
	if folder, err := FindEnvtest(); folder != want && !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("without the variable: %q, %v; want %s", folder, err, want)
	}
}

// Both tiers run this test.
func TestOnlyShortLeavesTestsOutAndListsThem(t *testing.T) {
	t.Run("lists itself for the next tier", func(t *testing.T) { Time(t) })
	for why, ask := range map[string]func(testing.TB){"slow": Time, "needs etcd or an API server": func(t testing.TB) { Envtest(t) }} {
		list := filepath.Join(t.TempDir(), "list")
		t.Setenv(leftOutVariable, list)
		t.Setenv("KUBEBUILDER_ASSETS", filepath.Dir(list))
		for _, program := range []string{"etcd", "kube-apiserver", "kubectl"} {
			if err := os.WriteFile(filepath.Join(filepath.Dir(list), program), nil, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		r := &recorder{TB: t}
		ask(r)
		line, _ := os.ReadFile(list)
		listed := strings.HasSuffix(string(line), "test/support/need\t"+t.Name()+"\t"+why+"\n")
		if r.ended != testing.Short() || listed != testing.Short() {
			t.Errorf("%s: ended %v, line %q", why, r.ended, line)
		}
	}
}
