package bootstrap

import (
	"regexp"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/script"
)

// A value in the spec is not always the value that RKE2 reads. This file recognizes the values that are replaced first.

var (
	// marker matches placeholders inside a text: $NAME, ${name}, $(command), {{ name }}, %name%, @name@, <name>, __name__
	// and TWO_WORDS.
	marker = regexp.MustCompile(`\$[\w{(]|\{\{|%\w[\w.-]*%|@\w[\w.-]*@|<[^>]+>|__\w+__|[A-Z]{2}_[A-Z]`)
	// patched matches the words with which a template announces a patch.
	patched = regexp.MustCompile(`(?i)replace|patch|overrid|overwrit|placeholder|change.?me|dummy|cluster.?class`)
	// expression matches the placeholders that can contain separators.
	expression = regexp.MustCompile(`(?s)\{\{.*?\}\}|\$\{[^}]*\}|\$\([^)]*\)`)
	separator  = regexp.MustCompile(`[,:=/\s]`)
)

// mask removes separators from expressions, so that a text can be split as after the replacement.
func mask(text string) string {
	return expression.ReplaceAllStringFunc(text, func(found string) string { return separator.ReplaceAllString(found, "_") })
}

// MaySet reports whether something that Drover can't read may set a key: a command, user data, or a file.
func MaySet(config *bootstrapv1.RKE2ConfigSpec, read effective.Config, key string) bool {
	return len(read.Unread) > 0 || script.Of(config, read).Mention(key)
}
