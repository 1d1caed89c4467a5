package report

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// podConditions are the Machine conditions of the static pods, by the
// component's name in model.Machine.Components.
var podConditions = []struct{ component, kind string }{
	{"kube-apiserver", controlplanev1.MachineAPIServerPodHealthyCondition},
	{"kube-controller-manager", controlplanev1.MachineControllerManagerPodHealthyCondition},
	{"kube-scheduler", controlplanev1.MachineSchedulerPodHealthyCondition},
	{"etcd", controlplanev1.MachineEtcdPodHealthyCondition},
}

// OwnedMachineConditions returns the condition types that a Report sets on a
// Machine.
func OwnedMachineConditions() []string {
	out := []string{
		controlplanev1.MachineUpToDateCondition, controlplanev1.MachineEtcdMemberHealthyCondition,
		controlplanev1.MachineAgentHealthyCondition, controlplanev1.MachineNodeMetadataUpToDateCondition,
	}
	for _, p := range podConditions {
		out = append(out, p.kind)
	}
	return out
}

func (r reporter) machineConditions(m *clusterv1.Machine) []metav1.Condition {
	seen, ok := r.Observation.MachineByName(m.Name)
	if !ok {
		return nil
	}
	out := []metav1.Condition{upToDate(m, seen)}
	for _, p := range podConditions {
		if _, runs := seen.Components[p.component]; runs {
			out = append(out, r.fromWorkload(m, seen, p.kind, func() metav1.Condition { return pod(seen, p.component, p.kind) }))
		}
	}
	if r.Observation.ControlPlane.HasMembers() {
		const kind = controlplanev1.MachineEtcdMemberHealthyCondition
		out = append(out, r.fromWorkload(m, seen, kind, func() metav1.Condition { return r.member(seen) }))
	}
	out = append(out, r.caprke2Conditions(m, seen)...)
	if c, ok := r.ownerRemediated(m, seen); ok {
		out = append(out, c)
	}
	return out
}

// fromWorkload returns a condition that depends on the workload cluster. observe
// computes the condition. While the workload cluster is unreachable for a short
// time, the previous condition stays. Without a Node, and after the server has
// left, the condition is Unknown.
func (r reporter) fromWorkload(m *clusterv1.Machine, seen model.Machine, kind string, observe func() metav1.Condition) metav1.Condition {
	switch {
	case hasLeft(r.Observation, seen):
		return unknown(kind, controlplanev1.MachineDeletingReason, "The Machine is being deleted and is no longer a server")
	case seen.NodeName == "":
		return unknown(kind, controlplanev1.InspectionFailedReason, "Waiting for the Machine's Node")
	case r.Observation.WorkloadObserved():
		return observe()
	case r.keepsLastConditions():
		if last, ok := find(m.Status.Conditions, kind); ok {
			return last
		}
	}
	c, _ := r.unobserved(kind)
	if c.Reason == controlplanev1.ConnectionDownReason {
		return c
	}
	return unknown(kind, controlplanev1.InspectionFailedReason, "The workload cluster has not been observed yet")
}

func pod(m model.Machine, component, kind string) metav1.Condition {
	switch fact := m.Components[component]; {
	case !fact.Known:
		return unknown(kind, controlplanev1.InspectionFailedReason, fact.Reason)
	case fact.Value:
		return yes(kind, controlplanev1.MachinePodRunningReason, "")
	case m.PendingPods[component] == model.PodMissing:
		return no(kind, controlplanev1.MachinePodDoesNotExistReason, fact.Reason)
	case m.PendingPods[component] == model.PodStarting:
		return no(kind, controlplanev1.MachinePodProvisioningReason, fact.Reason)
	default:
		return no(kind, controlplanev1.MachinePodFailedReason, fact.Reason)
	}
}

func (r reporter) member(m model.Machine) metav1.Condition {
	const kind = controlplanev1.MachineEtcdMemberHealthyCondition
	members := r.Observation.Etcd.Members
	if !members.Known {
		return unknown(kind, controlplanev1.InspectionFailedReason, "etcd's member list could not be read: "+members.Reason)
	}
	member, listed := r.Observation.MemberOf(m.Name)
	if !listed {
		return no(kind, controlplanev1.NotHealthyReason, "The Machine has no etcd member")
	}
	switch problem, known := r.memberProblem(member); {
	case problem == "":
		return yes(kind, controlplanev1.HealthyReason, "")
	case known:
		return no(kind, controlplanev1.NotHealthyReason, problem)
	default:
		return unknown(kind, controlplanev1.InspectionFailedReason, problem)
	}
}

// upToDate reports whether the Machine matches the spec, and the node's version
// the Machine's version. A node with another version was changed manually or is
// still starting.
func upToDate(m *clusterv1.Machine, seen model.Machine) metav1.Condition {
	const kind = controlplanev1.MachineUpToDateCondition
	reasons := slices.Clone(seen.Outdated)
	if runs := versionOf(m, seen); compareVersions(runs, m.Spec.Version) != 0 {
		reasons = append(reasons, fmt.Sprintf("the node runs %s, the Machine's version is %s", runs, m.Spec.Version))
	}
	if len(reasons) == 0 {
		return yes(kind, controlplanev1.UpToDateReason, "")
	}
	return no(kind, controlplanev1.NotUpToDateReason, list(reasons))
}
