package act

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
	"github.com/drover-project/drover/internal/workload"
)

// markLeavingNode writes the name of a leaving Machine on its Node, by which the Node is recognized if it outlives the
// Machine. The name of an earlier Machine stays. A failure delays no removal: the release of each hook tries once.
func (a *Actor) markLeavingNode(ctx context.Context, s *scope.Scope, observed model.Observation, machine string) {
	m, _ := observed.MachineByName(machine)
	member, _ := observed.MemberOf(machine)
	// The member runs on another Node if the Machine has inherited a Node by the provider ID alone.
	name := member.Node
	if m.Node.Value.Exists {
		name = m.NodeName
	}
	if name == "" || observed.Restore != nil {
		return
	}
	ctx, cancel := workload.ForCalls(ctx, 1)
	defer cancel()
	err := a.patchNamedNode(ctx, s, name, func(node *corev1.Node) {
		if node.Annotations[controlplanev1.LeavingMachineAnnotation] == "" {
			metav1.SetMetaDataAnnotation(&node.ObjectMeta, controlplanev1.LeavingMachineAnnotation, machine)
		}
	})
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("Failed to mark the Node of a leaving server", "Machine", machine, "cause", err.Error())
	}
}

// resetRestoredNode removes Drover's marks from the Node of the restored server. On a host that is used again, that Node
// comes from the snapshot, which may have been taken while the previous server left or restarted. The mark of a
// worker stays, because its Node has other labels and taints than a server needs.
func (a *Actor) resetRestoredNode(ctx context.Context, s *scope.Scope, observed model.Observation) error {
	i := slices.IndexFunc(observed.Machines, func(m model.Machine) bool { return m.Restored && m.Node.Value.Exists })
	if i < 0 {
		return nil
	}
	return a.patchNamedNode(ctx, s, observed.Machines[i].NodeName, func(node *corev1.Node) {
		restart.RemoveMarks(node)
		if nodeowner.Marked(node) != "" {
			node.Spec.Unschedulable = false
			delete(node.Annotations, controlplanev1.LeavingMachineAnnotation)
		}
	})
}

// resetRestoredWorkers removes the marks and tasks of workers that restarted when the snapshot was taken.
func (a *Actor) resetRestoredWorkers(ctx context.Context, s *scope.Scope) error {
	machines, err := s.AllMachines(ctx, a.Client)
	if err != nil || !slices.ContainsFunc(machines, func(m clusterv1.Machine) bool { return workers.IsConfigured(&m) }) {
		return err
	}
	session, err := a.open(ctx, s)
	if err != nil {
		return err
	}
	return restart.ReleaseWorkers(ctx, session.Workload, machines)
}

// deleteNode deletes the Node of a removed server, unless the Node has changed since the observation. A kubelet that
// takes the Node changes the Node.
func (a *Actor) deleteNode(ctx context.Context, s *scope.Scope, observed model.Observation, act model.DeleteNode) error {
	i := slices.IndexFunc(observed.PreviousNodes, func(n model.PreviousNode) bool { return n.Name == act.Node })
	if i < 0 || observed.PreviousNodes[i].ResourceVersion == "" {
		return refuse("Node %s was not observed without a kubelet", act.Node)
	}
	session, err := a.open(ctx, s)
	if err != nil {
		return err
	}
	err = session.Workload.DeleteNode(ctx, act.Node, client.Preconditions{ResourceVersion: &observed.PreviousNodes[i].ResourceVersion})
	if apierrors.IsConflict(err) {
		return refuse("Node %s has changed since the decision", act.Node)
	}
	return err
}
