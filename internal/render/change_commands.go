package render

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

// The user's commands run only at the first boot. A file or value that they edit would lose the edit in place.

// firstBootTexts returns what runs at the first boot, by field: commands, units and scripts, but no other content.
func firstBootTexts(s *hostState) map[string]string {
	config, extra := &s.in.Config, &s.in.Config.AgentConfig.AdditionalUserData
	var userData []string
	var budget yamlsize.Budget
	for key, text := range extra.Data {
		userData = append(userData, programsIn(key, parsed(&budget, text), false)...)
	}
	userData = append(userData, programsIn("", parsed(&budget, extra.Config), false)...)
	slices.Sort(userData)
	texts := map[string]string{
		"preRKE2Commands": strings.Join(config.PreRKE2Commands, "\n"), "postRKE2Commands": strings.Join(config.PostRKE2Commands, "\n"),
		"agentConfig.additionalUserData": strings.Join(userData, "\n"),
	}
	var scripts strings.Builder
	for _, target := range sortedKeys(s.files) {
		if f := s.files[target]; strings.HasPrefix(f.text(), "#!") || slices.Contains([]string{".sh", ".service"}, path.Ext(target)) {
			scripts.WriteString("\n" + f.text())
		}
	}
	texts["files"] = scripts.String()
	for field, text := range texts {
		texts[field] = commentLine.ReplaceAllString(text, "")
	}
	return texts
}

// parsed returns the value of user data, nil if the data are invalid.
func parsed(budget *yamlsize.Budget, text string) (value any) {
	if budget.Take(text) != nil || yaml.Unmarshal([]byte(text), &value) != nil {
		return nil
	}
	return value
}

// programsIn returns the units, commands and scripts in a part of a cloud-config, or of a config for Butane or Ignition.
func programsIn(key string, value any, runs bool) []string {
	runs = runs || key == "systemd" || key == "bootcmd"
	var out []string
	switch v := value.(type) {
	case string:
		if runs || strings.HasPrefix(v, "#!") {
			out = append(out, v)
		}
	case []any:
		for _, item := range v {
			out = append(out, programsIn("", item, runs)...)
		}
	case map[string]any:
		name, _ := v["path"].(string)
		for inner, item := range v {
			isProgram := inner == "contents" && slices.Contains([]string{".sh", ".service"}, path.Ext(name))
			out = append(out, programsIn(inner, item, runs || isProgram)...)
		}
	}
	return out
}

// pathWord matches a word that may be a path.
var pathWord = regexp.MustCompile(`[\w./*@+~%-]+`)

// mentions reports whether a text has the whole path of a file: in one word, as a pattern, or as its directory and its name.
func mentions(text, target string) bool {
	var hasDirectory, hasName bool
	for _, word := range pathWord.FindAllString(text, -1) {
		word = path.Clean(word)
		if matched, _ := path.Match(word, target); matched {
			return true
		}
		hasDirectory = hasDirectory || word == path.Dir(target)
		hasName = hasName || path.Base(word) == path.Base(target)
	}
	return hasDirectory && hasName
}

// sedPlaceholder matches a substitution of sed for a word in upper case, such as BAREMETALHOST_UUID in the manifests for
// Metal3. The group contains the word.
var sedPlaceholder = regexp.MustCompile(`\bs[/|#,@][_<%]*([A-Z][A-Z0-9_]{3,})[>%]*[/|#,@]`)

// placeholderReplacementReason returns the reason if a changed item has a placeholder that a command replaces, and
// else nothing.
func placeholderReplacementReason(was, want []string, commands map[string]string) string {
	for _, field := range sortedKeys(commands) {
		for _, match := range sedPlaceholder.FindAllStringSubmatch(commands[field], -1) {
			if differIn(was, want, func(item string) bool { return strings.Contains(item, match[1]) }) {
				return fmt.Sprintf("spec.%s replaces a placeholder in the value at the first boot", field)
			}
		}
	}
	return ""
}
