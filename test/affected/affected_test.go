package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"
)

// repository is a small project with the modules of Drover.
var repository = map[string]string{
	"go.mod":                "module example.com/p\n\ngo 1.26\n",
	"api/go.mod":            "module example.com/p/api\n\ngo 1.26\n",
	"api/types/types.go":    "package types",
	"tools/go.mod":          "module example.com/p/tools\n\ngo 1.26\n",
	"tools/registry/go.mod": "module example.com/p/tools/registry\n\ngo 1.26\n",
	"lab/go.mod":            "module example.com/p/lab\n\ngo 1.26\n\nrequire example.com/p v0.0.0\n\nreplace example.com/p => ../\n",
	"lab/infra/a_test.go":   `package infra; import _ "example.com/p/internal/model"`,

	"internal/model/model.go":      "package model",
	"internal/model/model_test.go": "package model",
	"internal/plan/plan.go":        "package plan\nimport (_ \"embed\"; _ \"example.com/p/internal/model\")\n//go:embed sh/task.sh\nvar task string",
	"internal/plan/sh/task.sh":     "true",
	"internal/plan/plan_test.go":   `package plan_test; const page, anyPage, prefix = "../../docs/plan.md", "/*.md", "docs/"`,
	"internal/other/other_test.go": `package other; import _ "example.com/p/test/support/server"`,
	"internal/stale/a_test.go":     `package stale; import _ "example.com/p/internal/gone"`,
	"cmd/drover/main.go":           `package main; import _ "example.com/p/internal/plan"`,

	"test/support/server/server.go": `package server; import "path/filepath"; var crds = filepath.Join(root, "config", "crd")`,
	"test/scale/scale_test.go":      `package scale; const program = "../../cmd/drover"`,
	"test/gitops/pages_test.go":     `package gitops; const manual = "../../docs"`,
	"test/manual/manual_test.go":    "package manual",
	"test/ui/ui_test.go":            "//go:build ui\n\npackage ui\n\nconst pattern = \"templates/*.yaml\"",
}

func TestWhatDependsOnAFile(t *testing.T) {
	g := NewWithT(t)
	t.Chdir(t.TempDir())
	t.Setenv("GOWORK", "off")
	for name, content := range repository {
		g.Expect(os.MkdirAll(filepath.Dir(name), 0o755)).To(Succeed())
		content = strings.ReplaceAll(content, "example.com/p", strings.TrimSuffix(repositoryPath, "/"))
		g.Expect(os.WriteFile(name, []byte(content), 0o644)).To(Succeed())
	}
	for file, want := range map[string]struct{ lint, test string }{
		"internal/model/model.go":         {"cmd/drover internal/model internal/plan lab/infra", "internal/model internal/plan lab/infra test/manual test/scale"},
		"internal/model/deleted.go":       {"cmd/drover internal/model internal/plan lab/infra", "internal/model internal/plan lab/infra test/manual test/scale"},
		"internal/gone/gone.go":           {"internal/stale", "internal/stale test/manual"},
		"internal/model/model_test.go":    {"internal/model", "internal/model test/manual"},
		"internal/model/testdata/a b.txt": {"", "internal/model test/manual"},
		"internal/plan/sh/task.sh":        {"cmd/drover internal/plan", "internal/plan test/manual test/scale"},
		"test/support/server/server.go":   {"internal/other test/support/server", "internal/other test/manual"},
		"config/crd/bases/kind.yaml":      {"", "internal/other test/manual"},
		"docs/plan.md":                    {"", "internal/plan test/gitops test/manual"},
		"CHANGELOG.md":                    {"", "test/manual"},
		"docs/operate/other.md":           {"", "test/gitops test/manual"},
		"templates/metal3.yaml":           {"", "test/manual test/ui"},
		"lab/go.sum":                      {"lab/infra", "lab/infra test/manual"},
		"":                                {"", ""},
	} {
		var out strings.Builder
		g.Expect(run(t.Context(), false, strings.NewReader(file+"\n"), &out)).To(Succeed())
		got := map[string][]string{}
		for line := range strings.Lines(out.String()) {
			step, directory, _ := strings.Cut(strings.TrimSpace(line), " ")
			got[step] = append(got[step], directory)
		}
		g.Expect(strings.Join(got["lint"], " ")).To(Equal(want.lint), "linted after a change of %s", file)
		g.Expect(strings.Join(got["test"], " ")).To(Equal(want.test), "tested after a change of %s", file)
	}
}

// With a missing tag, `make lint` would not find a package that has only files with that tag.
func TestTagsAreThoseOfTheLinter(t *testing.T) {
	g := NewWithT(t)
	text, err := os.ReadFile("../../.golangci.yaml")
	g.Expect(err).NotTo(HaveOccurred())
	var config struct {
		Run struct {
			Tags []string `json:"build-tags"`
		}
	}
	g.Expect(yaml.Unmarshal(text, &config)).To(Succeed())
	g.Expect(strings.Split(buildTags, ",")).To(ConsistOf(config.Run.Tags))
}
