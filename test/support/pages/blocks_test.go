package pages

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	. "github.com/onsi/gomega"
)

func TestBlocks(t *testing.T) {
	g := NewWithT(t)
	file := filepath.Join(t.TempDir(), "page.md")
	text := "## First\n1. Step\n\n   '''sh\n   # no heading\n   cat <<EOF\n     indented\n   EOF\n   '''\n'''yaml\na: b\n'''\n### Second\n'''sh\ncat\n'''\n"
	g.Expect(os.WriteFile(file, []byte(strings.ReplaceAll(text, "'", "`")), 0o600)).To(Succeed())
	page := Read(t, file)
	g.Expect(page.Take(t, "First", "cat").Text).To(Equal("# no heading\ncat <<EOF\n  indented\nEOF\n"))
	g.Expect(page.Left()).To(Equal([]Block{
		{Location: "page.md:10", Heading: "First", Language: "yaml", Text: "a: b\n"},
		{Location: "page.md:14", Heading: "Second", Language: "sh", Text: "cat\n"},
	}))
}
