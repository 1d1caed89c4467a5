package release

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"sync"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/version"
)

// The facts that a condition can ask for in place of a key of config.yaml.
const (
	// KubeletFile has the settings and the feature gates in the kubelet's configuration files, each as name=value.
	KubeletFile = "kubelet-file"
	// AirGapped is true or false.
	AirGapped = "air-gapped"
	// Cgroup is the version of the host's control groups, 1 or 2.
	Cgroup = "host-cgroup"
	// Kernel is the release of the host's kernel.
	Kernel = "host-kernel"
	// Runtime is the container runtime as a Node reports it, as in containerd://2.1.4.
	Runtime = "host-runtime"
	// HelmCharts are the names of the HelmCharts in kube-system.
	HelmCharts = "cluster-charts"
	// ForeignCRDs are the names of the CRDs that no chart of RKE2 has installed.
	ForeignCRDs = "cluster-crds"
)

var observed = []string{AirGapped, Cgroup, Kernel, Runtime, HelmCharts, ForeignCRDs}

// Condition holds if an item of one of the keys matches the pattern. A host tests the same patterns with awk, so they
// are extended regular expressions of POSIX, without intervals.
type Condition struct {
	// Keys are keys of config.yaml, or facts.
	Keys    []string
	Pattern string
	// LastOf selects the items of one setting, of which only the last counts. Empty if all items count.
	LastOf string
}

func has(key, pattern string) Condition { return Condition{Keys: []string{key}, Pattern: pattern} }

func isSet(key string) Condition { return has(key, ".") }

// lists is the condition for a key whose items RKE2 splits at commas.
func lists(key, names string) Condition { return has(key, "(^|,)("+names+")(,|$)") }

// The notations of strconv.ParseBool.
const (
	yes = "(1|t|T|true|True|TRUE)"
	no  = "(0|f|F|false|False|FALSE)"
)

// Node is what is known about a node with a release.
type Node struct {
	// Version is zero if the release is unknown.
	Version version.Version
	Server  bool
	Config  effective.Config
	// Facts lacks the facts that are unknown.
	Facts map[string][]string
}

// items returns the items of a key or a fact.
func (n *Node) items(key string) (items []effective.Item, known bool) {
	switch {
	case key == KubeletFile:
		return n.kubeletItems(), true
	case slices.Contains(observed, key):
		texts, known := n.Facts[key]
		for _, text := range texts {
			items = append(items, effective.Item{Text: text})
		}
		return items, known
	default:
		return n.Config.Items(key), true
	}
}

func (n *Node) kubeletItems() []effective.Item {
	var items []effective.Item
	for _, f := range n.Config.KubeletFiles {
		gates, _ := f.Keys["featureGates"].(map[string]any)
		for _, keys := range []map[string]any{f.Keys, gates} {
			for _, name := range slices.Sorted(maps.Keys(keys)) {
				items = append(items, effective.Item{Text: fmt.Sprintf("%s=%v", name, keys[name]), Field: f.Field, File: f.Path})
			}
		}
	}
	return items
}

// match is an item for which a condition holds.
type match struct {
	key  string
	item effective.Item
}

// matches returns the items for which a condition holds, and the facts that the answer lacks.
func (n *Node) matches(c Condition) (found []match, unknown []string) {
	var candidates []match
	for _, key := range c.Keys {
		items, known := n.items(key)
		if !known {
			unknown = append(unknown, key)
		}
		for _, item := range items {
			if c.LastOf == "" {
				candidates = append(candidates, match{key, item})
			} else if compiled(c.LastOf).MatchString(item.Text) {
				candidates = []match{{key, item}}
			}
		}
	}
	return slices.DeleteFunc(candidates, func(m match) bool { return !compiled(c.Pattern).MatchString(m.item.Text) }), unknown
}

// patterns contains the patterns of the table that were needed so far.
var patterns sync.Map

func compiled(pattern string) *regexp.Regexp {
	stored, _ := patterns.Load(pattern)
	if expression, isStored := stored.(*regexp.Regexp); isStored {
		return expression
	}
	expression := regexp.MustCompile(pattern)
	patterns.Store(pattern, expression)
	return expression
}
