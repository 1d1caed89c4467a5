package observe

import (
	"context"
	"net/url"
	"slices"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/membership"
)

// findNewNodes gives each leaving voter the Node that it has just registered. RKE2 labels and annotates a Node
// later, and only if its API server is ready. Until then only the name of the member leads to the Node.
func findNewNodes(ctx context.Context, s *scope.Scope, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		member, listed := observed.MemberOf(m.Name)
		name := membership.NodeInName(member.Name)
		mayHaveRegistered := listed && member.Voter() && name != ""
		canBeDrained := m.Deleting && !m.Phase.PastHooks()
		if !canBeDrained || m.NodeName != "" || !mayHaveRegistered {
			continue
		}
		node, err := w.session.Workload.Node(ctx, name)
		if err != nil {
			// With a known list, the planner would remove the member of this server as one that needs no drain.
			observed.Etcd = model.Etcd{Members: model.Unknown[[]model.Member](err.Error(), w.at)}
			m.NodeAbsent = false
			return
		}
		if node == nil || belongsToAnother(s, node, m.Name, member.Name) || isAgentOnOtherHost(node, s.Machines[m.Name], member) {
			continue
		}
		w.nodes[name] = node
		setNode(m, s.Machines[m.Name], node)
		nodeFacts(s, w, m)
	}
}

// belongsToAnother reports whether another Machine or member has, or had, the Node. Hosts can have the same name.
func belongsToAnother(s *scope.Scope, node *corev1.Node, machine, member string) bool {
	for key, own := range map[string]string{
		clusterv1.MachineAnnotation:                  machine,
		clusterv1.OwnerKindAnnotation:                "RKE2ControlPlane",
		controlplanev1.EtcdNodeNameAnnotation:        member,
		controlplanev1.EtcdRemovedNodeNameAnnotation: member,
	} {
		if value := node.Annotations[key]; value != "" && value != own {
			return true
		}
	}
	return nodeowner.IsAnother(node, machine) || slices.Contains(s.NodeNames(), node.Name)
}

// isAgentOnOtherHost reports whether a Node without a Machine is proven not to be that of a server: RKE2 has registered it
// as an agent, and its kubelet reports only addresses that the server is not known to have.
func isAgentOnOtherHost(node *corev1.Node, m *clusterv1.Machine, member model.Member) bool {
	hasAddress := false
	for _, a := range node.Status.Addresses {
		isPeer := slices.ContainsFunc(member.PeerURLs, func(peer string) bool {
			parsed, err := url.Parse(peer)
			return err != nil || address.SameHost(parsed.Hostname(), a.Address)
		})
		if a.Type == corev1.NodeInternalIP && (isPeer || address.Belongs(a.Address, m)) {
			return false
		}
		hasAddress = hasAddress || a.Type == corev1.NodeInternalIP
	}
	return hasAddress && workload.IsAgent(node)
}
