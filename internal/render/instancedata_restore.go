package render

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// restore replaces each mark by its expression.
func (d *instanceData) restore(text string) string {
	if d == nil || !isMarked(text) {
		return text
	}
	return markNumber.ReplaceAllStringFunc(text, func(mark string) string { return cmp.Or(d.expression(mark), mark) })
}

// expression returns the expression of a mark. The result is empty for none, and beyond maxRestored.
func (d *instanceData) expression(mark string) string {
	i, err := strconv.Atoi(mark[len(markStart) : len(mark)-len(markEnd)])
	if err != nil || i >= len(d.expressions) {
		return ""
	}
	d.restored += len(d.expressions[i])
	if d.restored > maxRestored {
		return ""
	}
	return d.expressions[i]
}

// escapeBraces escapes everything that Jinja2 would evaluate, also where a brace is next to an expression.
var escapeBraces = strings.NewReplacer("{{", "{{ '{{' }}", "{%", "{{ '{%' }}", "{#", "{{ '{#' }}", "{"+markStart, "{{ '{' }}"+markStart)

// complete adds the first line to the document. Only a document with expressions is a template.
func (d *instanceData) complete(body string) string {
	if !isMarked(body) {
		return cloudConfigHeader + body
	}
	return templateHeader + cloudConfigHeader + d.restoreInYAML(escapeBraces.Replace(body))
}

var (
	blockHeader = regexp.MustCompile(`[-:?] \|[-+]?\n$`)
	// simpleExpression matches what some infrastructure providers replace as text, without Jinja2.
	simpleExpression = regexp.MustCompile(`^\{\{\s*(?:ds|v1|` + instanceAliases + `)(?:\.\w+|\[(?:"[^"]*"|'[^']*')\])*\s*\}\}$`)
	// capture matches a statement that gives a name to a part of the document, which is valid YAML already.
	capture = regexp.MustCompile(`^\{%\+?\s*(?:macro\s+(\w+)|set\s+(\w+)\s*(?:\||%\}))`)
)

// restoreInYAML replaces each mark by its expression, with a filter that keeps the lines of the value in the scalar.
func (d *instanceData) restoreInYAML(document string) string {
	captured := map[string]bool{"caller": true}
	for _, expression := range d.expressions {
		if match := capture.FindStringSubmatch(expression); match != nil {
			captured[match[1]+match[2]] = true
		}
	}
	var out strings.Builder
	// depth is the indentation of the current block literal, which the first line of the block has.
	depth, first := 0, false
	lines := slices.Collect(strings.Lines(document))
	for n, line := range lines {
		indent := len(line) - len(strings.TrimLeft(line, " "))
		if first {
			depth = indent
		} else if indent < depth && line != "\n" {
			depth = 0
		}
		first = depth == 0 && blockHeader.MatchString(line)
		if first && needsIndentation(lines[n:]) {
			at := strings.LastIndex(line, "|") + 1
			line = line[:at] + "2" + line[at:]
		}
		filter := ""
		if depth > 0 {
			filter = "string | indent(" + strconv.Itoa(depth) + ", false, true)"
		} else if strings.HasSuffix(line, "\"\n") {
			filter = `replace('\\', '\\\\') | replace('"', '\\"') | replace('\n', '\\n') | replace('\r', '\\r')`
		}
		out.WriteString(markNumber.ReplaceAllStringFunc(line, func(mark string) string {
			tag := d.expression(mark)
			if tag == "" {
				return mark
			}
			if filter == "" || isStatement(tag) || simpleExpression.MatchString(tag) || overlap(usedNames(tag), captured) {
				return tag
			}
			return "{{ (" + strings.TrimSpace(strings.TrimPrefix(tag[2:len(tag)-2], "+")) + ") | " + filter + " }}"
		}))
	}
	return out.String()
}

// needsIndentation reports whether the header of a block must state the indentation. YAML would take it from the first
// line, which may begin with whitespace once a mark is evaluated. A value without a line end loses that whitespace, as
// a value without quotes does.
func needsIndentation(block []string) bool {
	indent, _, marked := strings.Cut(block[1], markStart)
	if !marked || strings.Trim(indent, " ") != "" {
		return false
	}
	// The key runcmd follows each block.
	return !strings.HasSuffix(block[0], "-\n") || block[2] == "\n" || strings.HasPrefix(block[2], indent)
}
