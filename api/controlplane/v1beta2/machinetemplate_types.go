package v1beta2

import (
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
)

// RKE2ControlPlaneMachineTemplate is the template of the servers' Machines.
type RKE2ControlPlaneMachineTemplate struct {
	// metadata holds labels and annotations for the Machines, their infrastructure machines and their RKE2Configs.
	// Drover applies changes to existing objects without replacing servers.
	// +optional
	ObjectMeta clusterv1.ObjectMeta `json:"metadata,omitempty,omitzero"`

	// spec is the spec of the servers' Machines.
	// +optional
	Spec RKE2ControlPlaneMachineTemplateSpec `json:"spec,omitempty,omitzero"`
}

// RKE2ControlPlaneMachineTemplateSpec is the spec of the servers' Machines.
type RKE2ControlPlaneMachineTemplateSpec struct {
	// infrastructureRef references the infrastructure machine template of the servers. A control plane requires
	// infrastructureRef. In a template for a ClusterClass, infrastructureRef is optional, because the ClusterClass sets
	// the reference.
	// +optional
	InfrastructureRef clusterv1.ContractVersionedObjectReference `json:"infrastructureRef,omitempty,omitzero"`

	// deletion holds the timeouts for the deletion of a server. Drover applies changes to existing Machines without
	// replacing servers, even if a Machine is already being deleted.
	// +optional
	Deletion RKE2ControlPlaneMachineTemplateDeletionSpec `json:"deletion,omitempty,omitzero"`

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

// RKE2ControlPlaneMachineTemplateDeletionSpec holds the timeouts for the deletion of a Machine.
// +kubebuilder:validation:MinProperties=1
type RKE2ControlPlaneMachineTemplateDeletionSpec struct {
	// nodeDrainTimeoutSeconds is the timeout for draining the node, in seconds. After the timeout, the deletion of the
	// Machine continues even if pods remain. Defaults to 120. 0 means that there is no timeout.
	// +optional
	// +kubebuilder:validation:Minimum=0
	NodeDrainTimeoutSeconds *int32 `json:"nodeDrainTimeoutSeconds,omitempty"`

	// nodeVolumeDetachTimeoutSeconds is the timeout for detaching the node's volumes, in seconds. Defaults to 300.
	// 0 means that there is no timeout.
	// +optional
	// +kubebuilder:validation:Minimum=0
	NodeVolumeDetachTimeoutSeconds *int32 `json:"nodeVolumeDetachTimeoutSeconds,omitempty"`

	// nodeDeletionTimeoutSeconds is the timeout for deleting the Node object, in seconds. Defaults to 10 (the default
	// of Cluster API). 0 means that there is no timeout.
	// +optional
	// +kubebuilder:validation:Minimum=0
	NodeDeletionTimeoutSeconds *int32 `json:"nodeDeletionTimeoutSeconds,omitempty"`
}
