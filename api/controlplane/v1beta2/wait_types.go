package v1beta2

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Wait is one reason why a control plane does not change further now.
type Wait struct {
	// rule is the name of the Drover rule that waits, or whose action failed.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Rule string `json:"rule"`

	// machine is the name of the Machine that waits. If not set, the wait does not concern a single Machine.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Machine string `json:"machine,omitempty"`

	// message describes the wait in one sentence. A longer text ends with "...".
	// +required
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message"`

	// since is when Drover began to wait under this rule for this Machine. The time is preserved when Drover restarts,
	// but not when the Cluster is moved to another management cluster.
	// +required
	Since metav1.Time `json:"since"`

	// cause is the kind of thing that the wait depends on. If not set, an earlier release has written the status.
	// +optional
	Cause WaitCause `json:"cause,omitempty"`

	// remedies are what an operator can do if the wait lasts. Each of them may be enough.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Remedies []WaitRemedy `json:"remedies,omitempty"`

	// needsOperator is true if the wait does not end without an action by an operator, or has made no progress for too long.
	// +optional
	NeedsOperator bool `json:"needsOperator,omitempty"`

	// runbook is the URL of the page of Drover's manual that helps with the wait. It is set if the wait needs an operator.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Runbook string `json:"runbook,omitempty"`

	// blockers are the objects that the wait depends on, at most 8. If not set, an action has failed and Drover retries
	// the action.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Blockers []Blocker `json:"blockers,omitempty"`
}

// Blocker is an object that a wait depends on.
type Blocker struct {
	// kind is the Kubernetes kind of the object, for example Machine, or a description such as "etcd member".
	// +required
	// +kubebuilder:validation:MaxLength=63
	Kind string `json:"kind"`

	// name is the name of the object.
	// +required
	// +kubebuilder:validation:MaxLength=512
	Name string `json:"name"`

	// since is when the object began to block. If not set, the time is unknown.
	// +optional
	Since metav1.Time `json:"since,omitempty,omitzero"`

	// unblock describes what ends the wait.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Unblock string `json:"unblock,omitempty"`
}
