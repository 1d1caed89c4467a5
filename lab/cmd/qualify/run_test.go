package main

import (
	"errors"
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/qualify"
	"github.com/drover-project/drover/lab/internal/qualify/catalog"
)

func TestWhenTheCommandFails(t *testing.T) {
	for name, test := range map[string]struct {
		record         qualify.Record
		runs, verifies bool
	}{
		"passed":  {qualify.Record{Attempts: []qualify.Attempt{{Passed: true}}}, true, true},
		"flaky":   {qualify.Record{Attempts: []qualify.Attempt{{Cause: "A race."}, {Passed: true}}}, true, true},
		"again":   {qualify.Record{Attempts: []qualify.Attempt{{Cause: "A race."}, {}, {Passed: true}}}, true, false},
		"unclear": {qualify.Record{Attempts: []qualify.Attempt{{}, {Passed: true}}}, true, false},
		"failed":  {qualify.Record{Attempts: []qualify.Attempt{{}}}, false, false},
		"pending": {qualify.Record{}, false, false},
		"lacking": {qualify.Record{Lacks: []string{"root"}}, true, false},
		"in part": {qualify.Record{Skipped: []string{"TestA"}}, true, false},
	} {
		for o, succeeds := range map[options]bool{{}: test.runs, {verify: true}: test.verifies, {list: true}: true, {named: true}: test.runs && test.record.Outcome() != qualify.NotRun} {
			if err := o.conclude(&qualify.Result{Records: []*qualify.Record{&test.record}}, io.Discard); (err == nil) != succeeds {
				t.Errorf("%s with %+v: got the error %v", name, o, err)
			}
		}
	}
}

func TestAVoidResultIsKept(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	g.Expect(os.MkdirAll(workDir, 0o755)).To(Succeed())
	o, out := options{search: "1-1"}, &strings.Builder{}
	earlier := &qualify.Result{Records: []*qualify.Record{{Name: "soak/1", Attempts: []qualify.Attempt{{Passed: true}}}}}
	g.Expect(earlier.Write(o.resultFile())).To(Succeed())

	g.Expect(qualify.Shell(t.Context(), "git init -q", nil, t.Output())).To(Succeed())
	manager := qualify.Input{Name: "manager", Product: true}
	checks := []qualify.Check{{Name: "soak/1", Inputs: []qualify.Input{manager}}}
	g.Expect(o.load(t.Context(), qualify.Digests{"manager": {All: "2", Product: "2"}}, checks, out)).
		To(HaveField("Records", HaveExactElements(HaveField("Attempts", BeEmpty()))))
	g.Expect(out.String()).To(ContainSubstring("one of these inputs: manager."))
	g.Expect(qualify.Read(regexp.MustCompile(workDir + `/void\S+`).FindString(out.String()))).To(Equal(earlier))
}

func TestAnEditDuringARun(t *testing.T) {
	g := NewWithT(t)
	binary, err := os.Executable()
	g.Expect(err).NotTo(HaveOccurred())
	t.Chdir(t.TempDir())
	edit := func(command string) {
		g.Expect(qualify.Shell(t.Context(), command, []string{"BINARY=" + binary}, t.Output())).To(Succeed())
	}
	edit(`git init -q; mkdir bin; echo /bin >.gitignore; ln -s "$BINARY" bin/drover; touch bin/kubectl-drover code test`)
	c := qualify.Check{Inputs: []qualify.Input{{Name: "code", Product: true, Files: []string{"code"}}, {Name: "test", Files: []string{"test"}}}}
	var b beginning
	var errs [3]error
	b.product, errs[0] = qualify.Identify(t.Context())
	b.files, errs[1] = qualify.Measure(t.Context(), catalog.Checkout())
	b.inputs, errs[2] = qualify.Measure(t.Context(), c)
	g.Expect(errors.Join(errs[:]...)).To(Succeed())

	edit("touch other")
	g.Expect(b.unchanged(t.Context(), c)).To(BeTrue())
	edit("echo >test")
	g.Expect(b.unchanged(t.Context(), c)).To(BeFalse())
	for _, command := range []string{"echo >code", ": >code; echo >bin/kubectl-drover"} {
		edit(command)
		g.Expect(b.unchanged(t.Context(), c)).Error().To(MatchError(errChanged), command)
	}
}
