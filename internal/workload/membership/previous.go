package membership

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
)

// LeftByAnother reports whether the Node shows that a server or a worker other than the Machine has had it. Cluster API's
// annotation with the name of the Machine is no sign, because the next Machine overwrites it. Neither is the name of a
// removed member alone: the members of adopted servers name no Machine.
func LeftByAnother(node *corev1.Node, m *clusterv1.Machine) bool {
	if owner := nodeowner.Marked(node); owner != "" && owner != m.Name {
		return true
	}
	removed := node.Annotations[controlplanev1.EtcdRemovedNodeNameAnnotation]
	return removed != "" && !namesMachine(removed, m.Name) && namesMachine(memberName(node), m.Name)
}

// NodeOfMember returns the Node on which the Machine's etcd member runs or ran, nil for none. That is the result of
// NodeOf, unless a Node of another server has the Machine's name or provider ID.
func NodeOfMember(m *clusterv1.Machine, nodes map[string]*corev1.Node) *corev1.Node {
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		if ranMember(nodes[name], m) {
			return nodes[name]
		}
	}
	return nil
}
