package v1beta2

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// VerdictState is a verdict in one word.
// +kubebuilder:validation:Enum=Settled;Progressing;Waiting;NeedsOperator
type VerdictState string

const (
	// VerdictSettled means that the desired servers exist, and are healthy.
	VerdictSettled VerdictState = "Settled"
	// VerdictProgressing means that something is under way, or that a problem is new and may pass.
	VerdictProgressing VerdictState = "Progressing"
	// VerdictWaiting means that a rollout waits as planned, possibly for days.
	VerdictWaiting VerdictState = "Waiting"
	// VerdictNeedsOperator means that an operator or another controller has to act.
	VerdictNeedsOperator VerdictState = "NeedsOperator"
)

// WaitCause is the kind of thing that a wait depends on, such as Drain, Window or Unhealthy. docs/reference/causes.md
// lists the values. A later release may add values.
// +kubebuilder:validation:MaxLength=63
type WaitCause string

// WaitRemedy is something that an operator can do to end a wait, such as UnblockDrain or ChangeSpec.
// docs/reference/causes.md lists the values. A later release may add values.
// +kubebuilder:validation:MaxLength=63
type WaitRemedy string

// Verdict reports what a control plane does, and whether it needs an operator.
type Verdict struct {
	// state is the verdict in one word.
	// +required
	State VerdictState `json:"state"`

	// activity is the work that the control plane has, also while that work waits: Deleting, Restoring, Provisioning,
	// Repairing, Rotating, PreparingRotation, Rebooting, RenewingWorkers, RollingOut, ScalingUp, ScalingDown, Starting or
	// Idle. A later release may add values.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Activity string `json:"activity,omitempty"`

	// pending is the work that rollouts have left, one phrase each: changes, renewals, reboots and groups of workers.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=512
	Pending []string `json:"pending,omitempty"`

	// pausedMachines are the names of up to 16 servers whose Machines are paused.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MaxLength=253
	PausedMachines []string `json:"pausedMachines,omitempty"`

	// cause is that of the most urgent problem, or else of the first wait.
	// +optional
	Cause WaitCause `json:"cause,omitempty"`

	// rule is the name of the Drover rule that the cause belongs to.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Rule string `json:"rule,omitempty"`

	// message describes the cause. A longer text ends with "...".
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`

	// remedies are what an operator can do in the state NeedsOperator.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Remedies []WaitRemedy `json:"remedies,omitempty"`

	// runbook is the URL of the page of Drover's manual that helps in the state NeedsOperator.
	// +optional
	// +kubebuilder:validation:MaxLength=512
	Runbook string `json:"runbook,omitempty"`

	// since is the begin of the problem, or the last progress, in the state NeedsOperator.
	// +optional
	Since metav1.Time `json:"since,omitempty,omitzero"`

	// stallsAt is when the condition Stalled becomes true. If not set, the cause does not stall the control plane.
	// +optional
	StallsAt metav1.Time `json:"stallsAt,omitempty,omitzero"`

	// timers measure tasks and problems across retries and restarts of Drover. Only Drover should read them.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Timers []VerdictTimer `json:"timers,omitempty"`

	// newServer is the name of a new Machine that has yet to prove that it works.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	NewServer string `json:"newServer,omitempty"`

	// failedNewServers is the number of new servers in a row that have failed with the current spec.
	// +optional
	FailedNewServers int32 `json:"failedNewServers,omitempty"`
}

// VerdictTimer measures how long a task or a problem has lasted without progress.
type VerdictTimer struct {
	// subject identifies the task or the problem. The format can change between releases.
	// +required
	Subject string `json:"subject"`

	// cause is the kind of the subject.
	// +optional
	Cause WaitCause `json:"cause,omitempty"`

	// since is the begin, or the last progress.
	// +required
	Since metav1.Time `json:"since"`

	// expiredAt is since when the subject needs an operator.
	// +optional
	ExpiredAt metav1.Time `json:"expiredAt,omitempty,omitzero"`

	// stepsLeft is the lowest number of remaining steps that Drover has seen.
	// +optional
	StepsLeft int32 `json:"stepsLeft,omitempty"`

	// objectsLeft is the lowest number of pods or volumes that Drover has seen in the current step.
	// +optional
	ObjectsLeft *int32 `json:"objectsLeft,omitempty"`
}
