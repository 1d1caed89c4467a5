package observe

import (
	"cmp"
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/membership"
)

// findInherited marks the Machines that have the Node of a removed server or worker (ADR 37).
func findInherited(s *scope.Scope, w workloadView, observed *model.Observation) {
	for i := range observed.Machines {
		m := &observed.Machines[i]
		if m.Restored {
			continue // the restore removes the marks of the snapshot when it completes
		}
		machine := s.Machines[m.Name]
		ofMember := membership.NodeOfMember(machine, w.nodes)
		node := cmp.Or(w.nodes[m.NodeName], ofMember)
		if node == nil || (!membership.LeftByAnother(node, machine) && !wasDrainedForAnother(node, m)) {
			continue
		}
		m.InheritedNode = node.Name
		// Cluster API finds the Node by the provider ID, also before the server runs. For the planner, a Node proves a join.
		_, listed := observed.MemberOf(m.Name)
		mayRunThere := readyOf(node) != model.ConditionUnknown && (listed || !observed.ControlPlane.HasMembers())
		// A restore ends when its server runs on the Node. RKE2 gives that member a name without the Machine.
		_, wasRestored := machine.Annotations[controlplanev1.RestoreAnnotation]
		hasRunThere := node == ofMember || wasRestored
		if !hasRunThere && !mayRunThere {
			m.NodeName = ""
			m.NodeAbsent = true
			m.NodeRefMissing = false
			nodeFacts(s, w, m)
		}
	}
}

// wasDrainedForAnother reports whether Drover has removed the Node from load balancers and Cluster API has cordoned the
// Node, although the Machine does not leave. Earlier releases leave no other sign on a Node. The marks of a restart can
// outlast its record, but then Drover has set the cordon, or there is none.
func wasDrainedForAnother(node *corev1.Node, m *model.Machine) bool {
	_, excluded := node.Labels[corev1.LabelNodeExcludeBalancers]
	_, byDrover := node.Annotations[controlplanev1.LoadBalancerExcludedAtAnnotation]
	_, cordonedForRestart := node.Annotations[controlplanev1.CordonedAnnotation]
	looksLeft := excluded && byDrover && node.Spec.Unschedulable
	hasOwnCause := m.Deleting || m.DeletionUndone || m.Change != nil
	return looksLeft && !cordonedForRestart && !hasOwnCause
}

// previousNodes returns the Nodes of servers whose Machines are gone, sorted by name. A Node that never had a Machine
// belongs to a server that a user runs.
func (o *Observer) previousNodes(ctx context.Context, s *scope.Scope, w workloadView) []model.PreviousNode {
	unclaimed := unclaimedNodes(s, w)
	var out []model.PreviousNode
	for _, name := range slices.Sorted(maps.Keys(unclaimed)) {
		if previous, ok := o.previousNode(ctx, s, unclaimed[name]); ok {
			out = append(out, previous)
		}
	}
	return out
}

func (o *Observer) previousNode(ctx context.Context, s *scope.Scope, node *corev1.Node) (model.PreviousNode, bool) {
	last := cmp.Or(nodeowner.Last(node), nodeowner.Marked(node))
	if last == "" || s.Machines[last] != nil || s.Foreign[last] != nil {
		return model.PreviousNode{}, false
	}
	// A Node keeps the labels of a server when a worker takes it. Package nodes looks after that worker.
	if err := o.Client.Get(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: last}, &clusterv1.Machine{}); !apierrors.IsNotFound(err) {
		return model.PreviousNode{}, false
	}
	out := model.PreviousNode{
		Name: node.Name, Machine: nodeowner.Of(node), Reports: readyOf(node) != model.ConditionUnknown, Deleting: !node.DeletionTimestamp.IsZero(),
	}
	if !out.Reports {
		out.ResourceVersion = node.ResourceVersion
	}
	isUnique := nodeowner.IsNamedAfter(out.Machine, node.Name, node.Spec.ProviderID)
	return out, !out.Deleting || !isUnique
}

// unclaimedNodes returns the Nodes of servers that no control-plane Machine of the Cluster has.
func unclaimedNodes(s *scope.Scope, w workloadView) map[string]*corev1.Node {
	unclaimed := maps.Clone(w.nodes)
	for _, m := range slices.Concat(s.Machines.UnsortedList(), s.Foreign.UnsortedList()) {
		for _, node := range []*corev1.Node{membership.NodeOf(m, w.nodes), membership.NodeOfMember(m, w.nodes)} {
			if node != nil {
				delete(unclaimed, node.Name)
			}
		}
	}
	return unclaimed
}

// unmatchedNodes returns the servers without a Machine where no member list shows them.
func unmatchedNodes(s *scope.Scope, w workloadView, observed *model.Observation) []model.UnmatchedNode {
	if observed.Etcd.Members.Known {
		return nil
	}
	unclaimed := unclaimedNodes(s, w)
	for _, m := range observed.Machines {
		delete(unclaimed, m.Drift.Twin)
	}
	var out []model.UnmatchedNode
	for _, name := range slices.Sorted(maps.Keys(unclaimed)) {
		node := unclaimed[name]
		runs := readyOf(node) != model.ConditionUnknown && node.DeletionTimestamp.IsZero()
		// A Node keeps the labels of a server when a worker takes it.
		if runs && !workload.IsAgent(node) && s.Machines[nodeowner.Last(node)] == nil {
			out = append(out, model.UnmatchedNode{Name: name, Machine: nodeowner.Of(node)})
		}
	}
	return out
}
