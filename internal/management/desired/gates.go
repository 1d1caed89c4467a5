package desired

import (
	"slices"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/render"
)

// ReadinessGates returns the readiness gates of a Machine: the conditions that
// Drover sets for static pods and the etcd member, and the gates of the spec.
// Existing Machines are updated. Adopted Machines only receive the gates of the
// spec.
func ReadinessGates(cp *controlplanev1.RKE2ControlPlane) []clusterv1.MachineReadinessGate {
	kinds := []string{controlplanev1.MachineAPIServerPodHealthyCondition, controlplanev1.MachineControllerManagerPodHealthyCondition}
	if !render.OfServers(&cp.Spec).IsTrue("disable-scheduler") {
		kinds = append(kinds, controlplanev1.MachineSchedulerPodHealthyCondition)
	}
	if cp.Spec.ServerConfig.ExternalDatastoreSecret == nil && !cp.IsLegacy() {
		kinds = append(kinds, controlplanev1.MachineEtcdPodHealthyCondition, controlplanev1.MachineEtcdMemberHealthyCondition)
	}
	var out []clusterv1.MachineReadinessGate
	for _, kind := range kinds {
		out = append(out, clusterv1.MachineReadinessGate{ConditionType: kind})
	}
	for _, gate := range cp.Spec.MachineTemplate.Spec.ReadinessGates {
		if !slices.Contains(kinds, gate.ConditionType) {
			out = append(out, gate)
		}
	}
	return out
}

// Taints returns the taints that Cluster API maintains on the node. Existing
// Machines are updated.
func Taints(cp *controlplanev1.RKE2ControlPlane) []clusterv1.MachineTaint {
	return slices.Clone(cp.Spec.MachineTemplate.Spec.Taints)
}
