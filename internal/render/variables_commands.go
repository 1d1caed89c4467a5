package render

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// commandToken matches a raw block, the start of the shell's ${#name}, a comment, or a tag within one entry.
	commandToken  = regexp.MustCompile(rawPattern + `|` + commentPattern + `|` + strings.ReplaceAll(templateTag.String(), "[^", `[^\x00`))
	startsWithTag = regexp.MustCompile(`^[\s\x{feff}]*\{[%#]`)
	// blockStart matches a statement that opens a block. blockPart matches the others of a block, with a group for the end.
	blockStart = regexp.MustCompile(`^\{%[-+]?\s*(?:(?:if|for|macro|call|filter|with|block)\b|set\s+\w+\s*(?:\||[-+]?%\}))`)
	blockPart  = regexp.MustCompile(`^\{%[-+]?\s*(?:else\b|elif\b|(end))`)
)

// commandEntry is an entry of the commands, as Jinja2 sees the entry.
type commandEntry struct {
	field string
	// tags are outside of comments and raw blocks.
	tags []string
	// group is the first of the entries that have parts of the same blocks. Such entries are evaluated all or none.
	group int
	// leading is true if the entry begins with a tag, and broken if a block lacks its start or its end.
	leading, broken bool
	// evaluated is true if the statements are for cloud-init, and foreign if the entry is for another program.
	evaluated, foreign bool
	// doubtful is true if the user may have meant the opposite.
	doubtful bool
	takes    func(tag string) bool
}

// eachToken replaces the tokens of the joined entries. The function gets the entry in which the token begins.
func eachToken(text string, change func(entry int, token string) string) string {
	var out strings.Builder
	last, entry := 0, 0
	for _, at := range commandToken.FindAllStringIndex(text, -1) {
		entry += strings.Count(text[last:at[0]], "\x00")
		token := text[at[0]:at[1]]
		out.WriteString(text[last:at[0]] + change(entry, token))
		last = at[1]
		entry += strings.Count(token, "\x00")
	}
	return out.String() + text[last:]
}

// readEntries finds the tags and groups of the joined entries. The first pre entries are preRKE2Commands.
func readEntries(text string, pre int) []commandEntry {
	var entries []commandEntry
	for i, entry := range strings.Split(text, "\x00") {
		field := fmt.Sprintf("preRKE2Commands[%d]", i)
		if i >= pre {
			field = fmt.Sprintf("postRKE2Commands[%d]", i-pre)
		}
		entries = append(entries, commandEntry{field: field, group: i, leading: startsWithTag.MatchString(entry)})
	}
	var open []int
	eachToken(text, func(i int, token string) string {
		if token[0] == '$' || token[1] == '#' || isRaw(token) {
			return ""
		}
		entries[i].tags = append(entries[i].tags, token)
		switch part := blockPart.FindStringSubmatch(token); {
		case blockStart.MatchString(token):
			open = append(open, i)
		case part != nil && len(open) == 0:
			entries[i].broken = true
		case part != nil:
			a, b := entries[i].group, entries[open[len(open)-1]].group
			for j := max(a, b); j <= i; j++ {
				if entries[j].group == max(a, b) {
					entries[j].group = min(a, b)
				}
			}
			if part[1] != "" {
				open = open[:len(open)-1]
			}
		}
		return ""
	})
	for _, i := range open {
		entries[i].broken = true
	}
	return entries
}

// decide determines whether the statements of the first entry's group are for cloud-init, and notes their variables.
// They certainly are if an entry begins with a tag, or if a statement uses data of the instance. Otherwise they count as
// cloud-init's only if all blocks are complete and cloud-init knows all names.
func (d *instanceData) decide(entries []commandEntry) {
	var tags []string
	leading, broken := false, false
	for _, e := range entries {
		if e.group == entries[0].group {
			tags = append(tags, e.tags...)
			leading = leading || e.leading
			broken = broken || e.broken
		}
	}
	own := definedNames(tags)
	certain := leading || d.isTemplate(tags, own)
	if !certain {
		// A template for another program may be written line by line.
		for _, e := range entries {
			if len(own) > 0 && !e.leading && overlap(usedNames(e.tags...), own) {
				tags = append(tags, e.tags...)
			}
		}
	}
	unknown := d.hasUnknownNames(tags)
	isValidJinja := !unknown && !broken
	evaluated := certain || isValidJinja
	for i := range entries {
		if e := &entries[i]; e.group == entries[0].group {
			e.evaluated = evaluated
			e.foreign = !evaluated
		}
	}
	if evaluated {
		entries[0].doubtful = !certain || unknown || broken
		maps.Copy(d.variables, own)
	}
}

// classify decides about all entries, and reports whether cloud-init gets anything to evaluate.
func (d *instanceData) classify(entries []commandEntry) bool {
	template, used := false, false
	for i := range entries {
		if entries[i].group == i && slices.ContainsFunc(entries[i].tags, isStatement) {
			d.decide(entries[i:])
		}
		template = template || entries[i].leading || entries[i].evaluated
	}
	for i := range entries {
		e := &entries[i]
		if !e.foreign && !e.evaluated && !e.leading {
			e.foreign = d.hasUnknownNames(e.tags)
		}
		e.takes = d.expressionsOf(e.tags, template && !e.foreign)
		if e.evaluated {
			e.takes = func(tag string) bool { return usesInstance(tag) || !isOtherSyntax(tag) }
		}
		for _, tag := range e.tags {
			takes := e.takes(tag)
			used = used || takes
			if !e.doubtful && !takes && !isOtherSyntax(tag) {
				// The tag stays as it is, although cloud-init knows one of its names.
				e.doubtful = overlap(usedNames(tag), aliases) || d.usesVariable(tag, nil)
			}
		}
	}
	return template || used
}

// takeFromCommands processes the lists of commands as one text, and returns them.
func (d *instanceData) takeFromCommands(in *Input) ([]string, []string) {
	pre, post := in.Config.PreRKE2Commands, in.Config.PostRKE2Commands
	// No command can contain a NUL, so a NUL can stand for the end of an entry.
	text := strings.Join(slices.Concat(pre, post), "\x00")
	if strings.Count(text, "\x00") != len(pre)+len(post)-1 {
		return pre, post
	}
	// The variables apply only to the commands, because other texts come earlier, or may have the names by chance.
	scope := instanceData{variables: maps.Clone(d.variables)}
	entries := readEntries(text, len(pre))
	template := scope.classify(entries)
	text = eachToken(text, func(i int, token string) string {
		e := &entries[i]
		switch {
		case token[0] == '$':
			return token
		case token[1] == '#' && template && !e.foreign:
			return withoutComment(token)
		case token[1] == '#':
			e.doubtful = e.doubtful || !e.foreign
			return token
		case isRaw(token):
			return rawContent(token)
		default:
			return d.takeTags(token, e.evaluated, e.takes)
		}
	})
	for _, e := range entries {
		if e.doubtful {
			in.warn(e.field, "%s", "the braces may be for cloud-init or for another tool: put text for another tool between "+
				"{% raw %} and {% endraw %}, and use only data of the instance and your own variables elsewhere")
		}
	}
	lines := strings.Split(trimmedSpaces.ReplaceAllString(text, ""), "\x00")
	return lines[:len(pre)], lines[len(pre):]
}

// withoutComment returns what remains of a comment: the ends of entries, and the effect of dashes.
func withoutComment(comment string) string {
	rest := strings.Repeat("\x00", strings.Count(comment, "\x00"))
	if strings.HasPrefix(comment, "{#-") {
		rest = trimBefore + rest
	}
	if strings.HasSuffix(comment, "-#}") {
		rest += trimAfter
	}
	return rest
}
