package render

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// layout is the look of a YAML document.
type layout struct {
	// indentLists puts the items of a list two spaces to the right of the key.
	indentLists bool
	// last is a top-level key that comes after all other keys.
	last string
	// line returns the style of a text without line ends.
	line func(text string) yaml.Style
}

// Commands of users edit config.yaml and registries.yaml line by line, so both files have the layout of CAPRKE2. There,
// tls-san is the only list that can end config.yaml, and commands append items.
var (
	cloudConfigLayout = layout{line: cautiousStyle}
	configLayout      = layout{indentLists: true, last: "tls-san", line: usualStyle}
	registriesLayout  = layout{line: usualStyle}
)

// marshalYAML returns a value as YAML.
func marshalYAML(value any, look layout) ([]byte, error) {
	// In JSON, which is valid YAML, every text has quotes, and the field names are those of the struct tags.
	data, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("marshal: %w", err)
	}
	var document yaml.Node
	if err := yaml.Unmarshal(data, &document); err != nil {
		return nil, fmt.Errorf("failed to read the JSON again: %w", err)
	}
	look.setStyle(&document)
	top := document.Content[0]
	for i := 0; look.last != "" && i < len(top.Content); i += 2 {
		if top.Content[i].Value == look.last {
			top.Content = slices.Concat(top.Content[:i], top.Content[i+2:], top.Content[i:i+2])
			break
		}
	}
	var out bytes.Buffer
	encoder := yaml.NewEncoder(&out)
	encoder.SetIndent(2)
	if !look.indentLists {
		encoder.CompactSeqIndent()
	}
	if err := encoder.Encode(&document); err != nil {
		return nil, fmt.Errorf("marshal: %w", err)
	}
	return out.Bytes(), nil
}

func (l layout) setStyle(node *yaml.Node) {
	switch {
	case node.Kind != yaml.ScalarNode || node.Tag != "!!str":
		node.Style = 0
	case !strings.Contains(node.Value, "\n"):
		node.Style = l.line(node.Value)
	case fitsBlock(node.Value):
		node.Style = yaml.LiteralStyle
	default:
		node.Style = yaml.DoubleQuotedStyle
	}
	for _, inner := range node.Content {
		l.setStyle(inner)
	}
}

var (
	// plainText matches text that begins like a word or a path.
	plainText = regexp.MustCompile(`^[A-Za-z/_][^\n]*$`)
	// truthValue matches text that some parsers read as a boolean or null.
	truthValue = regexp.MustCompile(`^(?i:y|n|yes|no|on|off|true|false|null)$`)
)

// fitsBlock reports whether a block literal preserves a text.
func fitsBlock(text string) bool {
	return isPlain([]byte(text)) && text != "" && !strings.ContainsAny(text[:1], " \t\n")
}

// cautiousStyle puts every text that is not clearly a text in quotes. YAML parsers disagree on which unquoted texts are
// numbers or booleans, and the parser of cloud-init fails at a single =. In a block literal, every value of an
// expression is safe.
func cautiousStyle(text string) yaml.Style {
	switch {
	case isMarked(text) && fitsBlock(text):
		return yaml.LiteralStyle
	case plainText.MatchString(text) && !truthValue.MatchString(text):
		return 0
	default:
		return yaml.SingleQuotedStyle
	}
}

// usualStyle returns the style that the YAML library chooses for a text. A mark counts as the braces of its expression.
func usualStyle(text string) yaml.Style {
	var node yaml.Node
	if err := node.Encode(strings.NewReplacer(markStart, "{{ ", markEnd, " }}").Replace(text)); err != nil {
		return yaml.DoubleQuotedStyle
	}
	return node.Style &^ yaml.TaggedStyle
}
