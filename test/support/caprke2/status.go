package caprke2

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

// condition returns a condition. The reason of a false condition is its type with "Not" before.
func condition(kind, reason string) metav1.Condition {
	c := metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: reason, LastTransitionTime: metav1.Now()}
	if reason == "" {
		c.Status, c.Reason = metav1.ConditionFalse, "Not"+kind
	}
	return c
}

func observed(generation int64, all ...metav1.Condition) []metav1.Condition {
	for i := range all {
		all[i].ObservedGeneration = generation
	}
	return all
}

// SetControlPlaneStatus sets the status of the control plane with this number of healthy, up-to-date servers.
func (c Cluster) SetControlPlaneStatus(servers int32) {
	status := &c.ControlPlane.Status
	status.Initialization.ControlPlaneInitialized = ptr.To(true)
	status.Version = c.ControlPlane.Spec.Version
	status.Replicas, status.ReadyReplicas, status.AvailableReplicas, status.UpToDateReplicas = &servers, &servers, &servers, &servers
	status.AvailableServerIPs = []string{c.Cluster.Spec.ControlPlaneEndpoint.Host}
	status.ObservedGeneration = c.ControlPlane.Generation
	status.Conditions = observed(c.ControlPlane.Generation,
		condition("Available", "Available"), condition("Initialized", "Initialized"), condition("CertificatesAvailable", "Available"),
		condition("EtcdClusterHealthy", "Healthy"), condition("ControlPlaneComponentsHealthy", "Healthy"),
		condition("MachinesReady", "Ready"), condition("MachinesUpToDate", "UpToDate"),
		condition("RollingOut", ""), condition("ScalingUp", ""), condition("ScalingDown", ""), condition("Remediating", ""), condition("Deleting", ""),
	)
}

// SetConfigStatus sets the status of an RKE2Config whose bootstrap data exists.
func SetConfigStatus(config *bootstrapv1.RKE2Config) {
	config.Status.DataSecretName = ptr.To(config.Name)
	config.Status.Initialization.DataSecretCreated = ptr.To(true)
	config.Status.ObservedGeneration = config.Generation
	config.Status.Conditions = observed(config.Generation,
		condition("Ready", "Ready"), condition("DataSecretAvailable", "Available"), condition("CertificatesAvailable", "Available"))
}

// SetMachineConditions sets CAPRKE2's conditions of a healthy server beside those of Cluster API, and returns their types.
func SetMachineConditions(machine *clusterv1.Machine) []string {
	var types []string
	for _, c := range []metav1.Condition{
		condition("AgentHealthy", "Healthy"), condition("EtcdMemberHealthy", "Healthy"), condition("NodeMetadataUpToDate", "UpToDate"),
		condition(clusterv1.MachineUpToDateCondition, clusterv1.MachineUpToDateReason),
	} {
		conditions.Set(machine, c)
		types = append(types, c.Type)
	}
	return types
}
