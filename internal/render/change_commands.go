package render

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// The user's commands run only at the first boot. What they use or edit can't change in place.

// firstBootTexts returns what runs at the first boot, by field: the commands with the scripts and units that they name.
func firstBootTexts(s *hostState) map[string]string {
	config, extra := &s.in.Config, &s.in.Config.AgentConfig.AdditionalUserData
	texts := map[string]string{
		"preRKE2Commands": strings.Join(config.PreRKE2Commands, "\n"), "postRKE2Commands": strings.Join(config.PostRKE2Commands, "\n"),
		"agentConfig.additionalUserData": extra.Config + "\n" + strings.Join(joinPairs(extra.Data, ":\n"), "\n"),
	}
	for field, text := range texts {
		text = commentLine.ReplaceAllString(text, "")
		rest := sortedKeys(s.files)
		for count := 0; count != len(rest); {
			count = len(rest)
			rest = slices.DeleteFunc(rest, func(target string) bool {
				if !mentions(text, target) {
					return false
				}
				f := s.files[target]
				if content := f.text(); strings.HasPrefix(content, "#!") || slices.Contains([]string{".sh", ".service"}, path.Ext(target)) {
					text += "\n" + commentLine.ReplaceAllString(content, "")
				}
				return true
			})
		}
		texts[field] = text
	}
	return texts
}

// pathWord matches a word that may be a path.
var pathWord = regexp.MustCompile(`[\w./*@+~%-]+`)

// mentions reports whether a text names a file: by its path, by a pattern, relative to a directory, or as a unit.
func mentions(text, target string) bool {
	base := path.Base(target)
	name := strings.TrimSuffix(base, ".service")
	if !strings.Contains(text, name) && !strings.Contains(text, "*") {
		return false
	}
	return slices.ContainsFunc(pathWord.FindAllString(text, -1), func(word string) bool {
		if !strings.Contains(word, "/") {
			// A name without a dot may be any word.
			return strings.Contains(base, ".") && (word == base || word == name)
		}
		matched, _ := path.Match(path.Clean(word), target)
		// The words of $DIR/name and ${DIR}/name are DIR/name and /name.
		return matched || strings.HasSuffix(target, word) || !path.IsAbs(word) && path.Base(word) == base
	})
}

// sedPlaceholder matches a substitution of sed for a word in upper case, such as BAREMETALHOST_UUID in the manifests for
// Metal3. The group contains the word.
var sedPlaceholder = regexp.MustCompile(`\bs[/|#,@][_<%]*([A-Z][A-Z0-9_]{3,})[>%]*[/|#,@]`)

// placeholderObstacle returns the reason if a changed item has a placeholder that a command replaces, and else nothing.
func placeholderObstacle(was, want []string, commands map[string]string) string {
	for _, field := range sortedKeys(commands) {
		for _, match := range sedPlaceholder.FindAllStringSubmatch(commands[field], -1) {
			if differIn(was, want, func(item string) bool { return strings.Contains(item, match[1]) }) {
				return fmt.Sprintf("spec.%s replaces a placeholder in the value at the first boot", field)
			}
		}
	}
	return ""
}
