package guide

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/test/support/pages"
)

func open(t *testing.T, say func(string)) *terminal {
	t.Helper()
	bash := exec.Command("bash")
	bash.Dir = t.TempDir()
	terminal, err := openTerminal(bash, "true", say)
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	t.Cleanup(terminal.close)
	return terminal
}

func TestALaterBlockGoesToTheShellThatABlockStarts(t *testing.T) {
	g := NewWithT(t)
	terminal := open(t, func(string) {})
	g.Expect(terminal.run(t.Context(), "WHERE=inside bash\n")).To(BeEmpty())
	g.Expect(terminal.run(t.Context(), "cat <<X\n$WHERE\nX\nexit\n")).To(Equal("inside\n"))
	g.Expect(terminal.run(t.Context(), "printf \"[$WHERE]\" >&2\n")).To(Equal("[]"))
}

func TestAFailedCommandFailsItsBlock(t *testing.T) {
	for block, want := range map[string]string{
		"false\ntrue\n":          "exit code 1",
		"false | cat\n":          "exit code 1",
		"(exit 3)\n(exit 4)\n":   "exit code 4",
		"no-such-command-here\n": "exit code 127",
		"exit\nexit\n":           "the shell ended", //nolint:dupword // two commands
	} {
		g := NewWithT(t)
		terminal := open(t, func(string) {})
		g.Expect(terminal.run(t.Context(), "bash\n")).To(BeEmpty())
		_, err := terminal.run(t.Context(), block, InProgress)
		g.Expect(err).To(MatchError(ContainSubstring(want)), block)
	}
}

func TestAnInterruptEndsABlock(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	_, err := open(t, func(string) { cancel() }).run(ctx, "echo begun; sleep 3600\n")
	NewWithT(t).Expect(err).To(MatchError(context.Canceled))
}

func TestEveryBlockIsCommandsOrTheirOutput(t *testing.T) {
	g := NewWithT(t)
	steps, err := readSteps("../../../../../docs/quickstart.md")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(steps[0].Text).To(Equal("make build\n"))
	for _, page := range []string{"'''bash\ntrue\n'''\n", "'''text\n'''\n", "'''sh\n'''\n'''text\na\n'''\n'''text\nb\n'''\n"} {
		file := filepath.Join(t.TempDir(), "page.md")
		g.Expect(os.WriteFile(file, []byte(strings.ReplaceAll(page, "'", "`")), 0o600)).To(Succeed())
		_, err := readSteps(file)
		g.Expect(err).To(MatchError(ContainSubstring("neither commands")), page)
	}
}

func TestNoBlockCanBeLeftOut(t *testing.T) {
	g := NewWithT(t)
	r := &Reader{steps: []Step{{Block: pages.Block{Location: "page.md:3", Text: "added\n"}}}}
	g.Expect(harness.Attempt(func() { r.Next("expected") })).To(MatchError(ContainSubstring("page.md:3")))
	g.Expect(r.Next("added").Location).To(Equal("page.md:3"))
	g.Expect(harness.Attempt(func() { r.Next("expected") })).To(MatchError(ContainSubstring("the page ends")))
}

func TestASampleMayDifferOnlyInWhatChanges(t *testing.T) {
	s := Step{
		sample: "demo-aaaaa  Ready  21s  r1\n…\n1. create …\ndemo-aaaaa  Ready  21s  r2\n",
		Output: "demo-b2c4d Ready 3m9s r1\n2. create a Machine\n",
	}
	NewWithT(t).Expect(s.unprinted()).To(Equal([]string{"demo-aaaaa  Ready  21s  r2"}))
}
