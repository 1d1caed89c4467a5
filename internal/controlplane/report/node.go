package report

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// caprke2Conditions returns the remaining conditions that CAPRKE2 sets on a Machine. Readiness gates and
// MachineHealthChecks may depend on them.
func (r reporter) caprke2Conditions(m *clusterv1.Machine, seen model.Machine) []metav1.Condition {
	out := []metav1.Condition{
		r.fromWorkload(m, seen, controlplanev1.MachineAgentHealthyCondition, func() metav1.Condition { return agent(seen) }),
		r.fromWorkload(m, seen, controlplanev1.MachineNodeMetadataUpToDateCondition, func() metav1.Condition { return nodeMetadata(seen) }),
	}
	const member = controlplanev1.MachineEtcdMemberHealthyCondition
	gated := slices.ContainsFunc(m.Spec.ReadinessGates, func(gate clusterv1.MachineReadinessGate) bool { return gate.ConditionType == member })
	if gated && r.Observation.ControlPlane.Datastore == model.External {
		// Without the condition, the Machine would never become ready.
		out = append(out, yes(member, controlplanev1.HealthyReason, "The server uses an external datastore and needs no etcd member"))
	}
	return out
}

func agent(m model.Machine) metav1.Condition {
	const kind = controlplanev1.MachineAgentHealthyCondition
	switch node := m.Node.Value; {
	case !m.Node.Known:
		return unknown(kind, controlplanev1.InspectionFailedReason, m.Node.Reason)
	case !node.Exists:
		return no(kind, controlplanev1.MachineAgentPodFailedReason, "Node "+m.NodeName+" does not exist")
	case m.InheritedNode != "":
		return no(kind, controlplanev1.MachineAgentPodFailedReason, m.InheritanceProblem())
	case node.Ready == model.ConditionTrue:
		return yes(kind, controlplanev1.HealthyReason, "")
	case node.Ready == model.ConditionFalse:
		return no(kind, controlplanev1.MachineAgentPodFailedReason, "Node "+m.NodeName+" is not ready")
	default:
		return unknown(kind, controlplanev1.InspectionFailedReason, "The kubelet of Node "+m.NodeName+" does not report")
	}
}

func nodeMetadata(m model.Machine) metav1.Condition {
	const kind = controlplanev1.MachineNodeMetadataUpToDateCondition
	switch node := m.Node.Value; {
	case !m.Node.Known:
		return unknown(kind, controlplanev1.InspectionFailedReason, m.Node.Reason)
	case !node.Exists:
		return unknown(kind, controlplanev1.MachineNodePatchFailedReason, "Node "+m.NodeName+" does not exist")
	case node.AnnotationsOutdated:
		return no(kind, controlplanev1.MachineNodePatchFailedReason, "Node "+m.NodeName+" does not have all of agentConfig.nodeAnnotations yet")
	default:
		return yes(kind, controlplanev1.UpToDateReason, "")
	}
}
