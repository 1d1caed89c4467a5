package qualify

import (
	"os"
	"testing"

	. "github.com/onsi/gomega"
)

func TestWhatChangesTheProduct(t *testing.T) {
	self, err := os.Executable()
	g := inEmptyDir(t)
	g.Expect(err).NotTo(HaveOccurred())
	after := func(command string) Product {
		g.Expect(Shell(t.Context(), command, []string{"SELF=" + self}, t.Output())).To(Succeed())
		p, err := Identify(t.Context())
		g.Expect(err).NotTo(HaveOccurred())
		return p
	}
	before := after(`git init -q; mkdir bin config docs lab templates; cp "$SELF" bin/drover; touch bin/kubectl-drover config/a.yaml; git add config`)
	for _, step := range [][2]string{
		{"touch README.md config/README.md docs/tested.json lab/a.go", ""},
		{"echo >>bin/drover", "the manager"},
		{"echo >>bin/kubectl-drover", "the plugin"},
		{"echo >>config/a.yaml", "the manifests"},
		{"touch templates/new.yaml", "the manifests"},
		{"git add templates", ""},
		{"mv config/a.yaml config/b.yaml", "the manifests"},
	} {
		now := after(step[0])
		for part, differs := range map[string]bool{
			"the manager": now.Manager != before.Manager, "the plugin": now.Plugin != before.Plugin, "the manifests": now.Manifests != before.Manifests,
		} {
			g.Expect(differs).To(Equal(part == step[1]), "%s changes %s", step[0], part)
		}
		before = now
	}
}
