package render

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"time"

	"github.com/drover-project/drover/internal/release"
	"github.com/drover-project/drover/internal/version"
)

// keyKind is the type of a value in config.yaml.
type keyKind int

const (
	textKey keyKind = iota + 1
	flagKey
	numberKey
	durationKey
	listKey
)

// String returns the description of the type for messages.
func (k keyKind) String() string {
	switch k {
	case textKey:
		return "a string"
	case flagKey:
		return "true or false"
	case numberKey:
		return "a whole number"
	case durationKey:
		return "a duration such as 10m"
	case listKey:
		return "a list of strings"
	default:
		return "nothing"
	}
}

// key describes one key of config.yaml.
type key struct {
	kind keyKind
	// serversOnly keys are not valid for agents.
	serversOnly bool
	// since is empty if all covered releases have the key.
	since release.Start
}

// checkSettings validates config.yaml. RKE2 does not start with a value of the wrong type, and ignores an unknown key
// with a log message.
func checkSettings(in *Input, s settings) {
	checkRelease(in)
	if dir := in.Config.AgentConfig.DataDir; dir != "" && !path.IsAbs(dir) {
		in.refuse("agentConfig.dataDir", "%q is not absolute: use an absolute path", dir)
	}
	if !in.Version.IsZero() && !release.Covers(in.Version) {
		return
	}
	for _, name := range sortedKeys(s) {
		if text := checkKey(in.Role, in.Version, name, s[name]); text != "" {
			in.refuse(sourceOf(name), "%s", text)
		}
	}
}

// checkKey returns the error about one key, empty if the key is valid. The message never contains the value of a string
// key, because the value may be secret.
func checkKey(role Role, v version.Version, name string, value any) string {
	known, ok := keyTable[name]
	if !ok {
		return fmt.Sprintf("RKE2 %s does not support the key %s of config.yaml: remove the field", v, name)
	}
	if first, ok := known.startsAt(v); !ok {
		return fmt.Sprintf("RKE2 %s does not support the key %s of config.yaml yet: remove the field, or use %s or later",
			v, name, first)
	}
	if known.serversOnly && role == Worker {
		return fmt.Sprintf("the key %s of config.yaml is valid for servers only: remove the field from the worker's config", name)
	}
	if !known.kind.fits(value) {
		if given, ok := value.(string); ok && (known.kind == numberKey || known.kind == durationKey) {
			return fmt.Sprintf("the key %s of config.yaml requires %s, not %q: correct the field", name, known.kind, given)
		}
		return fmt.Sprintf("the key %s of config.yaml requires %s, not a value of type %T: correct the field",
			name, known.kind, value)
	}
	return ""
}

// startsAt reports whether a release supports the key, and returns the first release that does.
func (k key) startsAt(v version.Version) (string, bool) {
	if k.since.IsReached(v) {
		return "", true
	}
	return k.since.Next(v), false
}

// fits reports whether RKE2 accepts the value. Numbers and durations may be strings, and a string is also valid for a
// list, with commas between the items.
func (k keyKind) fits(value any) bool {
	switch v := value.(type) {
	case bool:
		return k == flagKey
	case int:
		return k == numberKey
	case []string:
		return k == listKey
	case string:
		switch k {
		case textKey, listKey:
			return true
		case numberKey:
			_, err := strconv.Atoi(v)
			return err == nil
		case durationKey:
			_, err := time.ParseDuration(v)
			return err == nil
		default:
			return false
		}
	}
	return false
}

// sourceOf returns the API field or other source of a key.
func sourceOf(name string) string {
	return cmp.Or(fieldOf(name, false), configPath)
}
