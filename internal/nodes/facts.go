package nodes

import (
	"cmp"
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/management/workers"
	"github.com/drover-project/drover/internal/plan/node"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/drainrule"
)

// ownerKeys are the annotations from which subjects chooses.
var ownerKeys = []string{controlplanev1.FirstMachineAnnotation, controlplanev1.LeavingMachineAnnotation, clusterv1.MachineAnnotation}

// subject is a worker that may need a step, or a Node that no Machine names.
type subject struct {
	// machine is nil for such a Node, and listed if the worker has no Node.
	machine *clusterv1.Machine
	listed  *metav1.PartialObjectMetadata
	name    string
	// other is a Node of another name that Cluster API has found for the Machine, empty for none.
	other string
}

func (s subject) mayNeedMoreThanMark() bool {
	return s.machine == nil || workers.IsKeptForNode(s.machine) || nodeowner.IsAnother(s.listed, s.machine.Name)
}

// subjects leaves out the workers that have their marked Node, and the Nodes whose Machine exists. The workers that wait
// come first, because a pass may end early.
func (v *visit) subjects(listed map[string]*metav1.PartialObjectMetadata) []subject {
	var urgent, others []subject
	unnamed, exists, found := maps.Clone(listed), map[string]bool{}, map[string]string{}
	for name, n := range listed {
		found[nodeowner.Of(n)] = name
	}
	for i := range v.machines {
		m := &v.machines[i]
		exists[m.Name] = true
		one := subject{machine: m, name: m.Status.NodeRef.Name, listed: listed[m.Status.NodeRef.Name], other: found[m.Name]}
		delete(unnamed, one.name)
		switch isSettled := one.listed == nil || nodeowner.Marked(one.listed) == m.Name; {
		case !workers.Is(m), isSettled && !workers.IsKeptForNode(m):
		case one.mayNeedMoreThanMark():
			urgent = append(urgent, one)
		default:
			others = append(others, one)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unnamed)) {
		if owner := nodeowner.Of(unnamed[name]); owner != "" && !exists[owner] {
			urgent = append(urgent, subject{name: name, listed: unnamed[name]})
		}
	}
	return append(urgent, others...)
}

func factsOfMachine(m *clusterv1.Machine) node.Facts {
	w := workers.Worker{Machine: m}
	return node.Facts{
		HasMachine: true, Frozen: cmp.Or(w.Frozen(), w.Leaving()) != "", Joined: m.Status.NodeRef.IsDefined(),
		Kept: workers.IsKeptForNode(m), AfterRestore: workers.NodeWaitOf(m).AfterRestore, MayRestart: w.Protected() == "" && w.RunsRKE2(),
	}
}

// facts describes a subject with its Node, which may be nil.
func (v *visit) facts(ctx context.Context, one subject, n *corev1.Node) (f node.Facts, err error) {
	m := one.machine
	if m != nil {
		f = factsOfMachine(m)
		f.HadTime = f.Kept && v.memory.waited(m.UID, v.Now()) >= returnTime
		f.HasOtherNode = one.other != ""
	} else {
		f.HadTime = v.Now().Sub(v.memory.dataSince) >= evictionTime
	}
	f.ServerMayTakeIt = slices.ContainsFunc(v.machines, func(m clusterv1.Machine) bool { return !workers.Is(&m) && !m.Status.NodeRef.IsDefined() })
	if n != nil {
		f.Owner = v.ownerOf(n, m)
		f.Ready = workers.ReadyOf(n) == corev1.ConditionTrue
		f.Silent = workers.ReadyOf(n) == corev1.ConditionUnknown
		f.Cordoned = n.Spec.Unschedulable
		f.Deleting = !n.DeletionTimestamp.IsZero()
	}
	if f.Owner == node.Removed {
		var pods []corev1.Pod
		pods, err = v.cluster.PodsOn(ctx, n.Name)
		f.HasPods = slices.ContainsFunc(pods, isApplication)
	}
	return f, err
}

// isApplication reports whether a drain would wait for a pod.
func isApplication(pod corev1.Pod) bool {
	return drainrule.OwnBehavior(&pod) != clusterv1.MachineDrainRuleDrainBehaviorSkip
}

// ownerOf returns whose a Node is. worker is the Machine that names the Node, nil for none.
func (v *visit) ownerOf(n *corev1.Node, worker *clusterv1.Machine) node.Owner {
	name := nodeowner.Of(n)
	for i := range v.machines {
		m := &v.machines[i]
		hasProviderID := n.Spec.ProviderID != "" && m.Spec.ProviderID == n.Spec.ProviderID
		switch {
		case m == worker:
		case m.Name == name && !m.DeletionTimestamp.IsZero():
			return node.Leaving
		case m.Name == name, m.Status.NodeRef.Name == n.Name, hasProviderID:
			return node.Other
		}
	}
	if worker == nil {
		isOfThisCluster := n.Annotations[clusterv1.ClusterNameAnnotation] == v.s.Cluster.Name && n.Annotations[clusterv1.ClusterNamespaceAnnotation] == v.s.Cluster.Namespace
		if !isOfThisCluster || workload.IsServer(n) {
			return node.Other
		}
		return node.Removed
	}
	// Earlier releases have left no mark on the Node of a server, but RKE2 has.
	hasLostMember := n.Annotations[controlplanev1.EtcdRemovedNodeNameAnnotation] != ""
	hasOtherID := n.Spec.ProviderID != "" && n.Spec.ProviderID != worker.Spec.ProviderID
	switch {
	case nodeowner.IsAnother(n, worker.Name), hasLostMember:
		return node.Removed
	case workload.IsServer(n):
		return node.Other
	case nodeowner.Marked(n) != "":
		return node.Own
	// Cluster API names the Node in the Machine also if its write of the annotation has failed.
	case name != "", !hasOtherID:
		return node.Unmarked
	// A Node that has come after the restart is that of the worker, whatever a cloud controller has written.
	case workers.NodeWaitOf(worker).AfterRestore && v.memory.attempts[worker.UID] == nil:
		return node.Removed
	default:
		return node.Other
	}
}
