// Package nodetask runs tasks on the hosts of a workload cluster. A short privileged pod, with one of RKE2's
// images, starts a systemd unit on the host and returns the result. The unit needs no API server.
package nodetask

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/drover-project/drover/internal/render/hostchange"
)

// Verb is what a task does. There are no other verbs.
type Verb string

// The verbs.
const (
	// Prepare downloads, checks and stages a change. Nothing that RKE2 uses changes, except that a server gets a guard
	// for the Token of a rotation.
	Prepare Verb = "prepare"
	// Switch applies the prepared change, restarts RKE2, and reverts a reversible change if RKE2 is not healthy in time.
	Switch Verb = "switch"
	// Read returns the result of the Switch with the same ID. If that Switch has not begun, the result is Canceled, and
	// the Switch never begins. If the result is Failed, the host checks its health again for about a minute at most, and
	// restarts nothing. If RKE2 is healthy with the change, the result becomes Succeeded permanently.
	Read Verb = "read"
)

// Task is one verb for one change of one node. A host never runs a verb twice for the same ID.
type Task struct {
	// ID identifies the change: at most 40 lower-case letters, digits and dashes.
	ID   string
	Verb Verb
	Node string
	// Change and HealthTimeout are only for Prepare. HealthTimeout is how long the Switch waits for a healthy RKE2.
	Change        hostchange.Change
	HealthTimeout time.Duration
	// Repeated is true for a Switch that the host may have received before. The host begins the Switch only if its own
	// record proves that the Switch has not begun, and otherwise answers as to a Read.
	Repeated bool

	// Missing describes the host if its Node does not exist, and is otherwise nil.
	Missing *MissingNode
	// component is the componentLabel of the pod that Renew replaces.
	component string
}

// MissingNode is what a task would read from the Node.
type MissingNode struct {
	Host corev1.NodeSystemInfo
	// Release is the release on the host. Registry and RuntimeImage are settings of RKE2, empty for the default.
	Release, Registry, RuntimeImage string
}

// State is how far a task is.
type State string

// The states of a task.
const (
	// Absent means that no pod reports on the task: there is none, or the pod has ended without a result.
	Absent State = "Absent"
	// Pending means that the pod has not started, and Running that the pod waits for the result.
	Pending State = "Pending"
	Running State = "Running"
	// AwaitsInput means that the pod of a Prepare with a token runs, and waits for Send.
	AwaitsInput State = "AwaitsInput"
	// Succeeded means that the change is staged, or that RKE2 is healthy with the change.
	Succeeded State = "Succeeded"
	// Blocked means that Prepare has failed. Nothing has changed.
	Blocked State = "Blocked"
	// Needless means that Prepare has found that the host has booted since the request for a reboot.
	Needless State = "Needless"
	// Canceled means that the Switch has changed nothing and never will.
	Canceled State = "Canceled"
	// Reverted means that the host has restored the previous state.
	Reverted State = "Reverted"
	// Failed means that the host has the new state, and RKE2 was not healthy in time.
	Failed State = "Failed"
)

// Result is the state of a task with its cause. The Message contains no secrets, and is the same for the same cause.
// Pending has a Message only if the kubelet names an obstacle, and Absent only if a pod has ended without a result.
type Result struct {
	State   State
	Message string
}

// Refused is the error of a task that has not reached its host: a policy or a quota refuses the pod, the node has no
// room or no image of RKE2 for the pod, or the pod has not received its input.
type Refused struct{ Reason string }

// Error implements error.
func (r Refused) Error() string { return r.Reason }
