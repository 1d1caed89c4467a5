package conflict

import (
	"net/netip"
	"slices"
	"strings"
)

// The keys of config.yaml about networks.
const (
	podsKey        = "cluster-cidr"
	servicesKey    = "service-cidr"
	nodeIPKey      = "node-ip"
	externalIPKey  = "node-external-ip"
	advertiseKey   = "advertise-address"
	dnsKey         = "cluster-dns"
	apiServerArgs  = "kube-apiserver-arg"
	controllerArgs = "kube-controller-manager-arg"
)

// ranges are the address ranges of a key. A single address is a range with all bits.
type ranges struct {
	key, field string
	list       []netip.Prefix
	// unknown is true if an item is an expression or invalid. The list is then empty.
	unknown bool
	// isDefault is true if the list is RKE2's default, and isGuess if that default depends on the host.
	isDefault, isGuess bool
}

func (r ranges) isSet() bool { return len(r.list) > 0 && !r.isDefault }

func (r ranges) isUnset() bool { return !r.unknown && !r.isSet() }

func (r ranges) startsWithIPv6() bool { return len(r.list) > 0 && r.list[0].Addr().Is6() }

func (r ranges) has(family string) bool {
	return slices.ContainsFunc(r.list, func(p netip.Prefix) bool { return familyOf(p) == family })
}

func (r ranges) isDualStack() bool { return r.has(ipv4) && r.has(ipv6) }

// repeatsFamily reports whether two ranges have the same family.
func (r ranges) repeatsFamily() bool {
	return len(r.list) > 2 || (len(r.list) == 2 && !r.isDualStack())
}

func (r ranges) contains(address netip.Addr) bool {
	return slices.ContainsFunc(r.list, func(p netip.Prefix) bool { return p.Contains(address) })
}

// String returns the ranges for a message.
func (r ranges) String() string {
	var texts []string
	for _, p := range r.list {
		texts = append(texts, p.String())
	}
	if r.isDefault {
		return "RKE2's default " + strings.Join(texts, ", ")
	}
	return strings.Join(texts, ", ")
}

const (
	ipv4 = "IPv4"
	ipv6 = "IPv6"
)

func familyOf(p netip.Prefix) string {
	if p.Addr().Is6() {
		return ipv6
	}
	return ipv4
}

// rangesOf parses a key with ranges. field is where a user sets the key that has no item.
func (c *checker) rangesOf(key, field string) ranges {
	r := ranges{key: key, field: field}
	for _, item := range c.Config.List(key) {
		r.field = item.Field
		p, err := netip.ParsePrefix(item.Text)
		if err != nil {
			if !item.Expression && c.isServer() {
				c.reading(key).refuse(item.Field, "RKE2 does not start, because an item of %s is no address range: "+
					"use ranges such as 10.42.0.0/16, without spaces around commas", key)
			}
			return ranges{key: key, unknown: true}
		}
		r.list = append(r.list, p.Masked())
	}
	return r
}

// addressesOf parses a key with addresses. Admission has the rules for their syntax.
func (c *checker) addressesOf(key string) ranges {
	r := ranges{key: key}
	for i, item := range c.Config.List(key) {
		address, err := netip.ParseAddr(item.Text)
		if err != nil {
			return ranges{key: key, unknown: true}
		}
		if i == 0 {
			r.field = item.Field
		}
		address = address.Unmap()
		r.list = append(r.list, netip.PrefixFrom(address, address.BitLen()))
	}
	return r
}

// orDefault returns RKE2's default for ranges that are not set. The default has the family of the node's first address
// (k3s-io/k3s: pkg/util, GetDefaultAddresses). Without node-ip, the host decides and the ranges stay empty.
func (r ranges) orDefault(node ranges, forIPv4, forIPv6 string) ranges {
	if !r.isUnset() || !node.isSet() {
		return r
	}
	r.list = []netip.Prefix{netip.MustParsePrefix(forIPv4)}
	r.isDefault = true
	if node.startsWithIPv6() {
		r.list[0] = netip.MustParsePrefix(forIPv6)
	}
	return r
}

// orUsual returns the default of a host with an IPv4 address for ranges that the host decides.
func (r ranges) orUsual(forIPv4 string) ranges {
	if r.isUnset() && len(r.list) == 0 {
		r.list = []netip.Prefix{netip.MustParsePrefix(forIPv4)}
		r.isDefault = true
		r.isGuess = true
	}
	return r
}

// RKE2's ranges for a host with an IPv4 address.
const (
	defaultPods     = "10.42.0.0/16"
	defaultServices = "10.43.0.0/16"
)

// network contains the ranges of a cluster and the addresses of a node.
type network struct{ pods, services, node ranges }

func (c *checker) network() network {
	node := c.addressesOf(nodeIPKey)
	return network{
		pods:     c.rangesOf(podsKey, podsField).orDefault(node, defaultPods, "fd00:42::/56"),
		services: c.rangesOf(servicesKey, servicesField).orDefault(node, defaultServices, "fd00:43::/112"),
		node:     node,
	}
}

func (c *checker) networks() {
	n := c.network()
	c.nodeFamilies(n)
	if !c.isServer() {
		return
	}
	if c.sameFamilies(n) {
		c.advertisedFamily(n)
	}
	c.serviceSizes(n.services)
	if !n.pods.has(ipv6) && !n.services.has(ipv6) {
		n.pods = n.pods.orUsual(defaultPods)
		n.services = n.services.orUsual(defaultServices)
	}
	c.podSizes(n.pods)
	c.overlaps(n)
	c.dnsAddress(n.services)
}

// sameFamilies reports whether pods and Services may have the same families in the same order, which RKE2 requires
// (k3s-io/k3s: pkg/agent, run).
func (c *checker) sameFamilies(n network) bool {
	set, other := n.pods, n.services
	if !set.isSet() {
		set, other = other, set
	}
	r := c.reading(podsKey, servicesKey)
	if other.isDefault {
		r = c.reading(podsKey, servicesKey, nodeIPKey)
	}
	const advice = "give pods and Services the same IP families, in the same order"
	switch {
	case !set.isSet() || other.unknown:
		return true
	case other.isUnset() && set.isDualStack():
		c.reading(podsKey, servicesKey).refuse(other.field, "RKE2 does not start, because %s is not set and %s has both IP families (%s): %s",
			other.key, set.field, set, advice)
	case len(other.list) == 0:
		if set.startsWithIPv6() && n.node.isUnset() {
			c.reading(other.key, nodeIPKey).doubt(other.field, "is not set, so RKE2 uses an IPv4 range on a host with an IPv4 address, "+
				"and does not start with %s of %s: set an IPv6 range", set, set.field)
		}
		return true
	case set.isDualStack() != other.isDualStack() || set.startsWithIPv6() != other.startsWithIPv6():
		r.refuse(other.field, "RKE2 does not start with %s %s and %s %s of %s: %s", other.key, other, set.key, set, set.field, advice)
	default:
		return true
	}
	return false
}

// nodeFamilies requires an address of the node for each family of the pods (k3s-io/k3s: pkg/agent, run).
func (c *checker) nodeFamilies(n network) {
	if !n.node.isSet() {
		return
	}
	for _, family := range []string{ipv4, ipv6} {
		if n.pods.isSet() && n.pods.has(family) && !n.node.has(family) {
			c.reading(nodeIPKey, podsKey).refuse(n.node.field, "RKE2 does not start, because node-ip has no %s address and %s has an %[1]s range (%[3]s): "+
				"set one address for each IP family of the pods", family, n.pods.field, n.pods)
		}
	}
	if n.node.repeatsFamily() {
		c.reading(nodeIPKey).doubt(n.node.field, "the kubelet accepts only one address of each IP family: remove the other addresses")
	}
}

// advertisedFamily requires that kube-apiserver advertises an address of the first family of the Services
// (kubernetes/kubernetes: cmd/kube-apiserver/app/options). RKE2 takes the first address of three keys.
func (c *checker) advertisedFamily(n network) {
	if len(n.services.list) == 0 || c.hasArgument(apiServerArgs, "advertise-address", "service-cluster-ip-range", "endpoint-reconciler-type") {
		return
	}
	keys, family := []string{servicesKey, apiServerArgs}, familyOf(n.services.list[0])
	if n.services.isDefault {
		keys = append(keys, nodeIPKey)
	}
	for _, key := range []string{advertiseKey, externalIPKey, nodeIPKey} {
		keys = append(keys, key)
		given := c.addressesOf(key)
		if given.isUnset() {
			continue
		}
		if given.isSet() && familyOf(given.list[0]) != family {
			c.reading(keys...).refuse(given.field, "kube-apiserver does not start, because it advertises %s and the first range of %s is %s: "+
				"begin %s with an %s address", given.list[0].Addr(), n.services.field, n.services.list[0], key, family)
		}
		return
	}
	if n.services.isDualStack() && family == ipv6 {
		c.reading(keys...).doubt(n.services.field, "begins with IPv6, and kube-apiserver does not start if it advertises the host's IPv4 address: "+
			"set node-ip with the IPv6 address first, or begin pods and Services with IPv4")
	}
}

// hasArgument reports whether a component may have one of the arguments.
func (c *checker) hasArgument(key string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		_, isSet := c.Config.Argument(key, name)
		return isSet
	})
}

// overlaps warns about addresses with two meanings. No component refuses them.
func (c *checker) overlaps(n network) {
	for _, p := range n.pods.list {
		if at := slices.IndexFunc(n.services.list, p.Overlaps); at >= 0 {
			c.reading(podsKey, servicesKey).warn(n.pods.field, "the pods' range %s overlaps the Services' range %s of %s, so connections reach the wrong target: "+
				"use separate ranges", p, n.services.list[at], n.services.field)
		}
	}
	hosts := []ranges{n.node, c.addressesOf(advertiseKey)}
	if endpoint, err := netip.ParseAddr(c.Cluster.EndpointHost); err == nil {
		hosts = append(hosts, ranges{field: endpointField, list: []netip.Prefix{netip.PrefixFrom(endpoint, endpoint.BitLen())}})
	}
	for _, host := range hosts {
		for _, inner := range []ranges{n.pods, n.services} {
			if at := slices.IndexFunc(host.list, func(p netip.Prefix) bool { return inner.contains(p.Addr()) }); at >= 0 {
				c.reading(inner.key).warn(host.field, "%s is inside %s (%s), so nodes and pods may not reach the address: "+
					"set %s to a range outside the network of the hosts", host.list[at].Addr(), inner.key, inner, inner.field)
			}
		}
	}
}

// dnsAddress warns about an address that the Service of CoreDNS can't get. Another DNS server may have any address.
func (c *checker) dnsAddress(services ranges) {
	dns := c.addressesOf(dnsKey)
	if len(services.list) == 0 || c.Config.Contains("disable", "rke2-coredns") {
		return
	}
	r := c.reading(dnsKey, servicesKey)
	for _, p := range dns.list {
		switch address := p.Addr(); {
		case !services.contains(address):
			r.warn(dns.field, "CoreDNS can't get the address %s, so pods resolve no names: use an address in the Services' range (%s)", address, services)
		case address == services.list[0].Addr() || address == services.list[0].Addr().Next():
			r.warn(dns.field, "CoreDNS can't get the address %s, because the first two addresses of the Services' range are taken: use a later address", address)
		}
	}
}
