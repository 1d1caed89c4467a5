package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	. "github.com/onsi/gomega"
)

// The owner of an action can move its tags, and the release workflow may publish and sign.
func TestActionsArePinnedByCommit(t *testing.T) {
	g := NewWithT(t)
	files, err := filepath.Glob("../../.github/workflows/*")
	g.Expect(err).NotTo(HaveOccurred())
	var actions []string
	for _, file := range files {
		workflow, err := os.ReadFile(file)
		g.Expect(err).NotTo(HaveOccurred())
		actions = append(actions, regexp.MustCompile(`uses: .*`).FindAllString(string(workflow), -1)...)
	}
	g.Expect(actions).To(HaveEach(MatchRegexp(`@[0-9a-f]{40} # v\d+\.\d+\.\d+$`)))
}
