//go:build release

package artifacts

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	. "github.com/onsi/gomega"
)

// git runs git in a tree, without the settings of the user.
func (r tree) git(t *testing.T, args ...string) string {
	t.Helper()
	return output(t, "env", append([]string{"GIT_CONFIG_GLOBAL=" + os.DevNull, "git", "-C", r.folder, "-c", "user.name=Test", "-c", "user.email="}, args...)...)
}

func (r tree) commit(t *testing.T) {
	t.Helper()
	r.git(t, "init", "--quiet")
	r.git(t, "add", ".")
	r.git(t, "commit", "--quiet", "--allow-empty", "--message=test")
}

// treeWithLinks returns a repository in which both programs print the link to a runbook.
func treeWithLinks(t *testing.T) tree {
	t.Helper()
	const module = "github.com/drover-project/drover"
	r := smallTree(t).with(cached, thisHost)
	write(t, filepath.Join(r.folder, "go.mod"), "module "+module+"\n\ngo 1.26\n")
	for _, file := range []string{"internal/model/runbook.go", "internal/buildinfo/tag/tag.go"} {
		write(t, filepath.Join(r.folder, file), read(t, clone(t).folder, file))
	}
	for _, program := range []string{"drover", "kubectl-drover"} {
		write(t, filepath.Join(r.folder, "cmd", program, "main.go"), "package main\n\nimport \""+module+"/internal/model\"\n\nfunc main() { print(model.RunbookIndex) }\n")
	}
	r.commit(t)
	return r
}

func TestLinksLeadToTheTagOnlyAtTheTag(t *testing.T) {
	g, r := NewWithT(t), treeWithLinks(t)
	link := regexp.MustCompile(`github\.com/drover-project/drover/blob/[^/]+`)
	leadTo := func(ref string) {
		t.Helper()
		r.make(t, "release")
		folder, unpacked := filepath.Join(r.dist, "release"), t.TempDir()
		output(t, "sh", "-ec", `cd "$1" && tar -xf "$2"/kubectl-drover_*.tar.gz && tar -xf "$2"/drover-*.tgz`, "sh", unpacked, folder)
		// Go takes the version from git, as `go install` takes it from its argument.
		output(t, "go", "-C", r.folder, "build", "-buildvcs=true", "-o", filepath.Join(unpacked, "by-go"), "./cmd/drover")
		for name, text := range map[string]string{
			"plugin":    output(t, filepath.Join(unpacked, "kubectl-drover")),
			"go build":  output(t, filepath.Join(unpacked, "by-go")),
			"alerts":    read(t, folder, "drover-monitoring.yaml"),
			"dashboard": read(t, folder, "drover-dashboard.json"),
			"chart":     read(t, unpacked, "drover", "manifests", "drover-monitoring.yaml"),
		} {
			g.Expect(link.FindAllString(text, -1)).To(HaveEach(HaveSuffix("/blob/"+ref)), name)
		}
	}
	leadTo("main")
	r.git(t, "tag", "--annotate", "--message=release", version)
	leadTo(version)
	r.commit(t)
	leadTo("main")
}
