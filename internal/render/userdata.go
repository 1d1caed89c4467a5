package render

import (
	"slices"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

// ProvidedKey returns the fields to use instead of a key of the cloud-config that only Drover writes. The result is
// empty for all other keys.
func ProvidedKey(key string) string { return providedKeys[key] }

// SameUserData reports whether two texts in additionalUserData.data give a machine the same value. A text that is not
// YAML equals only itself.
func SameUserData(a, b string) bool {
	if a == b {
		return true
	}
	// The variables of the user's files are unknown here, so every tag may be one that cloud-init evaluates.
	if !slices.Equal(slices.Sorted(slices.Values(tagsOf(a))), slices.Sorted(slices.Values(tagsOf(b)))) {
		return false
	}
	left, right := userDataValue(a), userDataValue(b)
	return left != "" && left == right
}

// userDataValue returns the value that the cloud-config gets for a text, as JSON with cloud-init's expressions. The
// result is empty for a text that is not YAML.
func userDataValue(text string) string {
	expressions := &instanceData{}
	marked := textFile([]byte(expressions.takeFromText(text)))
	if !yamlsize.Fits(string(marked)) {
		return ""
	}
	value, err := yaml.YAMLToJSON(marked)
	if err != nil {
		return ""
	}
	return expressions.restore(string(value))
}
