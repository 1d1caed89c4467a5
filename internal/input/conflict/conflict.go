// Package conflict finds the settings of a node that can't work together, or that have no effect: networks, packaged
// components, arguments of the API server, proxies and registries. The rules read the effective configuration, so the
// notation of a key does not matter.
//
// No finding contains a text of the user that could be secret: only parsed addresses and names of registries.
package conflict

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
	"github.com/drover-project/drover/internal/input/script"
)

// Node is what the rules know about a node.
type Node struct {
	// Config is what RKE2 reads. A worker also has the keys that it receives from the servers. An item with an expression
	// stands for any value.
	Config effective.Config
	// Server and Agent say which service the node may run. Both are true if the role is unknown.
	Server, Agent bool
	// Minor and Patch are the version of Kubernetes, 0 if unknown.
	Minor, Patch int
	// Cluster is zero if the Cluster is unknown.
	Cluster Cluster
	// Files are the user's files, sorted by path.
	Files []File
	// Scripts are the user's texts that can change the configuration before RKE2 starts.
	Scripts script.All
	// Environment contains the variables of the service that come from fields.
	Environment map[string]effective.Item
	// Registries is the content of privateRegistriesConfig.
	Registries Registries
}

// Cluster contains the fields of the Cluster that are no key of config.yaml.
type Cluster struct {
	// EndpointHost has no brackets.
	EndpointHost, Domain string
	APIServerPort        int
}

// File is a file of the spec.
type File struct {
	effective.File
	// Text is the decoded content.
	Text string
	// Unknown is true if the content is in another object, or if cloud-init changes the content.
	Unknown bool
}

// Finding is a setting that can't work or has no effect.
type Finding struct {
	// Field is as in effective.Item.
	Field string
	// Text describes the problem and its solution.
	Text string
	// Fatal is true if RKE2 or a component of the control plane certainly does not start.
	Fatal bool
	// MayBeFatal is true if that depends on what the rules can't see, such as the host or the effect of a command.
	MayBeFatal bool
}

// Find applies all rules. The order of the findings is stable.
func Find(node Node) []Finding {
	c := &checker{Node: node}
	c.networks()
	if c.isServer() {
		c.clusterFields()
		c.networkPlugin()
		c.ingress()
		c.apiServer()
	}
	c.profile()
	c.proxy()
	c.registries()
	return c.found
}

type checker struct {
	Node
	found []Finding
}

func (c *checker) isServer() bool { return c.Server && !c.Agent }

// rule adds the findings of a rule that has read some keys.
type rule struct {
	*checker
	keys []string
	// guesses is true if the rule assumes a property of the host. No finding is then fatal.
	guesses bool
}

// reading returns a rule whose result depends on keys.
func (c *checker) reading(keys ...string) rule { return rule{checker: c, keys: keys} }

// warn reports a setting that has no effect or probably can't work, unless RKE2 may read other values.
func (r rule) warn(field, format string, args ...any) {
	if !slices.ContainsFunc(r.keys, r.mayDiffer) {
		r.found = append(r.found, Finding{Field: field, Text: fmt.Sprintf(format, args...)})
	}
}

// doubt reports a setting with which the node does not start on some hosts, unless RKE2 may read other values.
func (r rule) doubt(field, format string, args ...any) {
	if !slices.ContainsFunc(r.keys, r.mayDiffer) {
		r.found = append(r.found, Finding{Field: field, Text: fmt.Sprintf(format, args...), MayBeFatal: true})
	}
}

// refuse reports a setting with which the node can't start. If RKE2 may read other values, the finding is not fatal.
func (r rule) refuse(field, format string, args ...any) {
	f := Finding{Field: field, Text: fmt.Sprintf(format, args...), Fatal: !r.guesses}
	if at := slices.IndexFunc(r.keys, r.mayDiffer); at >= 0 {
		f.Text = "unless other files or commands change " + r.keys[at] + ", " + f.Text
		f.Fatal = false
	}
	f.MayBeFatal = !f.Fatal
	r.found = append(r.found, f)
}

// mayDiffer reports whether a file or a command may give a key another value.
func (c *checker) mayDiffer(key string) bool {
	items := c.Config.List(key)
	if len(items) == 0 && len(c.Config.Unread) > 0 {
		return true
	}
	return c.Scripts.Set(key) || slices.ContainsFunc(items, func(item effective.Item) bool {
		// sed needs a backslash before a slash, so a script may name only the address of a range.
		beforeSlash, _, _ := strings.Cut(item.Text, "/")
		return item.Doubtful || c.Scripts.MayReplace(key, beforeSlash)
	})
}

// file returns the user's file at a path.
func (c *checker) file(path string) (File, bool) {
	at := slices.IndexFunc(c.Files, func(f File) bool { return f.Path == path })
	if at < 0 {
		return File{}, false
	}
	return c.Files[at], true
}

func hasExpression(items []effective.Item) bool {
	return slices.ContainsFunc(items, func(item effective.Item) bool { return item.Expression })
}
