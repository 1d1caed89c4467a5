package main

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/qualify"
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
		for o, succeeds := range map[options]bool{{}: test.runs, {verify: true}: test.verifies, {list: true}: true} {
			if err := o.conclude(&qualify.Result{Records: []*qualify.Record{&test.record}}, io.Discard); (err == nil) != succeeds {
				t.Errorf("%s with %+v: got the error %v", name, o, err)
			}
		}
	}
}

func TestAVoidResultIsKept(t *testing.T) {
	g := NewWithT(t)
	binary, err := os.Executable()
	g.Expect(err).NotTo(HaveOccurred())
	t.Setenv("BINARY", binary)
	t.Chdir(t.TempDir())
	g.Expect(os.MkdirAll(workDir, 0o755)).To(Succeed())
	o, out := options{search: "1-1"}, &strings.Builder{}
	earlier := &qualify.Result{Records: []*qualify.Record{{Name: "soak/1", Attempts: []qualify.Attempt{{Passed: true}}}}}
	g.Expect(earlier.Write(o.resultFile())).To(Succeed())

	const buildAnother = `git init -q; ln -s "$BINARY" bin/drover; ln -s "$BINARY" bin/kubectl-drover`
	g.Expect(o.load(t.Context(), buildAnother, nil, out)).To(HaveField("Records", BeEmpty()))
	g.Expect(qualify.Read(regexp.MustCompile(workDir + `/void\S+`).FindString(out.String()))).To(Equal(earlier))
}
