package gitops

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/test/support/pages"
)

// keptByFlux is the flag with which Flux does not remove what kubectl writes.
const keptByFlux = "--field-manager=flux-client-side-apply"

// block returns the only block below a heading of the page that contains a text.
func block(t *testing.T, heading, text string) string {
	t.Helper()
	return pages.Read(t, "../../docs/operate/gitops.md").Take(t, heading, text).Text
}

func TestFluxKeepsEachPauseAndHoldOfThePages(t *testing.T) {
	g := NewWithT(t)
	stops := regexp.MustCompile("kubectl [^`\n]*(/paused=|/hold-rollout=|\"(paused|hold)\": ?true)[^`\n]*")
	docs := os.DirFS("../../docs")
	var commands []string
	g.Expect(fs.WalkDir(docs, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err == nil && entry.Name() == "node_modules":
			return fs.SkipDir
		case err != nil || !strings.HasSuffix(path, ".md"):
			return err
		}
		page, err := fs.ReadFile(docs, path)
		commands = append(commands, stops.FindAllString(string(page), -1)...)
		return err
	})).To(Succeed())
	g.Expect(commands).To(HaveEach(ContainSubstring(keptByFlux)))
}
