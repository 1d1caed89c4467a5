package render

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/input/jinja"
)

// With CAPRKE2, the whole cloud-config is one template: the user's files, then config.yaml, then the commands. A block
// can therefore span entries of the commands, and a variable is known in all later texts.

var (
	// definition matches a statement that defines variables. A group contains the names.
	definition = regexp.MustCompile(`^\{%[-+]?\s*(?:(?:set|with|macro)\s+([\w\s,(]+)|for\s+([\w\s,()]+?)\s+in\b)`)
	// variableUse matches a text in quotes, or a name that is no attribute. The group contains the name.
	variableUse = regexp.MustCompile(quotedPattern + `|[.$]\w+|(\w+)`)
	markNumber  = regexp.MustCompile(markStart + `(\d+)` + markEnd)
	// trimmedSpaces matches what a tag removes in a command. CAPRKE2 writes line ends and tabs as escapes, which stay.
	trimmedSpaces = regexp.MustCompile(` *` + trimBefore + `|` + trimAfter + ` *|` + trimLine + `|` + trimLimit)
)

// tagsOf returns the tags of a text outside of raw blocks.
func tagsOf(text string) []string {
	return templateTag.FindAllString(rawBlock.ReplaceAllString(text, ""), -1)
}

func isStatement(tag string) bool { return strings.HasPrefix(tag, "{%") }

// usesInstance reports whether a tag uses data of the instance. A text such as ">=v1.30" does not.
func usesInstance(tag string) bool {
	return instanceRoot.MatchString(quotedText.ReplaceAllString(tag, "'' "))
}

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

// isTemplate reports whether one of the tags is a statement with data of the instance, or with a variable other than own.
func (d *instanceData) isTemplate(tags []string, own map[string]bool) bool {
	return slices.ContainsFunc(tags, func(tag string) bool {
		return isStatement(tag) && (usesInstance(tag) || d.usesVariable(tag, own))
	})
}

// usesVariable reports whether a tag uses a variable of a template that the tag's own text does not define again.
func (d *instanceData) usesVariable(tag string, own map[string]bool) bool {
	names := usedNames(tag)
	maps.DeleteFunc(names, func(name string, _ bool) bool { return own[name] })
	return overlap(names, d.variables)
}

// The names that cloud-init's Jinja2 knows (https://jinja.palletsprojects.com/en/stable/templates/).
var (
	aliases  = usedNames(instanceAliases)
	keywords = usedNames(`ds v1 merged_cfg merged_system_cfg sys_info and or not in is if elif else endif for recursive endfor set endset
		with endwith macro endmacro call endcall caller filter endfilter do true false none True False None range dict namespace cycler joiner`)
	filtersAndTests = usedNames(jinja.Filters, jinja.Tests)
)

var (
	quotedText = regexp.MustCompile(quotedPattern)
	// nameInTag matches a name. The first group is a dot, or what comes before a filter or test.
	nameInTag = regexp.MustCompile(`(?:(\.|\||\bis\s+not\b|\bis\b|\bfilter\b)\s*)?\b([A-Za-z_]\w*)`)
	// assigned matches what follows the name of an argument.
	assigned = regexp.MustCompile(`^\s*=[^=]`)
	// fieldAccess matches what follows a map. No alias is a map, so machine.hosts is not cloud-init's.
	fieldAccess = regexp.MustCompile(`^(?:\.[A-Za-z_]\w*[^\w(]|\[')`)
	// otherSyntax matches an expression that is no Jinja2, such as an action of a Go template.
	otherSyntax = regexp.MustCompile(`^\{\{[-+]?\s*(?:[^-+\s\w'(\[{]|\}|(?:if|else|end|with|and|or)\b|range\s+[^\s(]|.*(?:[$\x60]|[\s(]\.))`)
)

func isOtherSyntax(tag string) bool {
	return otherSyntax.MatchString(quotedText.ReplaceAllString(tag, "''"))
}

// usesUnknownName reports whether a tag has a name that neither cloud-init, nor a template, nor the tag's own text defines.
func (d *instanceData) usesUnknownName(tag string, own map[string]bool) bool {
	tag = quotedText.ReplaceAllString(tag, "''")
	return slices.ContainsFunc(nameInTag.FindAllStringSubmatchIndex(tag, -1), func(at []int) bool {
		name, rest := tag[at[4]:at[5]], tag[at[5]:]
		if at[2] >= 0 {
			return tag[at[2]] != '.' && !filtersAndTests[name] && !keywords[name]
		}
		isVariable := own[name] || d.variables[name]
		isAlias := aliases[name] && !fieldAccess.MatchString(rest)
		known := keywords[name] || isVariable || isAlias
		return !known && !assigned.MatchString(rest)
	})
}

// hasUnknownNames reports whether the tags of a text look like Jinja2 for another program.
func (d *instanceData) hasUnknownNames(tags []string) bool {
	own := definedNames(tags)
	return slices.ContainsFunc(tags, func(tag string) bool { return !isOtherSyntax(tag) && d.usesUnknownName(tag, own) })
}

// expressionsOf returns the test for cloud-init's expressions in a text whose statements stay. In a template, constants
// count too, except beside a Go template, which has constants such as {{"\n"}}.
func (d *instanceData) expressionsOf(tags []string, template bool) func(tag string) bool {
	own, foreign := definedNames(tags), d.hasUnknownNames(tags)
	constants := template && !slices.ContainsFunc(tags, isOtherSyntax)
	return func(tag string) bool {
		switch names := usedNames(tag); {
		case isStatement(tag):
			return false
		case usesInstance(tag):
			return true
		case isOtherSyntax(tag) || overlap(names, own):
			return false
		case d.usesUnknownName(tag, nil):
			alias := instanceAlias.FindStringSubmatch(quotedText.ReplaceAllString(tag, "''"))
			return alias != nil && !fieldAccess.MatchString(alias[1]+"}")
		case overlap(names, d.variables):
			return true
		case overlap(names, aliases) && (!foreign || instanceAlias.MatchString(tag)):
			return true
		default:
			// The shell's {{1,2},{3,4}} is no constant.
			return constants && !strings.Contains(quotedText.ReplaceAllString(tag[2:], ""), "{")
		}
	}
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
		if d.isTemplate(tags, nil) || overlap(lasting, needed) {
			maps.Copy(d.variables, lasting)
		}
	}
	d.filesFirst = len(d.variables) > 0
}

var loopStart = regexp.MustCompile(`^\{%[-+]?\s*for\b`)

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
