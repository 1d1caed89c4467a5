package main

// The help of the commands is also the source of docs/reference/commands.md. A help consists of blocks with an empty
// line between them: a paragraph, lines of code with four spaces before each, or a list of terms. A short first line
// that ends with a colon is the title of a section.

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/screen"
)

// helpWidth is the maximum length of a line of a help.
const helpWidth = 100

// help joins the parts of a help.
func help(parts ...string) string { return strings.Join(parts, "\n\n") }

// termList returns a section with the terms on the left, and their meanings on the right.
func termList(title string, terms []explain.Term) string {
	width := 0
	for _, t := range terms {
		width = max(width, len(t.Name))
	}
	lines := []string{title + ":"}
	for _, t := range terms {
		lines = append(lines, hanging(fmt.Sprintf("  %-*s  ", width, t.Name), t.Meaning))
	}
	return strings.Join(lines, "\n")
}

// exitCodes returns the section about the exit codes of a command.
func exitCodes(meanings map[int]string) string {
	var terms []explain.Term
	for _, code := range slices.Sorted(maps.Keys(meanings)) {
		terms = append(terms, explain.Term{Name: strconv.Itoa(code), Meaning: meanings[code]})
	}
	return termList("Exit codes", terms)
}

// hanging returns a text after a prefix. Further lines begin below the first word.
func hanging(prefix, text string) string {
	return strings.Join(screen.Wrap(prefix, text, helpWidth), "\n")
}

var (
	// titleLine matches the title of a section.
	titleLine = regexp.MustCompile(`(?m)^([A-Z][\w ]{1,30}):\n`)
	// entryStart matches the beginning of a term, or of an item of a list.
	entryStart = regexp.MustCompile(`^(  \S+( \S+)*  +|- |\d\. )`)
	pagePath   = regexp.MustCompile(`(^|[\s(])docs/`)
)

// linked returns a text with links in the place of the paths of pages.
func linked(text string) string { return pagePath.ReplaceAllString(text, "${1}"+model.Manual) }

// displayed returns a help with links, in lines of a width.
func displayed(long string, width int) string {
	var out []string
	for block := range strings.SplitSeq(linked(long), "\n\n") {
		title := titleLine.FindString(block)
		if !strings.HasPrefix(block, title) {
			title = ""
		}
		var entries, lines []string
		for line := range strings.SplitSeq(strings.TrimPrefix(block, title), "\n") {
			if len(entries) == 0 || entryStart.MatchString(line) {
				entries = append(entries, line)
			} else {
				entries[len(entries)-1] += "\n" + line
			}
		}
		for _, entry := range entries {
			prefix := entryStart.FindString(entry)
			if isCode := strings.HasPrefix(entry, "    "); isCode {
				lines = append(lines, entry)
			} else {
				lines = append(lines, screen.Wrap(prefix, strings.TrimPrefix(entry, prefix), width)...)
			}
		}
		out = append(out, title+strings.Join(lines, "\n"))
	}
	return strings.Join(out, "\n\n")
}

// widthOf returns the width of the help of a command.
func widthOf(c *cobra.Command) int {
	columns, _ := terminalSize(c.OutOrStdout())
	return min(cmp.Or(columns, helpWidth), helpWidth)
}

// kubectlFlags returns the flags that choose the management cluster, which most commands have.
func kubectlFlags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("kubectl", pflag.ContinueOnError)
	new(access).add(flags)
	return flags
}

// ownFlags returns the flags of a command without those of kubectl, and reports whether the command has those too.
func ownFlags(c *cobra.Command) (own *pflag.FlagSet, hasKubectlFlags bool) {
	own, common := pflag.NewFlagSet(c.Name(), pflag.ContinueOnError), kubectlFlags()
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		if common.Lookup(f.Name) == nil {
			own.AddFlag(f)
		} else {
			hasKubectlFlags = true
		}
	})
	return own, hasKubectlFlags
}

// plainSwitch hides from pflag that a value is a switch, which would get "[=true|false]" after its name.
type plainSwitch struct{ pflag.Value }

// usages returns the lines of a help that describe flags.
func usages(flags *pflag.FlagSet, width int) string {
	shown := pflag.NewFlagSet("", pflag.ContinueOnError)
	flags.VisitAll(func(f *pflag.Flag) {
		plain := *f
		if f.Value.Type() == "bool" {
			plain.Value = plainSwitch{f.Value}
		}
		shown.AddFlag(&plain)
	})
	return shown.FlagUsagesWrapped(width)
}

// setUsage lists the many flags of kubectl only in the help of the root, where they hide no flag of a command.
func setUsage(root *cobra.Command) {
	cobra.AddTemplateFunc("flagUsages", func(c *cobra.Command) string {
		own, hasKubectlFlags := ownFlags(c)
		text := linked(usages(own, widthOf(c)))
		switch {
		case !c.HasParent():
			return text + "\nFlags of kubectl, for each command that reads a cluster:\n" + usages(kubectlFlags(), widthOf(c))
		case hasKubectlFlags:
			return text + "\nThe flags of kubectl, such as -n and --context, apply too: kubectl drover --help"
		default:
			return text
		}
	})
	cobra.AddTemplateFunc("displayed", func(c *cobra.Command) string { return displayed(cmp.Or(c.Long, c.Short), widthOf(c)) })
	root.SetHelpTemplate("{{displayed .}}\n\n{{.UsageString}}")
	root.SetUsageTemplate(strings.Replace(root.UsageTemplate(), ".LocalFlags.FlagUsages", "flagUsages .", 1))
}
