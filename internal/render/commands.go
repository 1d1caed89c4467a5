package render

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// commands adds the user's shell. Both lists are the lines of one script, as with CAPRKE2, and Drover's steps are one
// command between the lists. The blank line after a list ends a backslash at the end of the list.
func commands(b *strings.Builder, in *Input) {
	pre := newCommandList(in, "preRKE2Commands", in.Config.PreRKE2Commands)
	post := newCommandList(in, "postRKE2Commands", in.Config.PostRKE2Commands)
	complete := checkSyntax(in, pre, post)
	part(b, "shell", nil)
	for _, list := range []*commandList{pre, post} {
		if in.Config.StopOnCommandFailure {
			b.WriteString("\\set -e\n")
		}
		list.write(b)
		if list == pre {
			b.WriteString(prefix + "rke2 \"$?\"\n")
		}
	}
	// A here-document may end with the script, and would contain the line.
	if complete {
		b.WriteString(prefix + "next \"$?\" 'done'\n")
	}
}

// commandList is preRKE2Commands or postRKE2Commands.
type commandList struct {
	field string
	// text has the entries as lines, and starts has the offset of each entry.
	text   string
	starts []int
	// opaque is true if the text is too large for the parser, or if only cloud-init knows the final text.
	opaque bool
}

// newCommandList joins the entries, without byte order marks and with the line ends of Unix. Carriage returns stay if
// all of them are in quotes or here-documents, because such a script works. With Ignition, CAPRKE2 never keeps CRLF.
func newCommandList(in *Input, field string, entries []string) *commandList {
	lines := make([]string, 0, len(entries))
	for _, entry := range entries {
		lines = append(lines, strings.TrimPrefix(entry, "\ufeff")+"\n")
	}
	for _, end := range []string{"\r\n", "\r"} {
		alwaysConverts := end == "\r\n" && in.Config.AgentConfig.Format == bootstrapv1.Ignition
		if alwaysConverts || hasBareReturn(strings.Join(lines, "")) {
			for i := range lines {
				lines[i] = strings.ReplaceAll(lines[i], end, "\n")
			}
		}
	}
	list := &commandList{field: field, text: strings.Join(lines, "")}
	offset := 0
	for _, line := range lines {
		list.starts = append(list.starts, offset)
		offset += len(line)
	}
	list.opaque = !fitsParser(list.text) || in.instanceData.hasStatement(list.text)
	return list
}

// entry returns the index of the entry at an offset of the text.
func (l *commandList) entry(offset int) int {
	next, _ := slices.BinarySearch(l.starts, offset+1)
	return next - 1
}

// note is a line of Drover before an entry. The line reports a failure of the command before, and names the next step.
type note struct {
	offset         int
	function, step string
}

// write adds the text with its notes. "&&" keeps "set -e" and ERR traps from seeing the restored $? a second time.
func (l *commandList) write(b *strings.Builder) {
	if l.text == "" {
		return
	}
	// Only a script that reads $_ gets the value back, because "set -x" would print the value.
	end := " && :"
	if readsLastArgument.MatchString(l.text) {
		end = ` "${_-}" && : "${_-}"`
	}
	last := 0
	for _, n := range l.notes() {
		fmt.Fprintf(b, "%s%s '%s' \"$?\"%s\n", l.text[last:n.offset], n.function, n.step, end)
		last = n.offset
	}
	b.WriteString(l.text[last:] + "\n")
}

var (
	readsLastArgument = regexp.MustCompile(`\$\{?_\b`)
	readsStatus       = regexp.MustCompile(`\$\{?\?`)
	// seesNotes matches code that runs later and would notice a note: traps for each command or function, and readers of
	// PIPESTATUS, which no command can restore.
	seesNotes = regexp.MustCompile(`\btrap\s(?s:.*)\b(?:DEBUG|RETURN)\b|(?:\(\s*\)|\b(?:function|alias|trap)\s)(?s:.*)PIPESTATUS`)
)

// notes returns a note for the start, and one for each entry in which a statement of the top level begins a line.
func (l *commandList) notes() []note {
	notes, current := []note{{0, prefix + "at", l.field + "[0]"}}, 0
	// rest names all remaining entries as the last step.
	rest := func() []note {
		if current < len(l.starts)-1 {
			notes[len(notes)-1].step = fmt.Sprintf("%s[%d-%d]", l.field, current, len(l.starts)-1)
		}
		return notes
	}
	if l.opaque {
		return rest()
	}
	file, err := parseShell(l.text)
	if err != nil {
		return rest()
	}
	for i, statement := range file.Stmts {
		start := int(statement.Pos().Offset())
		before := strings.TrimRight(l.text[:start], " \t")
		source := l.text[start:]
		if i+1 < len(file.Stmts) {
			source = l.text[start:file.Stmts[i+1].Pos().Offset()]
		}
		beginsLine := strings.HasSuffix(before, "\n") && !strings.HasSuffix(before, "\\\n")
		if entry := l.entry(start); entry > current && beginsLine && !readsPipeStatus(statement, source) {
			function := prefix + "at"
			if readsStatus.MatchString(l.text[start:firstCommandEnd(statement)]) {
				function = prefix + "on"
			}
			notes = append(notes, note{len(before), function, fmt.Sprintf("%s[%d]", l.field, entry)})
			current = entry
		}
		if seesNotes.MatchString(source) {
			return rest()
		}
	}
	return notes
}

// readsPipeStatus reports whether a statement may read PIPESTATUS of the statement before.
func readsPipeStatus(statement *syntax.Stmt, source string) bool {
	_, defines := statement.Cmd.(*syntax.FuncDecl)
	return !defines && strings.Contains(source, "PIPESTATUS")
}

// hereDocument matches the redirection at which parseShell reports a here-document without an end.
var hereDocument = regexp.MustCompile(`^(\d+|\{\w+\})?<<`)

// checkSyntax warns about commands that no shell can parse, and reports whether more lines can follow the commands.
// The parser also refuses some valid scripts. A statement may begin in one list and end in the other. The parser's
// message may contain a secret.
func checkSyntax(in *Input, pre, post *commandList) bool {
	if pre.opaque || post.opaque {
		return true
	}
	const steps = "\n:\n"
	script := pre.text + steps + post.text
	_, err := parseShell(script)
	if err == nil {
		return true
	}
	list, offset := pre, errorOffset(err)
	isInPost := offset >= len(pre.text)+len(steps) && post.text != ""
	if isInPost || pre.text == "" {
		list = post
		offset -= len(pre.text) + len(steps)
	}
	offset = max(0, min(offset, len(list.text)-1))
	entry := list.entry(offset)
	in.warn(fmt.Sprintf("%s[%d]", list.field, entry),
		"line %d seems to be invalid for sh and bash, and a syntax error ends the bootstrap: check the entries as one script with \"bash -n\"",
		1+strings.Count(list.text[list.starts[entry]:offset], "\n"))
	return !hereDocument.MatchString(script[min(errorOffset(err), len(script)):])
}
