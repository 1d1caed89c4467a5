package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1beta1 "sigs.k8s.io/cluster-api/api/core/v1beta1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// RKE2ControlPlaneMachineTemplate is the template of the servers' Machines.
type RKE2ControlPlaneMachineTemplate struct {
	// metadata holds labels and annotations for the Machines, their infrastructure machines and their RKE2Configs.
	// Drover applies changes to existing objects without replacing servers.
	// +optional
	ObjectMeta clusterv1beta1.ObjectMeta `json:"metadata,omitempty,omitzero"`

	// infrastructureRef references the infrastructure machine template of the servers by apiVersion, kind and name. The
	// corresponding field of v1beta2 is machineTemplate.spec.infrastructureRef.
	// +optional
	InfrastructureRef corev1.ObjectReference `json:"infrastructureRef,omitempty,omitzero"`

	// nodeDrainTimeout is the timeout for draining the node, for example "2m". After the timeout, the deletion of the
	// Machine continues even if pods remain. Defaults to 2m. 0 means that there is no timeout. Fractions of a second
	// are rounded up.
	// +optional
	NodeDrainTimeout *metav1.Duration `json:"nodeDrainTimeout,omitempty"`

	// nodeVolumeDetachTimeout is the timeout for detaching the node's volumes. Defaults to 5m. 0 means that there is no timeout.
	// Fractions of a second are rounded up.
	// +optional
	NodeVolumeDetachTimeout *metav1.Duration `json:"nodeVolumeDetachTimeout,omitempty"`

	// nodeDeletionTimeout is the timeout for deleting the Node object. Defaults to 10s (the default of Cluster API). 0
	// means that there is no timeout. Fractions of a second are rounded up.
	// +optional
	NodeDeletionTimeout *metav1.Duration `json:"nodeDeletionTimeout,omitempty"`

	// readinessGates are additional conditions that must be true for the Machine to be Ready. Drover adds the
	// conditions that Drover sets itself. A Machine can have at most 32 readiness gates. Drover applies changes to
	// existing Machines without replacing servers.
	// +optional
	// +listType=map
	// +listMapKey=conditionType
	// +kubebuilder:validation:MaxItems=27
	ReadinessGates []clusterv1.MachineReadinessGate `json:"readinessGates,omitempty"`

	// taints are taints that Cluster API maintains on the servers' Nodes. Cluster API requires the feature gate
	// MachineTaintPropagation. agentConfig.nodeTaints, in contrast, apply only when a node registers. Drover applies
	// changes to existing Machines without replacing servers.
	// +optional
	// +listType=map
	// +listMapKey=key
	// +listMapKey=effect
	// +kubebuilder:validation:MaxItems=64
	Taints []clusterv1.MachineTaint `json:"taints,omitempty"`
}
