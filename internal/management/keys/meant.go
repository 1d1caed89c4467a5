package keys

import (
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/spelling"
)

// otherNames are what users call a setting, in the form of letters. Without a prefix, they are the user's own keys.
var otherNames = map[string]string{
	"hold": controlplanev1.HoldRolloutAnnotation, "rollouthold": controlplanev1.HoldRolloutAnnotation,
	"order": controlplanev1.RolloutOrderAnnotation, "wave": controlplanev1.RolloutOrderAnnotation, "rolloutwave": controlplanev1.RolloutOrderAnnotation,
	"restartat": controlplanev1.RestartedAtAnnotation,
}

const (
	// leastBareLetters keeps short keys without a prefix, such as a user's label "wave", from counting as a mistake.
	leastBareLetters = 8
	// mostMistakes is the highest number of wrong letters in a near miss.
	mostMistakes = 2
)

var separators = strings.NewReplacer("-", "", "_", "", ".", "")

// letters returns a name without case, separators and a plural.
func letters(name string) string {
	return strings.TrimSuffix(separators.Replace(strings.ToLower(name)), "s")
}

// meant returns the setting that an unknown key probably stands for. The keys of unrelated projects stand for none.
func meant(name string) (key, bool) {
	prefix, rest := split(name)
	given := letters(rest)
	isBare := prefix == "" && len(given) >= leastBareLetters
	if !isBare && !isRelated(prefix) {
		return key{}, false
	}
	if other, ok := otherNames[given]; ok && !isBare {
		return find(other)
	}
	nearest, least := key{}, min(len(given)/5, mostMistakes)+1
	for _, k := range known {
		_, own := split(k.name)
		if d := spelling.Distance(given, letters(own)); d < least && !k.isRecord {
			nearest, least = k, d
		}
	}
	return nearest, nearest.name != ""
}

// isRelated reports whether a prefix is that of Drover, Cluster API or RKE2, or a misspelling of Drover's.
func isRelated(prefix string) bool {
	isNear := func(own string) bool { return spelling.Distance(prefix, own) <= mostMistakes }
	return strings.HasSuffix(prefix, clusterv1.GroupVersion.Group) || strings.Contains(prefix, "rke2") || strings.Contains(prefix, "drover") ||
		isNear(clusterv1.GroupVersion.Group) || slices.ContainsFunc(prefixes, isNear)
}
