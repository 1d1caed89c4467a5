package bootstrap

import (
	"path"
	"regexp"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
)

// A value in the spec is not always the value that RKE2 reads. This file recognizes the values that are replaced first.

var (
	// marker matches placeholders inside a text: $NAME, ${name}, $(command), {{ name }}, %name%, @name@, <name>, __name__
	// and TWO_WORDS.
	marker = regexp.MustCompile(`\$[\w{(]|\{\{|%\w[\w.-]*%|@\w[\w.-]*@|<[^>]+>|__\w+__|[A-Z]{2}_[A-Z]`)
	// capitals matches a word in capital letters.
	capitals = regexp.MustCompile(`[A-Z][A-Z0-9_-]*[A-Z0-9]`)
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

// scripts are the user's texts that can change config.yaml before RKE2 starts. A text is empty if its content is
// unknown.
type scripts []string

// scriptsOf leaves out the files whose keys are part of the effective configuration.
func scriptsOf(config *bootstrapv1.RKE2ConfigSpec, read effective.Config) scripts {
	var all scripts
	if len(config.PreRKE2Commands) > 0 {
		all = append(all, strings.Join(config.PreRKE2Commands, "\n"))
	}
	for i := range config.Files {
		// Manifests are for the cluster, and other programs use the same words there.
		f := &config.Files[i]
		if !strings.Contains(f.Path, "/server/manifests/") && !slices.Contains(read.Files, path.Clean("/"+f.Path)) {
			all = append(all, f.Content)
		}
	}
	extra := &config.AgentConfig.AdditionalUserData
	if extra.Config != "" {
		all = append(all, extra.Config)
	}
	for _, key := range sorted(extra.Data) {
		all = append(all, extra.Data[key])
	}
	return all
}

// MaySet reports whether something that Drover can't read may set a key: a command, user data, or a file.
func MaySet(config *bootstrapv1.RKE2ConfigSpec, read effective.Config, key string) bool {
	return len(read.Unread) > 0 || slices.ContainsFunc(scriptsOf(config, read), func(script string) bool { return strings.Contains(script, key) })
}

var (
	// edit matches a program that replaces text, with its arguments up to the end of the command.
	edit = regexp.MustCompile(`\b(?:sed|perl|awk|yq|envsubst|replace)\b(?:\\".*?\\"|"(?:\\.|[^"\\\n])*"|'.*?'|\\(?s:.)|[^\n;|&])*`)
	// configuration matches the places of RKE2's configuration.
	configuration = regexp.MustCompile(`config\.yaml|/etc/rancher`)
)

// replace reports whether a script names the configuration, and has a command that edits the part.
func (s scripts) replace(part string) bool {
	return slices.ContainsFunc(s, func(script string) bool {
		return configuration.MatchString(script) &&
			slices.ContainsFunc(edit.FindAllString(script, -1), func(command string) bool { return names(command, part) })
	})
}

// mayReplace reports whether a script names the part and edits something, or edits the key in the configuration. Many
// scripts only add other keys, and must excuse nothing.
func (s scripts) mayReplace(key, part string) bool {
	return slices.ContainsFunc(s, func(script string) bool {
		if names(script, part) {
			return configuration.MatchString(script) || edit.MatchString(script)
		}
		return key != "" && configuration.MatchString(script) &&
			slices.ContainsFunc(edit.FindAllString(script, -1), func(command string) bool { return hasWord(command, key) })
	})
}

// names reports whether a text names the part or a placeholder in the part. envsubst replaces all variables.
func names(text, part string) bool {
	return strings.Contains(part, "$") && strings.Contains(text, "envsubst") ||
		slices.ContainsFunc(append(capitals.FindAllString(part, -1), part), func(word string) bool { return len(word) > 1 && hasWord(text, word) })
}

// set reports whether a script gives a key of config.yaml another value. key+ and sed's /key:/a only add items.
func (s scripts) set(key string) bool {
	if key == "" || !slices.ContainsFunc(s, func(script string) bool { return strings.Contains(script, key) }) {
		return false
	}
	assignment := regexp.MustCompile(`(?:^|[^\w-]|\\n)` + regexp.QuoteMeta(key) + `\\?["']?\]?(?:[ \t]*:(?:[^/$]|$)|[ \t]+=)`)
	return slices.ContainsFunc(s, assignment.MatchString)
}

// hasWord reports whether a text contains a word between characters that are no letters or digits.
func hasWord(text, word string) bool {
	if !strings.Contains(text, word) {
		return false
	}
	found, err := regexp.MatchString(`(?:^|[^[:alnum:]])`+regexp.QuoteMeta(word)+`(?:$|[^[:alnum:]])`, text)
	return err == nil && found
}
