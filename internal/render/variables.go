package render

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// With CAPRKE2, the whole cloud-config is one template: the user's files, then config.yaml, then the commands. A block
// can therefore span entries of the commands, and a variable is known in all later texts.

var (
	// definition matches a statement that defines variables. A group contains the names.
	definition = regexp.MustCompile(`^\{%[-+]?\s*(?:(?:set|with|macro)\s+([\w\s,]+)|for\s+([\w\s,()]+?)\s+in\b)`)
	// selfContained matches a statement that needs no data: an assignment, a macro, or a loop over constants.
	selfContained = regexp.MustCompile(`^\{%[-+]?\s*(?:(?:set|with|macro)\s|for\s.*\sin\s*(?:[\[('"]|range\b))`)
	// variableUse matches a text in quotes, or a name that is no attribute. The group contains the name.
	variableUse = regexp.MustCompile(`"[^"]*"|'[^']*'|[.$]\w+|(\w+)`)
	// aliasUse matches a statement with a variable that cloud-init copies from v1.
	aliasUse = regexp.MustCompile(`^\{%.*[^\w.$"'](?:` + instanceAliases + `)\b`)
	// templateComment matches a comment of Jinja2, but not the shell's ${#name}.
	templateComment = regexp.MustCompile(`(?s)(^|[^$])\{#.*?#\}`)
	markNumber      = regexp.MustCompile(markStart + `(\d+)` + markEnd)
	// trimmedSpaces matches what a tag removes in a command. CAPRKE2 writes line ends and tabs as escapes, which stay.
	trimmedSpaces = regexp.MustCompile(` *` + trimBefore + `|` + trimAfter + ` *|` + trimLine)
)

// tagsOf returns the tags of a text outside of raw blocks.
func tagsOf(text string) []string {
	return templateTag.FindAllString(rawBlock.ReplaceAllString(text, ""), -1)
}

func isStatement(tag string) bool { return strings.HasPrefix(tag, "{%") }

// usedNames returns the names in tags.
func usedNames(tags ...string) map[string]bool {
	names := map[string]bool{}
	for _, match := range variableUse.FindAllStringSubmatch(strings.Join(tags, " "), -1) {
		if match[1] != "" {
			names[match[1]] = true
		}
	}
	return names
}

// definedNames returns the variables that tags define.
func definedNames(tags []string) map[string]bool {
	var names []string
	for _, tag := range tags {
		if match := definition.FindStringSubmatch(tag); match != nil {
			names = append(names, match[1], match[2])
			if match[2] != "" {
				names = append(names, "loop")
			}
		}
	}
	return usedNames(names...)
}

func overlap(a, b map[string]bool) bool {
	for name := range a {
		if b[name] {
			return true
		}
	}
	return false
}

// needsCloudInit reports whether a tag uses data of the instance, or a variable of a template.
func (d *instanceData) needsCloudInit(tag string) bool {
	return instanceRoot.MatchString(tag) || instanceAlias.MatchString(tag) || len(d.variables) > 0 && overlap(usedNames(tag), d.variables)
}

// isTemplate reports whether one of the tags is a statement for cloud-init.
func (d *instanceData) isTemplate(tags []string) bool {
	return slices.ContainsFunc(tags, func(tag string) bool { return isStatement(tag) && d.needsCloudInit(tag) })
}

// learnFromFiles notes the variables of the user's files. A file whose statements use no data of the instance may be
// a template for another program, and counts only if the commands use one of its variables.
func (d *instanceData) learnFromFiles(in *Input) {
	d.variables = map[string]bool{}
	tags := tagsOf(strings.Join(slices.Concat(in.Config.PreRKE2Commands, in.Config.PostRKE2Commands), "\n"))
	needed, own := usedNames(tags...), definedNames(tags)
	maps.DeleteFunc(needed, func(name string, _ bool) bool { return own[name] })
	for i := range in.Config.Files {
		tags := tagsOf(in.Config.Files[i].Content + string(in.Contents.Files[i]))
		// The variables of a loop end with the loop.
		lasting := definedNames(slices.DeleteFunc(slices.Clone(tags), loopStart.MatchString))
		if d.isTemplate(tags) || overlap(lasting, needed) {
			maps.Copy(d.variables, lasting)
		}
	}
	d.filesFirst = len(d.variables) > 0
}

var loopStart = regexp.MustCompile(`^\{%[-+]?\s*for\b`)

// takeFromCommands processes the lists of commands as one text, and returns them.
func (d *instanceData) takeFromCommands(pre, post []string) ([]string, []string) {
	entries := slices.Concat(pre, post)
	// No command can contain a NUL, so a NUL can stand for the end of an entry.
	text := strings.Join(entries, "\x00")
	if strings.Count(text, "\x00") != len(entries)-1 {
		return pre, post
	}
	tags := tagsOf(text)
	template := d.isTemplate(tags) || slices.ContainsFunc(tags, selfContained.MatchString) || slices.ContainsFunc(tags, aliasUse.MatchString)
	// The variables apply only to the commands, because other texts come earlier, or may have the names by chance.
	scope := instanceData{expressions: d.expressions, variables: maps.Clone(d.variables)}
	if template {
		maps.Copy(scope.variables, definedNames(tags))
	}
	text = outsideRaw(rawCommands, text, func(text string) string {
		parts := strings.Split(text, "\x00")
		for i, entry := range parts {
			if template {
				entry = templateComment.ReplaceAllString(entry, "$1")
			}
			parts[i] = scope.takeTags(entry, template && slices.ContainsFunc(tagsOf(entry), isStatement))
		}
		return strings.Join(parts, "\x00")
	})
	d.expressions = scope.expressions
	entries = strings.Split(trimmedSpaces.ReplaceAllString(text, ""), "\x00")
	return entries[:len(pre)], entries[len(pre):]
}

// hasStatement reports whether a text contains the mark of a statement.
func (d *instanceData) hasStatement(text string) bool {
	return d != nil && slices.ContainsFunc(markNumber.FindAllStringSubmatch(text, -1), func(mark []string) bool {
		i, err := strconv.Atoi(mark[1])
		return err == nil && i < len(d.expressions) && isStatement(d.expressions[i])
	})
}

// inTemplateOrder moves the user's files to the front if the files define variables.
func (d *instanceData) inTemplateOrder(files []file) []file {
	first := slices.IndexFunc(files, func(f file) bool { return f.field != "" })
	if !d.filesFirst || first < 0 {
		return files
	}
	return slices.Concat(files[first:], files[:first])
}
