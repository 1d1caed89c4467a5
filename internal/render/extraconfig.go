package render

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const (
	extraConfigField = "agentConfig.extraConfig"
	// maxExtraValue is the maximum size of one value as JSON, in bytes.
	maxExtraValue = 16 << 10

	externalIPWithCloud = "RKE2 does not start with this key and a cloud provider: remove the key"
)

// extraKey matches a key of extraConfig. RKE2 turns a key into the option --KEY=VALUE, so a key with = or with a leading
// dash would name another option.
var extraKey = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,62}\+?$`)

// addExtra adds the keys of extraConfig. A key with a plus is merged here, so that config.yaml has each key once.
func (s settings) addExtra(in *Input) {
	for _, e := range extraEntries(in) {
		if e.appends {
			e.value = slices.Concat(items(s[e.name]), items(e.value))
		}
		s[e.name] = e.value
	}
}

// extraEntry is a valid key of extraConfig. given is the key as it is written, with the plus.
type extraEntry struct {
	given, name string
	appends     bool
	value       any
}

// extraEntries returns the valid keys of extraConfig, and reports the others. No finding contains a value, because a
// value may be secret.
func extraEntries(in *Input) []extraEntry {
	var entries []extraEntry
	extra := in.Config.AgentConfig.ExtraConfig
	for _, given := range sortedKeys(extra) {
		if !extraKey.MatchString(given) {
			in.refuse(extraConfigField, "a key is not the name of an option: use at most 63 letters, digits and dashes, "+
				"without leading dashes and without a value, for example node-ip")
			continue
		}
		field := fmt.Sprintf("%s[%s]", extraConfigField, given)
		name, appends := strings.CutSuffix(given, "+")
		value, problem := extraValue(in, extra[given].Raw)
		if value == nil && problem == "" {
			continue
		}
		if problem == "" {
			problem = refusedKey(in, name, appends)
		}
		if problem == "" {
			problem = refusedValue(name, value)
		}
		hasCloud := in.Server.CloudProviderName != "" || in.Server.CloudProviderConfigMap != nil
		if problem == "" && name == "node-external-ip" && hasCloud {
			problem = externalIPWithCloud
		}
		if problem != "" {
			in.refuse(field, "%s", problem)
			continue
		}
		if warning := extraWarning(in, name, value); warning != "" {
			in.warn(field, "%s", warning)
		}
		entries = append(entries, extraEntry{given, name, appends, value})
	}
	return entries
}

// extraValue returns a value as string, bool, json.Number or []string, or the reason why the value is invalid. Null, an
// empty string and an empty list mean "not set", and give nil.
func extraValue(in *Input, raw []byte) (value any, problem string) {
	const wrongType = "use a string, a boolean, a number or a list of these; put an item that contains \": \" in quotes"
	if len(raw) == 0 {
		return nil, ""
	}
	if len(raw) > maxExtraValue {
		return nil, fmt.Sprintf("the value has more than %d bytes: use a file in %s.d", maxExtraValue, configPath)
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	if decoder.Decode(&value) != nil {
		return nil, wrongType
	}
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	var texts []string
	for _, item := range list {
		switch item.(type) {
		case nil:
		case string, bool, json.Number:
			if text := extraText(in, fmt.Sprint(item)); text != "" {
				texts = append(texts, text)
			}
		default:
			return nil, wrongType
		}
	}
	switch _, isText := value.(string); {
	case len(texts) == 0:
		return nil, ""
	case isList:
		return texts, ""
	case isText:
		return texts[0], ""
	default:
		return value, ""
	}
}

// extraText returns a text without the white space that RKE2 also removes, and with marks for the expressions of
// cloud-init.
func extraText(in *Input, text string) string {
	if in.instanceData != nil {
		text = in.instanceData.takeFromText(text)
	}
	return strings.TrimSpace(strings.TrimPrefix(text, byteOrderMark))
}

// items returns a value of config.yaml as a list.
func items(value any) []string {
	switch v := value.(type) {
	case nil:
		return nil
	case []string:
		return v
	default:
		return []string{fmt.Sprint(v)}
	}
}

// refusedValue returns the reason why RKE2 does not accept a value, empty for a valid value and for an unknown key.
func refusedValue(name string, value any) string {
	known, ok := keyTable[name]
	if !ok {
		return ""
	}
	text := fmt.Sprint(value)
	number, isNumber := value.(json.Number)
	_, isText := value.(string)
	fits := known.kind.fits(value)
	switch {
	case isText && isMarked(text):
		return "" // Only the machine knows the value.
	case known.kind == flagKey && isText:
		_, err := strconv.ParseBool(text)
		fits = err == nil
	case isNumber:
		fits = known.kind.fits(text)
	}
	if !fits {
		return fmt.Sprintf("RKE2 requires %s: correct the value", known.kind)
	}
	switch name {
	case "egress-selector-mode":
		if !slices.Contains([]string{"agent", "cluster", "pod", "disabled"}, text) {
			return "RKE2 requires agent, cluster, pod or disabled: correct the value"
		}
	case "write-kubeconfig-mode":
		// YAML has turned 0644 into 420 before the value arrives.
		mode, err := strconv.ParseUint(text, 8, 12)
		lostItsZero := number != "" && mode < 0o600
		if err != nil || lostItsZero {
			return `RKE2 requires octal digits: put the mode in quotes, for example "0640"`
		}
	}
	return ""
}

// extraWarning returns a warning about a key that is written to config.yaml, empty if there is none.
func extraWarning(in *Input, name string, value any) string {
	known, ok := keyTable[name]
	if !ok {
		return unknownKey(in, name)
	}
	if first, ok := known.startsAt(in.Version); !ok && !in.Version.IsZero() {
		return fmt.Sprintf("RKE2 %s ignores this key: use %s or later", in.Version, first)
	}
	text := strings.Join(items(value), ",")
	switch {
	case in.instanceData == nil && strings.Contains(text, "{{"):
		return "the expression is not evaluated, because only cloud-init evaluates expressions: use the value"
	case name == "secrets-encryption":
		return "has no effect, because RKE2 always encrypts Secrets"
	}
	return ""
}
