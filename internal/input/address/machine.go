package address

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// NodeAddressesAnnotation contains the IP addresses of a server's Node, as in "InternalIP=10.0.0.5", separated by
// commas. New nodes and Drover prefer these addresses. The annotation exists only if the Node and the Machine differ
// in their addresses, as for a host with several network cards or behind a NAT.
//
// Set by Drover on: Machine.
const NodeAddressesAnnotation = "rke2.controlplane.cluster.x-k8s.io/node-addresses"

// Record returns the value of NodeAddressesAnnotation for the addresses of a Machine's Node. The value is empty if the
// addresses add nothing to those of the Machine.
func Record(m *clusterv1.Machine, node []clusterv1.MachineAddress) string {
	listed, own := usable(m.Status.Addresses), ownOnly(node)
	if slices.Equal(ranked(listed, own), ranked(listed, nil)) {
		return ""
	}
	var items []string
	for _, a := range own {
		items = append(items, string(a.Type)+"="+a.Address)
	}
	return strings.Join(items, ",")
}

// OfMachine returns the addresses of type InternalIP and ExternalIP at which a host may be reachable, the best first.
// An address may occur with both types. peers are the hosts of the server's etcd peer URLs, if known.
func OfMachine(m *clusterv1.Machine, peers ...string) []clusterv1.MachineAddress {
	var own []clusterv1.MachineAddress
	for _, peer := range peers {
		own = append(own, clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: peer})
	}
	for item := range strings.SplitSeq(m.Annotations[NodeAddressesAnnotation], ",") {
		kind, host, _ := strings.Cut(item, "=")
		own = append(own, clusterv1.MachineAddress{Type: clusterv1.MachineAddressType(kind), Address: host})
	}
	return ranked(usable(m.Status.Addresses), ownOnly(own))
}

// Belongs reports whether a host is one of the addresses of OfMachine, in any notation.
func Belongs(host string, m *clusterv1.Machine) bool {
	return slices.ContainsFunc(OfMachine(m), func(a clusterv1.MachineAddress) bool { return a.Address == Shortest(host) })
}

// Shortest returns an IP address in its shortest notation, without brackets. Any other text is unchanged.
func Shortest(host string) string {
	if ip, err := netip.ParseAddr(Bare(host)); err == nil {
		return ip.Unmap().String()
	}
	return host
}

// Hosts returns each address of the types once, in the order of the list.
func Hosts(addresses []clusterv1.MachineAddress, kinds ...clusterv1.MachineAddressType) []string {
	var out []string
	for _, a := range addresses {
		if slices.Contains(kinds, a.Type) && !slices.Contains(out, a.Address) {
			out = append(out, a.Address)
		}
	}
	return out
}

// ranked puts first what both the provider lists and the server uses, then what only the server uses: Metal3 lists the
// addresses that each network card had during the inspection of the host. In each group, internal addresses come first.
func ranked(listed, own []clusterv1.MachineAddress) []clusterv1.MachineAddress {
	rank := func(a clusterv1.MachineAddress) (rank int) {
		same := func(other clusterv1.MachineAddress) bool { return other.Address == a.Address }
		if !slices.ContainsFunc(own, same) {
			rank += 4
		}
		if !slices.ContainsFunc(listed, same) {
			rank += 2
		}
		if a.Type != clusterv1.MachineInternalIP {
			rank++
		}
		return rank
	}
	var out []clusterv1.MachineAddress
	for _, a := range slices.Concat(own, listed) {
		if !slices.Contains(out, a) {
			out = append(out, a)
		}
	}
	slices.SortStableFunc(out, func(a, b clusterv1.MachineAddress) int { return cmp.Compare(rank(a), rank(b)) })
	return out
}

// usable returns the addresses that can lead to a host, each IP address in its shortest notation. Some providers
// report a DNS name with these types.
func usable(addresses []clusterv1.MachineAddress) []clusterv1.MachineAddress {
	var out []clusterv1.MachineAddress
	for _, a := range addresses {
		a.Address = Shortest(a.Address)
		if ip, err := netip.ParseAddr(a.Address); err == nil && !ip.IsGlobalUnicast() && !ip.IsLoopback() {
			continue
		}
		if a.Address != "" && (a.Type == clusterv1.MachineInternalIP || a.Type == clusterv1.MachineExternalIP) {
			out = append(out, a)
		}
	}
	return out
}

// ownOnly is usable for what a server reports about itself. Such a report must not lead others to their own host.
func ownOnly(addresses []clusterv1.MachineAddress) []clusterv1.MachineAddress {
	return slices.DeleteFunc(usable(addresses), func(a clusterv1.MachineAddress) bool {
		ip, err := netip.ParseAddr(a.Address)
		return err != nil || ip.IsLoopback()
	})
}
