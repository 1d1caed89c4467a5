package observe

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/render"
)

const (
	// maxHostText and maxProviderID limit texts of others, so that a wait fits into the status (bytes).
	maxHostText   = 400
	maxProviderID = 256
	// maxDataDir is the longest directory that fits twice into the advice of a wait (bytes).
	maxDataDir = 64
	// rke2ProviderID is the begin of the IDs of RKE2's cloud controller, before the Node's name (k3s-io/k3s:
	// pkg/cloudprovider/instances.go). The controller keeps an ID that the kubelet has set.
	rke2ProviderID = "rke2://"
	// uninitializedTaint is set by a kubelet that expects a cloud controller, and removed by that controller.
	uninitializedTaint = "node.cloudprovider.kubernetes.io/uninitialized"
)

// explainHosts adds why a Machine has no Node yet, and why its host still exists.
func explainHosts(s *scope.Scope, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		machine, infra := s.Machines[m.Name], s.Infrastructure[m.Name]
		if infra.Object != nil && (m.NodeName == "" || m.Phase.PastHooks()) {
			host := scope.HostOf(machine, infra.Object)
			m.Host = &model.HostReport{
				Object: infra.String(), BootstrapFailed: host.BootstrapFailed, Address: host.Address,
				Text: shorten.To(maxHostText, model.Stable(strings.Join(strings.Fields(host.Text), " "))),
			}
		}
		if m.NodeName != "" {
			continue
		}
		if dir := bootstrapdata.DataDir(s, m.Name); m.Host != nil && len(dir) <= maxDataDir {
			m.Host.DataDir = dir
		}
		if node := nodeOnHost(machine, w, observed); node != nil && (node.Spec.ProviderID == "" || node.Spec.ProviderID != machine.Spec.ProviderID) {
			m.UnlinkedNode = unlinked(s.ControlPlane, machine, node)
		}
	}
}

// nodeOnHost returns the Node that runs the Machine's etcd member, nil for none. Without members, an address shows the
// Node. Addresses are used again, so that Node must report and must never have had a Machine.
func nodeOnHost(m *clusterv1.Machine, w workloadView, observed *model.Observation) *corev1.Node {
	if observed.ControlPlane.HasMembers() {
		member, _ := observed.MemberOf(m.Name)
		return w.nodes[member.Node]
	}
	addresses := scope.Addresses(m)
	isOfHost := func(a corev1.NodeAddress) bool { return slices.Contains(addresses, a.Address) }
	for _, name := range slices.Sorted(maps.Keys(w.nodes)) {
		node := w.nodes[name]
		isNew := node.Annotations[clusterv1.MachineAnnotation] == "" && readyOf(node) != model.ConditionUnknown
		if isNew && slices.ContainsFunc(node.Status.Addresses, isOfHost) {
			return node
		}
	}
	return nil
}

func unlinked(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine, node *corev1.Node) *model.UnlinkedNode {
	disabled := render.OfServers(&cp.Spec).IsTrue("disable-cloud-controller")
	return &model.UnlinkedNode{
		Name:              node.Name,
		ProviderID:        shorten.To(maxProviderID, node.Spec.ProviderID),
		MachineProviderID: shorten.To(maxProviderID, m.Spec.ProviderID),
		Uninitialized:     slices.ContainsFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == uninitializedTaint }),
		FromRKE2:          node.Spec.ProviderID == rke2ProviderID+node.Name && !disabled,
		KubeletArgument:   setsProviderID(cp),
	}
}

// setsProviderID reports whether the spec gives the kubelet a provider ID.
func setsProviderID(cp *controlplanev1.RKE2ControlPlane) bool {
	_, isSet := render.OfServers(&cp.Spec).Kubelet("provider-id", "providerID")
	return isSet
}
