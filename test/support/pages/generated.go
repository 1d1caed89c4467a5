package pages

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
)

// Generated compares a generated page with its text, or writes the page if the flag -rewrite is set. The test
// must be called TestReference, and its package must be in the recipe of `make generate`.
func Generated(t testing.TB, file, text string) {
	t.Helper()
	if rewrites() {
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(text, string(page)); diff != "" {
		t.Errorf("%s is stale; run make generate:\n%s", file, diff)
	}
}

// marked matches what a help text means as a link, as code, or as characters that Markdown would interpret.
var marked = regexp.MustCompile(strings.Join([]string{
	`docs/[\w/-]+\.md(#[\w-]+)?`,
	`"[^"]+"`,
	`\B--?[a-zA-Z][\w-]*(=\w+| (json|wide)\b)?`,
	`\b(spec|status|machineTemplate)(\.\w+)+`,
	`\b\w+_[\w-]+`,
	`[*<|]`,
}, "|"))

// Markdown returns a sentence of a help text for a page in docs/reference.
func Markdown(text string) string {
	return marked.ReplaceAllStringFunc(strings.Join(strings.Fields(text), " "), func(found string) string {
		switch page, isPage := strings.CutPrefix(found, "docs/"); {
		case isPage:
			file, _, _ := strings.Cut(page, "#")
			return fmt.Sprintf("[%s](../%s)", file, page)
		case len(found) == 1:
			return `\` + found
		default:
			return "`" + strings.Trim(found, `"`) + "`"
		}
	})
}

// FlagTable returns a table of the flags that are not hidden. Each flag needs a description.
func FlagTable(t testing.TB, flags *pflag.FlagSet) string {
	t.Helper()
	var b strings.Builder
	b.WriteString("| flag | default | meaning |\n|---|---|---|\n")
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, usage := pflag.UnquoteUsage(f)
		if usage == "" {
			t.Errorf("--%s has no description", f.Name)
		}
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s |\n", name, defaultOf(f), Markdown(usage))
	})
	return b.String()
}

// defaultOf returns the default of a flag as code, and nothing for a zero value, as the help does.
func defaultOf(f *pflag.Flag) string {
	value := strings.Trim(f.DefValue, "[]")
	if slices.Contains([]string{"", "false", "0", "0s"}, value) {
		return ""
	}
	if f.Value.Type() == "stringToInt" { // a map, in a random order
		value = strings.Join(slices.Sorted(strings.SplitSeq(value, ",")), ",")
	}
	return "`" + value + "`"
}
