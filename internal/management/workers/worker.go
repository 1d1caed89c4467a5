// Package workers says what a worker is, and whether it is paused, protected or in the hands of someone else. Updates,
// reboots, renewals, rotations, restores and the plugin all ask here.
//
// The package only reads its arguments. Each text is a reason for a message, and is empty if the fact does not hold.
package workers

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/nodeowner"
	"github.com/drover-project/drover/internal/version"
)

// Is reports whether a Machine is a worker.
func Is(m *clusterv1.Machine) bool {
	_, isServer := m.Labels[clusterv1.MachineControlPlaneLabel]
	return !isServer
}

// Stays reports whether a Machine is a worker that is not being deleted.
func Stays(m *clusterv1.Machine) bool { return Is(m) && m.DeletionTimestamp.IsZero() }

// HasUniqueNode reports whether no other Machine can get the name or the provider ID of a worker's Node, because both
// contain a name that a MachineSet has made up. A Machine that a user has named may have the name of its host.
func HasUniqueNode(m *clusterv1.Machine) bool {
	_, hasRandomName := m.Labels[clusterv1.MachineSetNameLabel]
	return hasRandomName && nodeowner.IsNamedAfter(m.Name, m.Status.NodeRef.Name, m.Spec.ProviderID)
}

// IsConfigured reports whether a Machine is a worker that stays, and has an RKE2Config of its own.
func IsConfigured(m *clusterv1.Machine) bool { return Stays(m) && HasRKE2Config(&m.Spec) }

// HasRKE2Config reports whether the spec of a Machine, or of the machines of a pool, references an RKE2Config.
func HasRKE2Config(spec *clusterv1.MachineSpec) bool {
	ref := spec.Bootstrap.ConfigRef
	return ref.APIGroup == bootstrapv1.GroupVersion.Group && ref.Kind == "RKE2Config"
}

// IsUnreachable reports whether the Machine controller has found that the Node of a worker no longer reports.
func IsUnreachable(m *clusterv1.Machine) bool {
	isSilent := conditions.GetReason(m, clusterv1.MachineNodeReadyCondition) == clusterv1.MachineNodeReadyUnknownReason
	return Stays(m) && m.Status.NodeRef.IsDefined() && isSilent
}

// NeedsDrain reports whether the deletion of a Machine includes a drain.
func NeedsDrain(m *clusterv1.Machine) bool {
	return m.Status.NodeRef.IsDefined() && !metav1.HasAnnotation(m.ObjectMeta, clusterv1.ExcludeNodeDrainingAnnotation)
}

// IsUpdating reports whether Cluster API has begun to change a Machine in place.
func IsUpdating(m *clusterv1.Machine) bool {
	return metav1.HasAnnotation(m.ObjectMeta, clusterv1.UpdateInProgressAnnotation) || conditions.IsTrue(m, clusterv1.MachineUpdatingCondition)
}

// Worker is a worker with the objects that are known of it. Each may be nil.
type Worker struct {
	Machine *clusterv1.Machine
	Node    *corev1.Node
	Group   *Group
}

// Frozen returns why the Machine must not be written. A paused Machine may be moving to another management cluster.
func (w Worker) Frozen() string {
	if w.Machine != nil && annotations.HasPaused(w.Machine) {
		return "Machine " + w.Machine.Name + " is paused"
	}
	return ""
}

// Leaving returns why the worker belongs to the Machine controller.
func (w Worker) Leaving() string {
	if w.Machine != nil && !w.Machine.DeletionTimestamp.IsZero() {
		return "Machine " + w.Machine.Name + " is being deleted"
	}
	return ""
}

// Paused returns why the group of the worker allows no step to begin.
func (w Worker) Paused() string {
	if w.Group == nil {
		return ""
	}
	return w.Group.Paused()
}

// Protected returns why Drover never restarts the worker, in a few words.
func (w Worker) Protected() string {
	var objects []metav1.ObjectMeta
	if w.Machine != nil {
		objects = append(objects, w.Machine.ObjectMeta)
	}
	if w.Node != nil {
		objects = append(objects, w.Node.ObjectMeta)
	}
	for _, o := range objects {
		switch {
		case metav1.HasAnnotation(o, controlplanev1.SkipRestartAnnotation):
			return "annotation skip-restart"
		case metav1.HasAnnotation(o, controlplanev1.SkipRotationAnnotation):
			return "annotation skip-rotation"
		}
	}
	switch {
	case w.Machine != nil && AwaitsNode(w.Machine) && NodeWaitOf(w.Machine).Protected:
		return "annotation on its previous Node"
	case w.RunsWindows():
		return "Windows"
	case w.Node != nil && w.Node.Labels["type"] == "virtual-kubelet":
		return "virtual"
	default:
		return ""
	}
}

// Unfit returns why the state of the Node allows no restart now. The worker must have a Node.
func (w Worker) Unfit() string {
	node := w.Node
	hasOwnCordon := metav1.HasAnnotation(node.ObjectMeta, controlplanev1.CordonedAnnotation)
	switch {
	case w.Machine != nil && AwaitsNode(w.Machine):
		return "Machine " + w.Machine.Name + " waits for its Node"
	case !node.DeletionTimestamp.IsZero():
		return "Node " + node.Name + " is being deleted"
	case ReadyOf(node) != corev1.ConditionTrue:
		return "Node " + node.Name + " is not Ready"
	case node.Spec.Unschedulable && !hasOwnCordon:
		return "Node " + node.Name + " is cordoned, and another tool may be about to drain or reboot the host"
	default:
		return ""
	}
}

// ReadyOf returns the status of the condition Ready of a Node, empty if its kubelet has never reported.
func ReadyOf(node *corev1.Node) corev1.ConditionStatus {
	for _, c := range node.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c.Status
		}
	}
	return ""
}

// Host returns what the kubelet has last reported about its host, zero if nothing.
func (w Worker) Host() corev1.NodeSystemInfo {
	switch {
	case w.Node != nil:
		return w.Node.Status.NodeInfo
	case w.Machine != nil && w.Machine.Status.NodeInfo != nil:
		return *w.Machine.Status.NodeInfo
	default:
		return corev1.NodeSystemInfo{}
	}
}

// RunsWindows reports whether the host is known to run Windows.
func (w Worker) RunsWindows() bool { return w.Host().OperatingSystem == string(corev1.Windows) }

// Spec returns the spec whose RKE2Config has bootstrapped the worker, nil for none. The Machines of a MachinePool have
// no RKE2Config of their own.
func (w Worker) Spec() *clusterv1.MachineSpec {
	switch {
	case w.Machine != nil && HasRKE2Config(&w.Machine.Spec):
		return &w.Machine.Spec
	case w.Group != nil && w.Group.Kind == PoolKind && HasRKE2Config(w.Group.Template):
		return w.Group.Template
	default:
		return nil
	}
}

// RunsRKE2 reports whether the worker is known to have joined with RKE2.
func (w Worker) RunsRKE2() bool {
	reportsFlags := w.Node != nil && metav1.HasAnnotation(w.Node.ObjectMeta, "rke2.io/node-args")
	return w.Spec() != nil || reportsFlags || strings.Contains(w.Host().KubeletVersion, "+rke2")
}

// Release returns the release on the host. A release can contain the kubelet of an earlier release with the same version
// of Kubernetes.
func (w Worker) Release() string {
	kubelet := w.Host().KubeletVersion
	if spec := w.Spec(); spec != nil {
		if _, err := version.Parse(spec.Version); err == nil && version.SameKubernetes(kubelet, spec.Version) {
			return spec.Version
		}
	}
	return kubelet
}
