package workload

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/model"
)

// TwinOf returns the Drift of a Machine whose host has registered another of the Nodes, zero for none. A twin that
// reports comes first.
func TwinOf(m *clusterv1.Machine, nodes map[string]*corev1.Node) model.Drift {
	var out model.Drift
	own := nodes[m.Status.NodeRef.Name]
	if own == nil {
		return out
	}
	for _, name := range slices.Sorted(maps.Keys(nodes)) {
		node := nodes[name]
		owner := node.Annotations[clusterv1.MachineAnnotation]
		belongsToAnother := owner != "" && owner != m.Name
		isFree := node != own && !belongsToAnother && node.DeletionTimestamp.IsZero()
		switch {
		case !isFree || !onSameHost(own, node):
		case reports(node) && !reports(own):
			return model.Drift{Twin: name}
		case reports(own) && !reports(node): // for a minute after a restart, both Nodes seem to report
			out = model.Drift{Twin: name, TwinIsLeftOver: true}
		}
	}
	return out
}

// DriftOfWorker returns the twin of a worker, or else the other address of a worker whose kubelet does not report.
func DriftOfWorker(m *clusterv1.Machine, nodes map[string]*corev1.Node) model.Drift {
	out, own := TwinOf(m, nodes), nodes[m.Status.NodeRef.Name]
	if out.Twin != "" || own == nil || reports(own) {
		return out
	}
	for _, known := range internalIPs(own) {
		if other := otherAddress(m, known); other != "" {
			return model.Drift{PreviousAddress: known, Address: other}
		}
	}
	return out
}

// reports returns whether the kubelet of a Node runs, or has run until a minute ago.
func reports(node *corev1.Node) bool {
	return slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
		return c.Type == corev1.NodeReady && c.Status != corev1.ConditionUnknown
	})
}

// onSameHost reports whether two Nodes have the same etcd member, provider ID or identity. Clones of an image may share
// the machine ID, containers share the system UUID, and addresses are used again, so none of these is enough.
func onSameHost(a, b *corev1.Node) bool {
	const key = controlplanev1.EtcdNodeNameAnnotation
	if a.Annotations[key] != "" && b.Annotations[key] != "" {
		return a.Annotations[key] == b.Annotations[key]
	}
	if a.Spec.ProviderID != "" && a.Spec.ProviderID == b.Spec.ProviderID {
		return true
	}
	x, y := a.Status.NodeInfo, b.Status.NodeInfo
	if x.MachineID == "" || x.MachineID != y.MachineID || x.SystemUUID != y.SystemUUID {
		return false
	}
	return x.SystemUUID != "" || slices.ContainsFunc(internalIPs(a), func(ip string) bool { return slices.Contains(internalIPs(b), ip) })
}

// internalIPs returns the internal addresses of a Node.
func internalIPs(node *corev1.Node) []string {
	var out []string
	for _, a := range node.Status.Addresses {
		if a.Type == corev1.NodeInternalIP {
			out = append(out, a.Address)
		}
	}
	return out
}

// otherAddress returns the address that the infrastructure provider reports instead of a known one. The result is empty
// if the provider reports the known address or none of its family. A provider may leave out a network, so the result
// explains only a host that does not work.
func otherAddress(m *clusterv1.Machine, known string) string {
	previous, err := netip.ParseAddr(known)
	if err != nil || address.Belongs(known, m) {
		return ""
	}
	var internal, external string
	for _, a := range slices.Backward(m.Status.Addresses) {
		ip, err := netip.ParseAddr(address.Bare(a.Address))
		switch {
		case err != nil, !ip.IsGlobalUnicast(), ip.Unmap().Is4() != previous.Unmap().Is4():
		case a.Type == clusterv1.MachineInternalIP:
			internal = ip.String()
		case ip.IsPrivate(): // some providers call every address external, others only the public one of a NAT
			external = ip.String()
		}
	}
	return cmp.Or(internal, external)
}
