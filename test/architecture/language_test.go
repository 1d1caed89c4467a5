package architecture

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/test/need"
)

// instead maps a pattern of words that readers should not have to learn to the term of
// Kubernetes, Cluster API or etcd, or to a plain sentence.
var instead = map[string]string{
	`wish(ed|es)?`: "desired",
	`orphan(ed|s)?|unclaimed|strange|abandoned`: "unmatched member",
	`unasked|unseen|(can't|could not) be asked`: "unreachable",
	`doomed`:                             "failed, or the host is being deleted",
	`hinderers?`:                         "blocker",
	`on (its|their) way out`:             "is being deleted",
	`(throw|throws|thrown) out`:          "remove (a member)",
	`lets? (it )?go`:                     "release (a hook), remove (a member)",
	`taken over|made elsewhere`:          "adopted",
	`tells? (whether|how)|says? whether`: "reports whether",
	`(some|no|any)body|whoever|whatever`: "the name of the actor",
}

// The names of earlier releases may be quoted where they are kept or listed. The sentences
// of these files are checked like all others.
var (
	keepsPreviousNames = regexp.MustCompile(`/deprecated\.go:|/(compatibility|decision-trace|previous-rule-names)\.md$`)
	quotedName         = regexp.MustCompile("`[^` ]+`|\"[^\" ]+\"")
)

// TestVocabulary checks the CRDs, the pages, and the comments and string literals of the
// Go code. The literals include the texts of rules, conditions, events and metrics.
func TestVocabulary(t *testing.T) {
	need.Time(t)
	patterns := map[*regexp.Regexp]string{}
	for words, term := range instead {
		patterns[regexp.MustCompile(`(?i)(\b|_)(`+words+`)(\b|_)`)] = term
	}
	check := func(position, text string) {
		if keepsPreviousNames.MatchString(position) {
			text = quotedName.ReplaceAllString(text, "")
		}
		for pattern, term := range patterns {
			if found := pattern.FindString(text); found != "" {
				t.Errorf("%s: write %q instead of %q", position, term, strings.Trim(found, "_"))
			}
		}
	}
	for _, folder := range []string{"api", "cmd", "internal", "config", "docs", "lab", "test", "tools"} {
		err := filepath.WalkDir(filepath.Join("..", "..", folder), func(path string, entry fs.DirEntry, err error) error {
			switch {
			case err != nil:
				return err
			case entry.IsDir() && slices.Contains([]string{"adr", "architecture", "node_modules", "testdata"}, entry.Name()):
				return fs.SkipDir
			case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
				return texts(path, check)
			case strings.HasSuffix(path, ".md"), strings.HasSuffix(path, ".yaml"):
				return lines(path, check)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func lines(path string, check func(position, text string)) error {
	content, err := os.ReadFile(path)
	for line := range strings.Lines(string(content)) {
		check(path, line)
	}
	return err
}

func texts(path string, check func(position, text string)) error {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, nil, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return err
	}
	for _, comment := range file.Comments {
		check(files.Position(comment.Pos()).String(), comment.Text())
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if literal, ok := n.(*ast.BasicLit); ok && literal.Kind == token.STRING {
			check(files.Position(literal.Pos()).String(), literal.Value)
		}
		return true
	})
	return nil
}
