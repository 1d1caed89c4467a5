// Package script recognizes what a user's commands and files may change in the configuration before RKE2 starts. A value
// in the spec is not always the value that RKE2 reads.
package script

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/input/effective"
)

// All are the user's texts that can change config.yaml before RKE2 starts. A text is empty if its content is unknown.
type All []string

// Of leaves out the files whose keys are part of the effective configuration.
func Of(config *bootstrapv1.RKE2ConfigSpec, read effective.Config) All {
	var all All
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
	for _, key := range slices.Sorted(maps.Keys(extra.Data)) {
		all = append(all, extra.Data[key])
	}
	return all
}

// Mention reports whether a script contains a text.
func (s All) Mention(text string) bool {
	return text != "" && slices.ContainsFunc(s, func(script string) bool { return strings.Contains(script, text) })
}

var (
	// edit matches a program that replaces text, with its arguments up to the end of the command.
	edit = regexp.MustCompile(`\b(?:sed|perl|awk|yq|envsubst|replace)\b(?:\\".*?\\"|"(?:\\.|[^"\\\n])*"|'.*?'|\\(?s:.)|[^\n;|&])*`)
	// write matches what writes a whole file.
	write = regexp.MustCompile(`>|\b(?:cp|mv|ln|tee|install|curl|wget)\b`)
	// configuration matches the paths of RKE2's configuration.
	configuration = regexp.MustCompile(`config\.yaml|/etc/rancher`)
	// capitals matches a word in capital letters.
	capitals = regexp.MustCompile(`[A-Z][A-Z0-9_-]*[A-Z0-9]`)
)

// Replace reports whether a script names the configuration, and has a command that edits the part.
func (s All) Replace(part string) bool {
	return slices.ContainsFunc(s, func(script string) bool {
		return configuration.MatchString(script) &&
			slices.ContainsFunc(edit.FindAllString(script, -1), func(command string) bool { return names(command, part) })
	})
}

// MayReplace reports whether a script names the part and edits something, or edits the key in the configuration. Many
// scripts only add other keys, and must excuse nothing.
func (s All) MayReplace(key, part string) bool {
	return slices.ContainsFunc(s, func(script string) bool {
		if names(script, part) {
			return configuration.MatchString(script) || edit.MatchString(script)
		}
		return key != "" && configuration.MatchString(script) &&
			slices.ContainsFunc(edit.FindAllString(script, -1), func(command string) bool { return HasWord(command, key) })
	})
}

// MayEdit reports whether a script names a file, and edits or writes something.
func (s All) MayEdit(file string) bool {
	return slices.ContainsFunc(s, func(script string) bool {
		return strings.Contains(script, file) && (edit.MatchString(script) || write.MatchString(script))
	})
}

// names reports whether a text names the part or a placeholder in the part. envsubst replaces all variables.
func names(text, part string) bool {
	if strings.Contains(part, "$") && strings.Contains(text, "envsubst") {
		return true
	}
	return slices.ContainsFunc(append(capitals.FindAllString(part, -1), part), func(word string) bool { return len(word) > 1 && HasWord(text, word) })
}

// Set reports whether a script gives a key of config.yaml another value. key+ and sed's /key:/a only add items.
func (s All) Set(key string) bool {
	if !s.Mention(key) {
		return false
	}
	assignment := regexp.MustCompile(`(?:^|[^\w-]|\\n)` + regexp.QuoteMeta(key) + `\\?["']?\]?(?:[ \t]*:(?:[^/$]|$)|[ \t]+=)`)
	return slices.ContainsFunc(s, assignment.MatchString)
}

// HasWord reports whether a text contains a word between characters that are no letters or digits.
func HasWord(text, word string) bool {
	if !strings.Contains(text, word) {
		return false
	}
	found, err := regexp.MatchString(`(?:^|[^[:alnum:]])`+regexp.QuoteMeta(word)+`(?:$|[^[:alnum:]])`, text)
	return err == nil && found
}

// IsCapitals reports whether a text is one word in capital letters, as placeholders often are.
func IsCapitals(text string) bool { return text != "" && capitals.FindString(text) == text }
