package v1beta2

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// PDBOverridesStatus lists the drains of servers that have ended against a PodDisruptionBudget.
type PDBOverridesStatus struct {
	// drains are the last 10 such drains, the oldest first.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	Drains []PDBOverride `json:"drains,omitempty"`

	// rolloutEnded is true if all servers have been up-to-date since the last drain. The next rollout then empties the list.
	// +optional
	RolloutEnded bool `json:"rolloutEnded,omitempty"`
}

// PDBOverride is a drain that has ended while a PodDisruptionBudget protected pods on the Node.
type PDBOverride struct {
	// machine is the name of the Machine.
	// +required
	// +kubebuilder:validation:MaxLength=253
	Machine string `json:"machine"`

	// time is when Drover saw the end of the drain.
	// +required
	Time metav1.Time `json:"time"`

	// inPlace is true if RKE2 restarts under the pods. Otherwise the pods end with the host.
	// +optional
	InPlace bool `json:"inPlace,omitempty"`

	// podCount is the number of protected pods. If not set, the pods could not be read.
	// +optional
	PodCount int32 `json:"podCount,omitempty"`

	// pods are the first 10 protected pods, as namespace/name.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=10
	// +kubebuilder:validation:items:MaxLength=317
	Pods []string `json:"pods,omitempty"`
}
