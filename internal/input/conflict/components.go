package conflict

import (
	"slices"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
)

const (
	cniKey     = "cni"
	ingressKey = "ingress-controller"
	none       = "none"
	multus     = "multus"
)

// The packaged components (rancher/rke2: pkg/cli, CNIItems and IngressItems).
var (
	networkPlugins     = []string{none, "calico", "canal", "cilium", "flannel"}
	ingressControllers = []string{none, "traefik", "ingress-nginx"}
)

// networkPlugin applies RKE2's rules for cni (rancher/rke2: pkg/cli/cmds, validateCNI).
func (c *checker) networkPlugin() {
	items := c.Config.List(cniKey)
	if hasExpression(items) {
		return
	}
	if len(items) == 2 && items[0].Text == multus {
		items = items[1:]
	}
	plugin := effective.Item{Text: "canal"}
	if len(items) > 0 {
		plugin = items[len(items)-1]
	}
	r := c.reading(cniKey)
	switch {
	case len(items) > 1 || plugin.Text == multus:
		r.refuse(plugin.Field, "RKE2 does not start with this list: use one network plugin, or multus followed by one network plugin")
	case !slices.Contains(networkPlugins, plugin.Text):
		r.refuse(plugin.Field, "RKE2 does not start with this network plugin: use one of %s", strings.Join(networkPlugins, ", "))
	case c.needsKubeProxy(plugin.Text) && c.Config.IsTrue("disable-kube-proxy"):
		r.warn(c.Config.Value("disable-kube-proxy").Field, "without kube-proxy, no Service works with the network plugin %s: "+
			"keep kube-proxy, install your own, or use cilium or calico in its place", plugin.Text)
	}
	if plugin.Text == "flannel" && strings.HasPrefix(c.Config.Value("profile").Text, "cis") {
		r.warn(plugin.Field, "the network policies of the CIS profile have no effect with flannel: use canal, calico or cilium")
	}
}

// ingress names the ingress controllers that RKE2 does not install.
func (c *checker) ingress() {
	items := c.Config.List(ingressKey)
	r := c.reading(ingressKey)
	for _, item := range items {
		switch {
		case item.Expression:
		case !slices.Contains(ingressControllers, item.Text):
			r.refuse(item.Field, "RKE2 has no such ingress controller: use one of %s", strings.Join(ingressControllers, ", "))
		case item.Text == none && len(items) > 1:
			r.warn(item.Field, "none has no effect beside another ingress controller: remove one of the two")
		case c.Config.Contains("disable", "rke2-"+item.Text):
			r.warn(item.Field, "%s is not installed, because the chart rke2-%[1]s is disabled: use none, or enable the chart", item.Text)
		}
	}
}

// profile applies RKE2's rule for the CIS profile (rancher/rke2: pkg/cli/cmds, setCISFlags).
func (c *checker) profile() {
	const key = "protect-kernel-defaults"
	given := c.Config.Value(key)
	if on, err := strconv.ParseBool(given.Text); err == nil && !on && c.Config.Value("profile").Text == "cis" {
		c.reading("profile", key).refuse(given.Field, "RKE2 does not start, because the CIS profile requires %s: remove the key", key)
	}
}

// needsKubeProxy reports whether RKE2 installs a network plugin that can't replace kube-proxy.
func (c *checker) needsKubeProxy(plugin string) bool {
	return (plugin == "canal" || plugin == "flannel") && !c.Config.Contains("disable", "rke2-"+plugin)
}
