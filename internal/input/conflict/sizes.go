package conflict

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/input/effective"
)

// Limits of a range of Services, in bits of an address that are not part of the prefix.
const (
	// leastServiceBits is from kubernetes/kubernetes: pkg/controlplane/apiserver/options, ServiceIPRange.
	leastServiceBits = 3
	// leastBitsForDNS is for the tenth address, which RKE2 gives to CoreDNS (k3s-io/k3s: pkg/cli/server).
	leastBitsForDNS = 4
	// mostBitmapBits applies until the gate DisableAllocatorDualWrite is on, by default from bitmapGone
	// (kubernetes/kubernetes: cmd/kube-apiserver/app/options, validateClusterIPFlags).
	mostBitmapBits = 20
	bitmapGone     = 34
	// mostServiceBits is from kubernetes/kubernetes: pkg/registry/core/service/ipallocator, NewIPAllocator.
	mostServiceBits = 64
)

func (c *checker) serviceSizes(services ranges) {
	if !services.isSet() || c.hasArgument(apiServerArgs, "service-cluster-ip-range") {
		return
	}
	r := c.reading(servicesKey, apiServerArgs)
	if services.repeatsFamily() {
		r.refuse(services.field, "kube-apiserver does not start with %s: use at most one range of each IP family", services)
		return
	}
	hasBitmap := c.Minor != 0 && c.Minor < bitmapGone && !slices.ContainsFunc(c.Config.Items(apiServerArgs), func(item effective.Item) bool {
		return strings.Contains(item.Text, "DisableAllocatorDualWrite") || strings.Contains(item.Text, "AllBeta")
	})
	for i, p := range services.list {
		length := p.Addr().BitLen()
		switch bits := length - p.Bits(); {
		case bits < leastServiceBits && i == 0:
			r.refuse(services.field, "RKE2 does not start, because %s is too small: use /%d or a larger range", p, length-leastBitsForDNS)
		case bits < leastBitsForDNS && !c.Config.Has(dnsKey):
			c.reading(servicesKey, dnsKey).refuse(services.field, "RKE2 does not start, because %s has no tenth address for CoreDNS: use /%d or a larger range",
				p, length-leastBitsForDNS)
		case bits > mostBitmapBits && hasBitmap:
			r.refuse(services.field, "kube-apiserver 1.%d does not start, because %s is too large: use /%d or a smaller range", c.Minor, p, length-mostBitmapBits)
		case bits > mostServiceBits && i == 0:
			r.refuse(services.field, "kube-apiserver can't give a Service an address, because %s is too large: use a range such as /112, at most /64", p)
		case bits > mostServiceBits:
			r.warn(services.field, "no Service gets an IPv6 address, because %s is too large: use a range such as /112, at most /64", p)
		}
	}
}

// The arguments of kube-controller-manager for the prefix length of a Node's range.
const (
	maskArgument     = "node-cidr-mask-size"
	ipv4MaskArgument = maskArgument + "-ipv4"
	ipv6MaskArgument = maskArgument + "-ipv6"
)

const (
	// mostIPv6NodeBits limits the number of Nodes' ranges (kubernetes/kubernetes: pkg/controller/nodeipam/ipam/cidrset).
	mostIPv6NodeBits = 16
	// fewNodeBits is too little for three servers and the replacement of one.
	fewNodeBits = 1
)

// podSizes checks that kube-controller-manager can divide the pods' ranges among the Nodes (kubernetes/kubernetes:
// cmd/kube-controller-manager/app, validateCIDRs and setNodeCIDRMaskSizes).
func (c *checker) podSizes(pods ranges) {
	if len(pods.list) == 0 || !c.allocatesNodeRanges() {
		return
	}
	r := c.reading(podsKey, controllerArgs)
	if pods.isDefault {
		r.keys = append(r.keys, nodeIPKey)
		r.guesses = pods.isGuess
	}
	if pods.repeatsFamily() {
		r.refuse(pods.field, "kube-controller-manager does not start with %s: use at most one range of each IP family", pods)
		return
	}
	masks, known := c.nodeMasks()
	if !known || !r.masksFit(masks, pods) {
		return
	}
	for _, p := range pods.list {
		mask, argument := masks.of(p)
		switch bits := mask - p.Bits(); {
		case bits < 0:
			r.refuse(pods.field, "kube-controller-manager does not start, because %s is smaller than the range of one Node (/%d): "+
				"use a larger range, or change the argument %s", p, mask, argument)
		case bits > mostIPv6NodeBits && p.Addr().Is6():
			r.refuse(pods.field, "kube-controller-manager does not start, because %s is too large for Nodes with /%d: "+
				"use /%d or a smaller range, or change the argument %s", p, mask, mask-mostIPv6NodeBits, argument)
		case bits <= fewNodeBits:
			r.warn(pods.field, "%s has room for only %d of the Nodes' ranges (/%d), and a replacement needs a range too: "+
				"use a larger range, or change the argument %s", p, 1<<bits, mask, argument)
		}
	}
}

// allocatesNodeRanges reports whether kube-controller-manager certainly divides the ranges of cluster-cidr.
func (c *checker) allocatesNodeRanges() bool {
	if allocate, isSet := c.Config.Argument(controllerArgs, "allocate-node-cidrs"); isSet && allocate.Text != "true" {
		return false
	}
	return !c.hasArgument(controllerArgs, podsKey, "cidr-allocator-type") && !slices.ContainsFunc(c.Config.Items(controllerArgs), func(item effective.Item) bool {
		name, value := effective.Split(item.Text)
		return name == "controllers" && (strings.Contains(value, "-nodeipam") || strings.Contains(value, "-node-ipam"))
	})
}

// mask is an argument with a prefix length, which is 0 if the argument is not set.
type mask struct {
	length int
	field  string
}

// masks are the arguments by name.
type masks map[string]mask

// nodeMasks returns the arguments. The second result is false if one is no number.
func (c *checker) nodeMasks() (masks, bool) {
	all := masks{}
	for _, name := range []string{maskArgument, ipv4MaskArgument, ipv6MaskArgument} {
		if item, isSet := c.Config.Argument(controllerArgs, name); isSet {
			length, err := strconv.Atoi(item.Text)
			if err != nil {
				return nil, false
			}
			all[name] = mask{length, item.Field}
		}
	}
	return all, true
}

// of returns the prefix length of a Node's part of a range, and the argument that changes the length.
func (m masks) of(p netip.Prefix) (length int, argument string) {
	length, argument = 24, ipv4MaskArgument
	if p.Addr().Is6() {
		length, argument = 64, ipv6MaskArgument
	}
	for _, name := range []string{maskArgument, argument} {
		if m[name].length != 0 {
			return m[name].length, name
		}
	}
	return length, argument
}

// masksFit refuses the arguments that do not belong to the families of the pods.
func (r rule) masksFit(m masks, pods ranges) bool {
	const fails = "kube-controller-manager does not start with "
	common, v4, v6 := m[maskArgument], m[ipv4MaskArgument], m[ipv6MaskArgument]
	needsMaskPerFamily := pods.isDualStack() || v4.length != 0 || v6.length != 0
	switch {
	case common.length != 0 && needsMaskPerFamily:
		r.guesses = false // The arguments conflict with each other, or the ranges are set.
		r.refuse(common.field, fails+"%s and two IP families or an argument for one family: use only %s and %s", maskArgument, ipv4MaskArgument, ipv6MaskArgument)
	case v4.length != 0 && !pods.has(ipv4):
		r.refuse(v4.field, fails+"%s, because the pods have no IPv4 range (%s): remove the argument", ipv4MaskArgument, pods)
	case v6.length != 0 && !pods.has(ipv6):
		r.refuse(v6.field, fails+"%s, because the pods have no IPv6 range (%s): remove the argument", ipv6MaskArgument, pods)
	default:
		return true
	}
	return false
}
