package membership

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/workload/etcd"
)

// Server contains the attributes of a server by which its etcd member is
// identified.
type Server struct {
	// Machine is the name of the control-plane Machine, empty for a Node without a
	// Machine.
	Machine string
	// Node is the name of the Node, empty if unknown.
	Node string
	// MemberName is the member name that RKE2 recorded on the Node, empty if there
	// is none.
	MemberName string
	// Addresses are the addresses of the Machine.
	Addresses []string
	// Gone is true if no requests are sent to the host: the Node does not exist, or
	// the Node is being deleted and has no Machine.
	Gone bool
	// HostDeletionPending is true if the Machine controller can delete the host at
	// any time: the Machine is being deleted, and Drover's pre-terminate hook is
	// released.
	HostDeletionPending bool
}

// Suffix returns the eight hex digits at the end of the name of a Machine's etcd
// member. The digits are a hash of the Machine's name, because the UID changes
// when the cluster moves to another management cluster.
func Suffix(machine string) string {
	sum := sha256.Sum256([]byte(machine))
	return hex.EncodeToString(sum[:4])
}

// namesMachine reports whether the name of a member belongs to the Machine.
func namesMachine(member, machine string) bool { return strings.HasSuffix(member, "-"+Suffix(machine)) }

// NodeInName returns the name of the Node with which the name of a member begins, empty for a name of another form.
func NodeInName(member string) string {
	end := len(member) - len("-0a1b2c3d")
	if end < 0 || member[end] != '-' {
		return ""
	}
	return member[:end]
}

// Match returns the server of each member ID, as an index into servers. An
// unmatched member has no entry. answered contains the Node through which each
// member responded. The criteria are, in this order:
//
//  1. the suffix of the member's name, which identifies the Machine,
//  2. the Node through which the member responded,
//  3. the member name that RKE2 recorded on the Node,
//  4. the Node's name in the member's name,
//  5. for a member without a name, or one that responded without a Node: its
//     peer address, if no other Machine has the same address.
//
// A server with a member by one criterion gets no other member by a later
// criterion.
func Match(members []etcd.Member, servers []Server, answered map[uint64]string) map[uint64]int {
	result := map[uint64]int{}
	for _, belongs := range []func(etcd.Member, Server) bool{
		func(m etcd.Member, s Server) bool { return s.Machine != "" && namesMachine(m.Name, s.Machine) },
		func(m etcd.Member, s Server) bool { return s.Node != "" && s.Node == answered[m.ID] },
		func(m etcd.Member, s Server) bool { return m.Name != "" && m.Name == s.MemberName },
		func(m etcd.Member, s Server) bool { return s.Node != "" && s.Node == NodeInName(m.Name) },
		func(m etcd.Member, s Server) bool {
			node, responded := answered[m.ID]
			hasOnlyAddress := m.Name == "" || (responded && node == "")
			sharesAddress := func(other Server) bool { return other.Machine != s.Machine && isAt(m, other) }
			return hasOnlyAddress && isAt(m, s) && !slices.ContainsFunc(servers, sharesAddress)
		},
	} {
		assign(members, servers, result, belongs)
	}
	return result
}

// assign matches members without a server to servers without a member. Two
// members can match the same server, and neither is unmatched then.
func assign(members []etcd.Member, servers []Server, result map[uint64]int, belongs func(etcd.Member, Server) bool) {
	taken := slices.Collect(maps.Values(result))
	for _, m := range members {
		if _, done := result[m.ID]; done {
			continue
		}
		for i, s := range servers {
			if !slices.Contains(taken, i) && belongs(m, s) {
				result[m.ID] = i
				break
			}
		}
	}
}

// isAt reports whether the member's peer address is an address of the server.
// RKE2 uses IP addresses, which have several notations.
func isAt(m etcd.Member, s Server) bool {
	return slices.ContainsFunc(m.PeerURLs, func(peer string) bool {
		u, err := url.Parse(peer)
		if err != nil {
			return false
		}
		ip, err := netip.ParseAddr(u.Hostname())
		return err == nil && slices.ContainsFunc(s.Addresses, func(address string) bool {
			own, err := netip.ParseAddr(address)
			return err == nil && own.Unmap() == ip.Unmap()
		})
	})
}
