package render

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// cloud-init replaces template expressions in a document with the template header, and treats the document as one
// Jinja2 template. Users write only some of the braces for cloud-init: expressions with data of the instance, such as
// {{ ds.meta_data.local_hostname }}, and Jinja2's own ways to write braces. All other braces, such as those of a Go
// template in a manifest, must not change (https://docs.cloud-init.io/en/latest/explanation/instancedata.html).
//
// Therefore the expressions for cloud-init are replaced by marks before the settings are rendered. In the end, each
// mark is replaced by its expression, and all other braces are escaped.

// instanceData contains the expressions that were replaced by marks. A nil instanceData has no expressions.
type instanceData struct {
	expressions []string
	// variables are the names that templates define, and filesFirst is true if the user's files define some.
	variables  map[string]bool
	filesFirst bool
	// restored is the size of all expressions that have replaced a mark.
	restored int
}

// A mark is the number of an expression between two characters for private use, which no text contains. The trim
// characters represent the whitespace that a tag removes: with a dash, as in {{- name -}}, all whitespace beside the
// tag, and after a statement the end of the line. No tag removes whitespace beyond trimLimit.
const (
	markStart, markEnd    = "\uE0DA", "\uE0DB"
	trimBefore, trimAfter = "\uE0DC", "\uE0DD"
	trimLine, trimLimit   = "\uE0DE", "\uE0DF"
)

const (
	// rawPattern has groups for the first tag, the content and the last tag.
	rawPattern    = `(?s)(\{%[-+]?\s*raw\s*-?%\})(.*?)(\{%[-+]?\s*endraw\s*[-+]?%\})`
	quotedPattern = `"(?:[^"\\]|\\[^\x00])*"|'(?:[^'\\]|\\[^\x00])*'`
	// commentPattern also matches the start of the shell's ${#name}, which begins no comment.
	commentPattern = `\$\{#|\{#.*?#\}`
	// spacePattern is whitespace for Python.
	spacePattern    = `[\s\v\x1c-\x1f\x{85}\pZ]*`
	instanceAliases = `availability_zone|cloud_id|cloud_name|distro|distro_release|distro_version|instance_id|kernel_release|` +
		`local_hostname|machine|platform|public_ssh_keys|python_version|region|subplatform|system_platform|unique_id|variant`
)

var (
	// rawBlock matches text that Jinja2 does not change.
	rawBlock = regexp.MustCompile(rawPattern)
	// templateTag matches an expression, or a statement such as {% if … %}. Outside of quotes, no tag contains another.
	templateTag = regexp.MustCompile(`\{\{` + bracedPattern(8) + `\}\}|\{%(?:\{?(?:` + quotedPattern + `|[^"'{%])|%)*?%\}`)
	// templateToken matches what Jinja2 finds in a template, from left to right.
	templateToken = regexp.MustCompile(rawPattern + `|` + commentPattern + `|` + templateTag.String())
	// trimmed matches the whitespace that a tag removes. In the cloud-config, cloud-init would also remove line ends and
	// indentation that YAML needs.
	trimmed     = regexp.MustCompile(spacePattern + trimBefore + `|` + trimAfter + spacePattern + `|` + trimLine + `(?:\r?\n)?|` + trimLimit)
	lastLineEnd = regexp.MustCompile(markEnd + trimLine + `(\r?\n)$`)
	// writtenBrace matches an expression whose value is a brace, such as {{ '{{' }}.
	writtenBrace = regexp.MustCompile(`^\{\{-?\s*(?:"([^"]*)"|'([^']*)')\s*-?\}\}$`)
	// instanceRoot matches the use of a variable with data of the instance. instanceAlias matches the use of a variable
	// that cloud-init copies from v1.
	instanceRoot  = regexp.MustCompile(`(?:^|[^\w.$"'])(?:ds|v1|merged_cfg|merged_system_cfg|sys_info)\s*[.\[]`)
	instanceAlias = regexp.MustCompile(`^\{\{-?\s*(?:` + instanceAliases + `)\s*([|.\[~][^}]*|-)?\}\}$`)
)

// bracedPattern matches what is between braces, with maps up to a depth.
func bracedPattern(depth int) string {
	const part = `(?:` + quotedPattern + `|[^"'{}])`
	if depth == 0 {
		return part + `+`
	}
	return part + `(?:` + part + `|\{(?:` + bracedPattern(depth-1) + `)?\})*`
}

// takeFrom returns the settings with marks instead of the expressions for cloud-init. Values of Secrets do not change,
// unless the value is a complete file of the user.
func (d *instanceData) takeFrom(in *Input) *Input {
	out := *in
	out.instanceData = d
	out.Config = *in.Config.DeepCopy()
	out.Server = *in.Server.DeepCopy()
	d.learnFromFiles(in)
	out.Config.PreRKE2Commands = nil
	out.Config.PostRKE2Commands = nil
	d.takeFromValue(reflect.ValueOf(&out.Config))
	out.Config.PreRKE2Commands, out.Config.PostRKE2Commands = d.takeFromCommands(in)
	d.takeFromValue(reflect.ValueOf(&out.Server))
	contents := &out.Contents
	for _, content := range []*[]byte{&contents.ResolvConf, &contents.CredentialProviderConfig, &contents.AuditPolicy, &contents.CloudProviderConfig} {
		*content = d.takeFromContent(*content)
	}
	contents.Files = takeFromEach(d, contents.Files)
	contents.Manifests = takeFromEach(d, contents.Manifests)
	return &out
}

func takeFromEach[K comparable](d *instanceData, files map[K][]byte) map[K][]byte {
	out := make(map[K][]byte, len(files))
	for key, content := range files {
		out[key] = d.takeFromContent(content)
	}
	return out
}

func (d *instanceData) takeFromContent(content []byte) []byte {
	if !utf8.Valid(content) {
		return content
	}
	return []byte(d.takeFromText(string(content)))
}

// takeFromValue processes all texts in a value.
func (d *instanceData) takeFromValue(v reflect.Value) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			d.takeFromValue(v.Elem())
		}
	case reflect.Struct:
		for i := range v.NumField() {
			d.takeFromValue(v.Field(i))
		}
	case reflect.Slice:
		for i := range v.Len() {
			d.takeFromValue(v.Index(i))
		}
	case reflect.Map:
		for _, key := range v.MapKeys() {
			value := reflect.New(v.Type().Elem()).Elem()
			value.Set(v.MapIndex(key))
			d.takeFromValue(value)
			v.SetMapIndex(key, value)
		}
	case reflect.String:
		if v.CanSet() {
			v.SetString(d.takeFromText(v.String()))
		}
	default:
	}
}

// takeFromText replaces expressions for cloud-init by marks, and expressions for braces by the braces.
func (d *instanceData) takeFromText(text string) string {
	if !strings.Contains(text, "{{") && !strings.Contains(text, "{%") {
		return text
	}
	// If one statement uses data of the instance, the whole text is a template for cloud-init.
	var result string
	if d.isTemplate(slices.DeleteFunc(templateToken.FindAllString(text, -1), isRaw), nil) {
		result = templateToken.ReplaceAllStringFunc(text, d.takeToken)
	} else {
		takes := d.expressionsOf(tagsOf(text), false)
		result = outsideRaw(text, func(text string) string { return d.takeTags(text, false, takes) })
	}
	// The last line end belongs to the line before the statement.
	return trimmed.ReplaceAllString(lastLineEnd.ReplaceAllString(result, markEnd+"$1"), "")
}

// takeToken processes a token of a text that is a template as a whole.
func (d *instanceData) takeToken(token string) string {
	switch {
	case token[0] == '$':
		return token
	case token[1] == '#':
		return trimsOf(token, trimLine)
	case isRaw(token):
		return rawContent(token)
	default:
		return d.takeTags(token, true, func(string) bool { return true })
	}
}

func isRaw(token string) bool { return rawBlock.FindString(token) == token }

func rawContent(block string) string {
	parts := rawBlock.FindStringSubmatch(block)
	return trimsOf(parts[1], "") + parts[2] + trimsOf(parts[3], trimLine)
}

// trimsOf returns the trim characters in place of a tag without output. after applies if the tag ends without a sign.
func trimsOf(tag, after string) string {
	before := ""
	if tag[2] == '-' {
		before = trimBefore
	}
	switch tag[len(tag)-3] {
	case '-':
		after = trimAfter
	case '+':
		after = ""
	}
	return before + trimLimit + after
}

// outsideRaw changes the text around raw blocks, and replaces each block by its content.
func outsideRaw(text string, change func(string) string) string {
	var out strings.Builder
	last := 0
	for _, at := range rawBlock.FindAllStringIndex(text, -1) {
		out.WriteString(change(text[last:at[0]]) + rawContent(text[at[0]:at[1]]))
		last = at[1]
	}
	return out.String() + change(text[last:])
}

func (d *instanceData) takeTags(text string, whole bool, takes func(tag string) bool) string {
	return templateTag.ReplaceAllStringFunc(text, func(tag string) string {
		if written := writtenBrace.FindStringSubmatch(tag); written != nil && !whole {
			if braces := written[1] + written[2]; hasTemplate([]byte(braces)) || strings.Contains(braces, "}}") || strings.Contains(braces, "%}") {
				return braces
			}
		}
		if !takes(tag) {
			// The quotes in a tag of another tool may contain an expression for cloud-init.
			return tag[:2] + d.takeTags(tag[2:], true, func(inner string) bool { return !isStatement(inner) && usesInstance(inner) })
		}
		before, after := "", ""
		if tag[2] == '-' {
			tag = tag[:2] + tag[3:]
			before = trimBefore
		}
		if end := len(tag) - 3; tag[end] == '-' {
			tag = tag[:end] + tag[end+1:]
			after = trimAfter
		}
		if isStatement(tag) && !strings.HasSuffix(tag, "+%}") {
			after = cmp.Or(after, trimLine)
			tag += afterStatement
		}
		d.expressions = append(d.expressions, tag)
		return before + markStart + strconv.Itoa(len(d.expressions)-1) + markEnd + after
	})
}

// afterStatement keeps the next line end, which Jinja2 would remove directly after a statement.
const afterStatement = "{{ '' }}"

// isMarked reports whether a text contains a mark.
func isMarked(text string) bool { return strings.Contains(text, markStart) }

// hasTemplate reports whether a template engine would evaluate a part of the content.
func hasTemplate(content []byte) bool {
	text := string(content)
	return strings.Contains(text, "{{") || strings.Contains(text, "{%") || strings.Contains(text, "{#")
}
