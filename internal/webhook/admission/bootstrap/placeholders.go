package bootstrap

import (
	"encoding/json"
	"regexp"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

// placeholder matches values that have to be replaced, such as TO_BE_REPLACED,
// %NAME%, ${NAME}, {{ .name }} or <name>.
var placeholder = regexp.MustCompile(`^\W*(?:[A-Z][A-Z0-9]*(?:[\W_]+[A-Z0-9]+)*|(?i:placeholder|changeme|replaceme|tbd|todo))?\W*$|^\s*(?:\$\{[^}]*\}|\{\{[^}]*\}\}|<[^>]*>)\s*$`)

// WithoutPlaceholders returns the settings of a template without placeholders,
// which patches of a ClusterClass replace. The objects that are created from the
// template are validated again.
func WithoutPlaceholders[T any](settings T) T {
	var document any
	var out T
	data, err := json.Marshal(settings)
	if err != nil || json.Unmarshal(data, &document) != nil {
		return settings
	}
	if data, err = json.Marshal(filledIn(document)); err != nil || json.Unmarshal(data, &out) != nil {
		return settings
	}
	return out
}

// filledIn removes every field that is a placeholder or empty, and every reference
// whose name is a placeholder.
func filledIn(value any) any {
	switch value := value.(type) {
	case []any:
		for i := range value {
			value[i] = filledIn(value[i])
		}
	case map[string]any:
		for key, inner := range value {
			reference, _ := inner.(map[string]any)
			if isPlaceholder(key, inner) || isPlaceholder("name", reference["name"]) {
				delete(value, key)
				continue
			}
			value[key] = filledIn(inner)
			if reference != nil && len(reference) == 0 {
				delete(value, key)
			}
		}
	}
	return value
}

func isPlaceholder(key string, value any) bool {
	text, ok := value.(string)
	if sha256Sum.MatchString(text) { // in capitals, a checksum looks like a placeholder
		return false
	}
	if !ok || placeholder.MatchString(text) {
		return ok
	}
	if key != "config" || !yamlsize.Fits(text) {
		return false
	}
	// Additional user data must be a map. Comments and a single line of something else
	// are placeholders.
	var document map[string]any
	err := yaml.Unmarshal([]byte(text), &document)
	isCommentOrOneLine := err == nil || !strings.Contains(strings.TrimSpace(text), "\n")
	return document == nil && isCommentOrOneLine
}
