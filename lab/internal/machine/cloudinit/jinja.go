package cloudinit

import (
	"fmt"
	"regexp"
	"strings"
)

// missingVariable precedes the name of a variable that does not exist. cloud-init only logs a warning, and goes on.
const missingVariable = "CI_MISSING_JINJA_VAR/"

// Instance contains the values of a template's expressions.
type Instance struct {
	Hostname string
	// MetaData is all of ds.meta_data. If MetaData is nil, every key has a value.
	MetaData map[string]string
}

var (
	// expression matches an expression of Jinja2 with its content.
	expression = regexp.MustCompile(`\{\{-?\s*((?:"[^"]*"|'[^']*'|[^"'}])*?)\s*-?\}\}`)
	// instanceData matches an expression that is only a path into the data of the instance, with the last name of the
	// path.
	instanceData = regexp.MustCompile(`^(?:(?:ds|v1)[\w.\[\]'"-]*[.\['"])?([\w-]+)(?:['"]\])?$`)
)

// render removes the template header and, if the header exists, replaces expressions. A quoted text is replaced by the
// text, and data of the instance by the hostname or, for data that the lab does not have, by a text with the
// name of the data. All other template syntax is refused, because the lab can't evaluate the syntax like Jinja2.
// real jinja would evaluate it, or fail, in ways the lab does not copy.
func render(text string, instance Instance) (string, error) {
	first, rest, _ := strings.Cut(text, "\n")
	if strings.TrimRight(strings.ToLower(first), " \t\r") != jinjaHeader {
		return text, nil
	}
	var out strings.Builder
	last := 0
	for _, at := range expression.FindAllStringSubmatchIndex(rest, -1) {
		value, err := evaluate(rest[at[2]:at[3]], instance)
		if err != nil {
			return "", err
		}
		if err := refuseSyntax(rest, last, at[0]); err != nil {
			return "", err
		}
		out.WriteString(rest[last:at[0]] + value)
		last = at[1]
	}
	if err := refuseSyntax(rest, last, len(rest)); err != nil {
		return "", err
	}
	out.WriteString(rest[last:])
	return out.String(), nil
}

func evaluate(expression string, instance Instance) (string, error) {
	if quoted := strings.Trim(expression, `'"`); len(quoted) == len(expression)-2 {
		return quoted, nil
	}
	data := instanceData.FindStringSubmatch(expression)
	switch {
	case data == nil:
		return "", fmt.Errorf("user data: a lab machine can't evaluate the template expression %q", expression)
	case instance.MetaData != nil && strings.HasPrefix(expression, "ds.meta_data"):
		if value, found := instance.MetaData[data[1]]; found {
			return value, nil
		}
		return missingVariable + data[1], nil
	case strings.HasSuffix(data[1], "hostname") || data[1] == "name":
		return instance.Hostname, nil
	default:
		return "lab-" + data[1], nil
	}
}

// refuseSyntax returns an error if the text between two positions, which contains no expression, contains template
// syntax.
func refuseSyntax(text string, from, to int) error {
	for _, mark := range []string{"{{", "{%", "{#"} {
		if at := strings.Index(text[from:to], mark); at >= 0 {
			line := 2 + strings.Count(text[:from+at], "\n")
			return fmt.Errorf("user data, line %d: %q starts template syntax that a lab machine does not support", line, mark)
		}
	}
	return nil
}
