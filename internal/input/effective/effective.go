// Package effective contains the configuration of a node as RKE2 reads it: config.yaml, then the files in
// config.yaml.d in the order of their names (k3s-io/k3s: pkg/configfilearg). A rule that asks a Config gives one result,
// in whichever notation a user has written a key.
package effective

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Item is the value of a key, or one item of a list.
type Item struct {
	// Text is not empty, and has no white space around it.
	Text string
	// Field is where the user has written the item, as in "agentConfig.nodeLabels[1]", "agentConfig.extraConfig[node-ip][0]"
	// or "files[2].content[node-ip][0]". A field of another object begins with the kind, as in "Cluster spec.…".
	Field string
	// File is the path of the file with the item, empty for config.yaml.
	File string
	// Added is true if the item is not written in the spec of the node, but comes from another object or from Drover.
	Added bool
	// Expression is true if cloud-init replaces a part of the text.
	Expression bool
	// Doubtful is true if a later file, whose content is unknown, may replace the item.
	Doubtful bool
}

// Config is the configuration of one node. The zero value has no keys.
type Config struct {
	items map[string][]Item
	// Replaced are the items that RKE2 does not read, because a file sets their key again.
	Replaced []Replaced
	// OfServers are the items that a worker does not read, because only servers have their key.
	OfServers []Item
	// Files are the paths of the files in config.yaml.d whose keys are known, and Unread are the others.
	Files  []string
	Unread []Unread
	// KubeletFiles are the configuration files of the kubelet. A later file overrides an earlier one.
	KubeletFiles []KubeletFile
}

// Replaced is an item without effect.
type Replaced struct {
	Item
	// Key is the key of the item, and By the path of the file that sets the key again.
	Key, By string
}

// Unread is a file in config.yaml.d that may set any key.
type Unread struct {
	Field, File string
	// Invalid is true if the content is known, and is no YAML that RKE2 can read.
	Invalid bool
}

// Set replaces the items of a key.
func (c *Config) Set(key string, items ...Item) {
	if c.items == nil {
		c.items = map[string][]Item{}
	}
	c.items[key] = items
}

// Append adds items to a key, as a key with a plus does.
func (c *Config) Append(key string, items ...Item) {
	c.Set(key, slices.Concat(c.items[key], items)...)
}

// Keys returns the keys that have an item, sorted.
func (c Config) Keys() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(c.items)), func(key string) bool { return !c.Has(key) })
}

// Has reports whether a key has an item.
func (c Config) Has(key string) bool { return len(c.items[key]) > 0 }

// Items returns the items of a key as they are written.
func (c Config) Items(key string) []Item { return c.items[key] }

// List returns the items of a key that RKE2 also splits at commas, such as disable, cni, tls-san and cluster-cidr.
func (c Config) List(key string) []Item {
	var out []Item
	for _, item := range c.items[key] {
		if item.Expression {
			out = append(out, item)
			continue
		}
		for item.Text = range strings.SplitSeq(item.Text, ",") {
			out = append(out, item)
		}
	}
	return out
}

// Value returns the item of a key that is no list, the zero value if the key is not set. Of several items, the last counts.
func (c Config) Value(key string) Item {
	if items := c.items[key]; len(items) > 0 {
		return items[len(items)-1]
	}
	return Item{}
}

// IsTrue reports whether a key is set to true.
func (c Config) IsTrue(key string) bool {
	on, _ := strconv.ParseBool(c.Value(key).Text)
	return on
}

// Contains reports whether the List of a key has a text.
func (c Config) Contains(key, text string) bool { return slices.Contains(Texts(c.List(key)), text) }

// Argument returns the last argument of a component with a name. The text of the item is the value of the argument,
// "true" for an argument without a value. key is the key with the arguments, such as kubelet-arg.
func (c Config) Argument(key, name string) (Item, bool) {
	for _, item := range slices.Backward(c.items[key]) {
		if given, value := Split(item.Text); given == name {
			if !strings.Contains(item.Text, "=") {
				value = "true"
			}
			item.Text = value
			return item, true
		}
	}
	return Item{}, false
}

// Split returns the name and value of an argument, as RKE2 (k3s-io/k3s: pkg/util, GetArgs) and Kubernetes read them.
func Split(argument string) (name, value string) {
	name, value, _ = strings.Cut(strings.TrimLeft(argument, "- "), "=")
	return strings.ReplaceAll(strings.TrimRight(name, "+-"), "_", "-"), value
}

// Texts returns the texts of items.
func Texts(items []Item) []string {
	var out []string
	for _, item := range items {
		out = append(out, item.Text)
	}
	return out
}

// Edit changes each item, also those that RKE2 does not read.
func (c *Config) Edit(change func(*Item)) {
	for _, items := range c.items {
		for i := range items {
			change(&items[i])
		}
	}
	for i := range c.OfServers {
		change(&c.OfServers[i])
	}
	for i := range c.Replaced {
		change(&c.Replaced[i].Item)
	}
}

// Unused returns why no program reads a key of a component, empty if the component runs.
func (c Config) Unused(key string) string {
	const disabled = "the component is disabled"
	of := func(component string) bool {
		setting, found := strings.CutPrefix(key, component+"-")
		return found && slices.Contains([]string{"arg", "image", "extra-env", "extra-mount"}, setting)
	}
	ofCloud := of("cloud-controller-manager") || of("kube-cloud-controller-manager")
	switch {
	case of("kube-proxy") && c.IsTrue("disable-kube-proxy"), of("kube-scheduler") && c.IsTrue("disable-scheduler"):
		return disabled
	case ofCloud && c.Has("cloud-provider-name"):
		return "cloudProviderName replaces the cloud controller of RKE2"
	case ofCloud && c.IsTrue("disable-cloud-controller"):
		return disabled
	case of("etcd") && c.Has("datastore-endpoint"):
		return "the datastore is external"
	default:
		return ""
	}
}
