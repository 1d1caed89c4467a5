package rotation

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// A kubelet chooses the provider ID of its Node, so the holder of a leaked token can copy the ID of another Node.
// The provider ID alone therefore gets a Node no token.

// copiedID is the exemption of a Node whose provider ID belongs, or may belong, to another Node.
const copiedID = "copied provider ID"

// isNamed reports whether the Machine of the worker names the Node. The Machine controller sets the name once, and only
// while one Node has the provider ID.
func (n worker) isNamed() bool {
	return n.machine != nil && n.machine.Status.NodeRef.Name == n.node.Name
}

// mayBeCopy reports whether the provider ID of the Node is not proven to be its own. nodes are the Nodes with that ID.
// Of several Nodes, a MachinePool names any one (Cluster API: getNodeRefMap), so only a Machine can choose.
func (n worker) mayBeCopy(nodes []string) bool {
	if n.machine != nil && n.machine.Status.NodeRef.IsDefined() {
		return !n.isNamed()
	}
	hasTwin := slices.ContainsFunc(nodes, func(name string) bool { return name != n.node.Name })
	return n.pool != nil && hasTwin
}

// unconfirmed returns the Machine or MachinePool that has the provider ID of the Node and does not name the Node yet,
// empty for none. A move loses the names for a while.
func (n worker) unconfirmed() string {
	switch {
	case n.machine != nil && !n.isNamed():
		return "Machine " + n.machine.Name
	case n.machine == nil && n.pool != nil && !poolNames(n.pool, n.node.Name):
		return "MachinePool " + n.pool.Name
	default:
		return ""
	}
}

func poolNames(pool *clusterv1.MachinePool, node string) bool {
	return slices.ContainsFunc(pool.Status.NodeRefs, func(ref corev1.ObjectReference) bool { return ref.Name == node })
}
