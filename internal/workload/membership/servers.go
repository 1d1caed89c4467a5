package membership

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
)

// Servers returns all servers that may run an etcd member: the Machines, and the
// Nodes without a Machine. The order is stable.
func Servers(machines collections.Machines, nodes map[string]*corev1.Node) []Server {
	var out []Server
	taken := map[string]bool{}
	for _, name := range slices.Sorted(maps.Keys(machines)) {
		m := machines[name]
		_, held := m.Annotations[controlplanev1.PreTerminateHookCleanupAnnotation]
		server := Server{Machine: name, Node: m.Status.NodeRef.Name, Gone: true, HostDeletionPending: !m.DeletionTimestamp.IsZero() && !held}
		for _, a := range m.Status.Addresses {
			server.Addresses = append(server.Addresses, address.Bare(a.Address))
		}
		if node := NodeOf(m, nodes); node != nil {
			server.Node = node.Name
			server.MemberName = memberName(node)
			server.Gone = false
			taken[node.Name] = true
		}
		out = append(out, server)
	}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		if !taken[name] {
			// A Node that is being deleted and has no Machine belongs to a deleted host.
			// RKE2's finalizers can keep the Node for some time.
			out = append(out, Server{Node: name, MemberName: memberName(nodes[name]), Gone: !nodes[name].DeletionTimestamp.IsZero()})
		}
	}
	return out
}

// NodeOf returns the Node of a Machine, nil if there is none. status.nodeRef of
// the Machine or, before that is set, the provider ID identifies the Node. If a
// Machine is deleted before its infrastructure provider reports the host,
// neither exists, and the etcd member identifies the Node. This does not apply
// to Machines that stay, because load balancers may not know the host yet.
func NodeOf(m *clusterv1.Machine, nodes map[string]*corev1.Node) *corev1.Node {
	if m.Status.NodeRef.IsDefined() {
		return nodes[m.Status.NodeRef.Name]
	}
	var inherited *corev1.Node
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		node := nodes[name]
		hasProviderID := m.Spec.ProviderID != "" && node.Spec.ProviderID == m.Spec.ProviderID
		if hasProviderID || (!m.DeletionTimestamp.IsZero() && ranMember(node, m)) {
			if !LeftByAnother(node, m) {
				return node
			}
			inherited = node // the server may have registered under another name
		}
	}
	return inherited
}

// ranMember reports whether the Machine's etcd member runs on the Node, or ran
// there before RKE2 removed the member.
func ranMember(node *corev1.Node, m *clusterv1.Machine) bool {
	return namesMachine(memberName(node), m.Name) ||
		namesMachine(node.Annotations[controlplanev1.EtcdRemovedNodeNameAnnotation], m.Name)
}

func memberName(node *corev1.Node) string {
	return node.Annotations[controlplanev1.EtcdNodeNameAnnotation]
}
