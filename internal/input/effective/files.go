package effective

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// File is a file of the spec.
type File struct {
	// Field is as in "files[2]", and Path the path on the host.
	Field, Path string
}

// ShortKeys contains the short names of keys, which RKE2 also accepts.
var ShortKeys = map[string]string{
	"c": "config", "d": "data-dir", "i": "node-ip", "l": "log", "o": "write-kubeconfig", "s": "server", "t": "token",
}

// KeyOf returns the name of a key as it is written, without the plus and in full.
func KeyOf(given string) string {
	key := strings.TrimSuffix(given, "+")
	return cmp.Or(ShortKeys[key], key)
}

// Entry is a key of a file as it is written, with its value as a YAML parser returns it.
type Entry struct {
	Key   string
	Value any
}

// Read adds the next file of config.yaml.d.
func (c *Config) Read(f File, entries ...Entry) {
	c.Files = append(c.Files, f.Path)
	for _, k := range entries {
		given := strings.TrimSpace(k.Key)
		key := KeyOf(given)
		items := itemsOf(k.Value, fmt.Sprintf("%s.content[%s]", f.Field, given), f.Path)
		if strings.HasSuffix(given, "+") {
			c.Append(key, items...)
			continue
		}
		for _, previous := range c.items[key] {
			if !slices.Contains(Texts(items), previous.Text) {
				c.Replaced = append(c.Replaced, Replaced{Item: previous, Key: key, By: f.Path})
			}
		}
		c.Set(key, items...)
	}
}

// Skip adds the next file of config.yaml.d, whose keys are unknown.
func (c *Config) Skip(u Unread) {
	c.Unread = append(c.Unread, u)
	c.Edit(func(item *Item) { item.Doubtful = true })
}

func itemsOf(value any, field, file string) []Item {
	list, isList := value.([]any)
	if !isList {
		list = []any{value}
	}
	var items []Item
	for i, v := range list {
		item := Item{Text: strings.TrimSpace(fmt.Sprint(v)), Field: field, File: file}
		if isList {
			item.Field += fmt.Sprintf("[%d]", i)
		}
		if v != nil && item.Text != "" {
			items = append(items, item)
		}
	}
	return items
}

// KubeletFile is a KubeletConfiguration.
type KubeletFile struct {
	File
	// Keys is nil if the content is unknown.
	Keys map[string]any
}

// Kubelet returns a setting of the kubelet, which is an argument or a key of its files. An argument overrides the files.
func (c Config) Kubelet(argument, key string) (Item, bool) {
	if item, isSet := c.Argument("kubelet-arg", argument); isSet {
		return item, true
	}
	for _, f := range slices.Backward(c.KubeletFiles) {
		if value, isSet := f.Keys[key]; isSet {
			return Item{Text: fmt.Sprint(value), Field: fmt.Sprintf("%s.content[%s]", f.Field, key), File: f.Path}, true
		}
	}
	return Item{}, false
}
