// Package etcdarg checks the arguments of etcd. RKE2 does not pass them as flags: it guesses a type from each value, and
// writes the value to the configuration file of etcd (k3s-io/k3s: pkg/daemons/executor, ToConfigFile). etcd does not
// start if the type is wrong, and ignores unknown names. No result contains a value.
package etcdarg

import (
	"fmt"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/input/yamlsize"
)

// Config contains the settings that etcd receives.
type Config struct {
	minor  int
	values map[string]string
}

// ofRKE2 are the settings of RKE2 that other settings must fit (k3s-io/k3s: pkg/etcd, cluster).
var ofRKE2 = []string{
	"heartbeat-interval=500", "election-timeout=5000", "experimental-initial-corrupt-check=true",
	"experimental-watch-progress-notify-interval=5000000000",
}

// New returns the settings of etcd 3.minor with all arguments of a server. With the minor version 0, a name of any
// version counts as known.
func New(arguments []string, minor int) Config {
	c := Config{minor: minor, values: map[string]string{}}
	for _, all := range [][]string{ofRKE2, arguments} {
		for _, argument := range all {
			if name, value, ok := split(argument); ok {
				c.values[name] = value
			}
		}
	}
	return c
}

// split returns the name in lower case, because etcd ignores the case.
func split(argument string) (name, value string, ok bool) {
	name, value, ok = strings.Cut(strings.TrimSpace(argument), "=")
	return strings.ToLower(strings.TrimLeft(name, "-")), value, ok
}

// Fatal returns why etcd does not start, or loses its cluster, with one of the arguments, empty if no reason is known.
func (c Config) Fatal(argument string) string {
	name, value, ok := split(argument)
	s, known := settings[name]
	if !ok || !known || !s.in(c.minor) {
		return ""
	}
	if c.values[name] != value {
		return "" // the last argument with a name counts
	}
	if name == "force-new-cluster" && strings.EqualFold(value, "true") {
		return "with force-new-cluster, etcd drops all other members at each start, and the cluster splits: remove the argument"
	}
	advice := wrongKind(name, s.kind, value)
	if advice == "" {
		advice = c.wrongValue(name, value)
	}
	if advice == "" {
		return ""
	}
	return fmt.Sprintf("etcd does not start with this value of %s: %s", name, advice)
}

// Removed returns a message if etcd has removed the name of an argument, and else nothing.
func (c Config) Removed(argument string) string {
	name, _, ok := split(argument)
	s := settings[name]
	if !ok || s.until == 0 || c.minor < s.until {
		return ""
	}
	advice := "remove the argument"
	if _, exists := settings[strings.TrimPrefix(name, experimental)]; exists && strings.HasPrefix(name, experimental) {
		advice = "use " + strings.TrimPrefix(name, experimental)
	}
	for gateName, g := range gates {
		if g.previous == name {
			advice = "use the feature gate " + gateName
		}
	}
	return fmt.Sprintf("etcd 3.%d has removed %s, and ignores the argument: %s", s.until, name, advice)
}

// Knows reports whether etcd reads the name of an argument.
func (c Config) Knows(argument string) bool {
	name, _, _ := split(argument)
	s, known := settings[name]
	return known && s.in(c.minor)
}

// SetsClientURL reports whether an argument replaces the client URL that RKE2 builds from the address of the host.
func SetsClientURL(argument string) bool {
	name, _, ok := split(argument)
	return ok && name == "advertise-client-urls"
}

// written returns the type with which RKE2 writes a value. RKE2 writes a duration as text. An empty value is an empty list.
func written(value string) kind {
	if _, err := strconv.Atoi(value); err == nil {
		return number
	}
	if yamlsize.Fits(value) && yaml.Unmarshal([]byte(value), &[]string{}) == nil {
		return list
	}
	if strings.EqualFold(value, "true") || strings.EqualFold(value, "false") {
		return boolean
	}
	return text
}

// wrongKind returns advice if a value does not get the type of its setting.
func wrongKind(name string, want kind, value string) string {
	got := written(value)
	switch {
	case got == want, got == number && want == duration:
		return ""
	case got == number && want == count && !strings.HasPrefix(value, "-"):
		return ""
	case name == "auto-compaction-retention":
		return "RKE2 writes a number where etcd needs text: use a duration such as 1h. For the mode revision, add ns to the number of revisions, as in 1000ns"
	}
	return map[kind]string{
		text:     "RKE2 writes a number, true, false, a list or an empty value with another type than the text that etcd needs",
		number:   "use a whole number without a unit",
		count:    "use a whole number from 0, without a unit",
		duration: "RKE2 writes a duration as text, which etcd can't read: use a number of nanoseconds, such as 5000000000 for 5s",
		boolean:  "use true or false",
		list:     "use a list in brackets, such as [a,b]",
		object:   "an argument can't set this section of the configuration",
	}[want]
}
