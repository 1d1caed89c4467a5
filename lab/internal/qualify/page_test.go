package qualify

import (
	"flag"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/pages"
)

var _ = flag.Bool("rewrite", false, "write docs/tested.md, and its sentence in the README")

func TestReference(t *testing.T) {
	t.Chdir("../../..")
	g := NewWithT(t)
	r, err := Read(ResultFile)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(r.Records).NotTo(BeEmpty())
	for file, generate := range map[string]func() ([]byte, error){pageFile: r.page, readmeFile: r.readme} {
		text, err := generate()
		g.Expect(err).NotTo(HaveOccurred())
		pages.Generated(t, file, string(text))
	}
	for _, record := range r.Records {
		g.Expect(pageTemplate).To(ContainSubstring(`{{counts %q}}`, groupOf(record.Name)), "each group has a row")
	}
}

func TestThePageSaysWhatHasNotPassed(t *testing.T) {
	g := NewWithT(t)
	pass, failure := Attempt{Passed: true, Date: "2027-01-02", With: []string{"rke2: from source"}}, Attempt{Date: "2027-01-01"}
	r := &Result{Commit: "abc", Records: []*Record{{Name: "soak/1", Attempts: []Attempt{pass}}, {Name: "fuzz/A", Attempts: []Attempt{pass}}}}
	g.Expect(r.sentence("checks")).To(Equal("The product of commit abc has passed all 2 checks."))
	g.Expect(r.page()).NotTo(ContainSubstring("###"))

	r.Records = append(r.Records,
		&Record{Name: "soak/2", Attempts: []Attempt{{Date: failure.Date, Cause: "A <race>."}, pass}}, &Record{Name: "soak/3", Attempts: []Attempt{failure}},
		&Record{Name: "soak/4", Lacks: []string{"root"}}, &Record{Name: "soak/5"}, &Record{Name: "soak/6"})
	for _, part := range []string{
		"in 7 checks: 2 passed, 1 flaky, 1 failed, 3 not run.", "judge | 1 | 1 | 1 | 3 |",
		"### Failed\n\n- `soak/3`: The cause is not known.\n", "- `soak/2`: A &lt;race>.\n",
		"### Not run\n\n- `soak/4`: Needs root.\n- `soak/5`, `soak/6`: No run has come this far with the present product.\n",
		"of 2027-01-01 to 2027-01-02", "\n\n- rke2: from source\n\n",
	} {
		g.Expect(r.page()).To(ContainSubstring(part))
	}
}

func TestThePageSaysWhatAResultBelongsTo(t *testing.T) {
	g := NewWithT(t)
	stale := Attempt{Passed: true, Date: "2026-12-01", Digest: "before", Commit: "aaa"}
	r := &Result{Commit: "ccc", Inputs: map[string]string{"manager": "123", "plugin": "456"}, Records: []*Record{
		{Name: "soak/1", Inputs: []string{"manager"}, Digest: "a", Attempts: []Attempt{stale, {Passed: true, Date: "2027-01-01", Digest: "a", Commit: "bbb"}}},
		{Name: "soak/2", Inputs: []string{"manager", "plugin"}, Digest: "b", Attempts: []Attempt{{Passed: true, Date: "2027-01-02", Digest: "b", Commit: "ccc"}}},
		{Name: "soak/3", Digest: "c", Attempts: []Attempt{stale}},
	}}
	for _, part := range []string{
		"2 passed, 0 flaky, 0 failed, 1 not run.", "- `soak/3`: An input has changed since the last pass.",
		"Not every check has run with these very files.", "ran on 2027-01-01 to 2027-01-02, at bbb, ccc.\n\n| input",
		"| manager | `123` | `soak/1`, `soak/2` |\n| plugin | `456` | `soak/2` |\n\n",
	} {
		g.Expect(r.page()).To(ContainSubstring(part))
	}
}
