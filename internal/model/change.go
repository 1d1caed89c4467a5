package model

import "time"

// InPlaceMode is whether outdated servers are changed in place.
type InPlaceMode string

// The modes.
const (
	// InPlaceNever replaces outdated servers.
	InPlaceNever InPlaceMode = ""
	// InPlacePrefer replaces a server only if a difference can't be changed in place.
	InPlacePrefer InPlaceMode = "Prefer"
	// InPlaceRequire never replaces a server for a change of the spec.
	InPlaceRequire InPlaceMode = "Require"
)

// ChangeStep is the step of a change in place that the planner has begun.
type ChangeStep string

// The steps, in order.
const (
	// StepPrepare stages the change on the host. The server is not affected.
	StepPrepare ChangeStep = "Prepare"
	// StepAnnounce marks the Machine as the one server that restarts. The step has no task.
	StepAnnounce ChangeStep = "Announce"
	// StepDrain cordons and drains the Node.
	StepDrain ChangeStep = "Drain"
	// StepSwitch applies the change and restarts RKE2. From this step on, the change can't be canceled.
	StepSwitch ChangeStep = "Switch"
	// StepEnded remembers a reverted change. The Machine and its Node have no marks any more.
	StepEnded ChangeStep = "Ended"
)

// ChangeState is how far the current step is.
type ChangeState string

// The states of a step.
const (
	// ChangeRunning means that no result is known. During StepSwitch, the server may be down at any moment.
	ChangeRunning ChangeState = "Running"
	// ChangeSucceeded means that the step is complete.
	ChangeSucceeded ChangeState = "Succeeded"
	// ChangeBlocked means that StepPrepare has failed. Nothing has changed.
	ChangeBlocked ChangeState = "Blocked"
	// ChangeCanceled means that StepSwitch has changed nothing and never will.
	ChangeCanceled ChangeState = "Canceled"
	// ChangeReverted means that RKE2 was not healthy in time, and that the host has restored the previous state.
	ChangeReverted ChangeState = "Reverted"
	// ChangeFailed means that RKE2 was not healthy in time, and that the host keeps the new state. The state becomes
	// ChangeSucceeded when a later check of the host passes.
	ChangeFailed ChangeState = "Failed"
)

// Change is a change in place of one Machine.
type Change struct {
	Step  ChangeStep  `json:"step"`
	State ChangeState `json:"state"`
	// Message is what the step waits for, or why the step has failed. Message is for messages only.
	Message string `json:"message,omitzero"`
	// Refusal is why the pod of the task does not run, empty for no known cause: a full Node, a quota or a policy.
	// It says nothing about the host. Drover creates the pod again by itself.
	Refusal string `json:"refusal,omitzero"`
	// For is how long Drover has seen this step in this state, by Drover's own clock.
	For time.Duration `json:"forNanoseconds,omitzero"`
	// Version is the RKE2 release after the change.
	Version string `json:"version,omitzero"`
	// Desired is true while the change leads to the current spec, or is a renewal that was prepared under that spec.
	Desired bool `json:"desired,omitzero"`
	// Purpose is what the change was prepared for. A purpose with a request of its own is Desired while the request lasts.
	// A rotation or a renewal that no longer fits the server counts as ForChange.
	Purpose RestartPurpose `json:"prepares,omitzero"`
	// AfterRevert is true for a renewal or a restore on a host that has reverted the change to the current spec. That
	// change is in StepEnded again afterwards.
	AfterRevert bool `json:"afterRevert,omitzero"`
	// RestoresOnFailure is true if the host goes back to its snapshot after a failure that it can't revert.
	RestoresOnFailure bool `json:"restoresOnFailure,omitzero"`
	// Reversible is true if RestoresOnFailure has no effect, because the host can revert the change.
	Reversible bool `json:"reversible,omitzero"`
	// NeedsDrain is true if the minor version changes, or the Purpose always drains.
	NeedsDrain bool `json:"needsDrain,omitzero"`
	// Retries is how often the host has already failed to prepare this change of the release.
	Retries int `json:"retries,omitzero"`
	// Late is true if StepSwitch has lasted much longer than the host waits for a healthy RKE2.
	Late bool `json:"late,omitzero"`
	// Overdue is true if StepSwitch has lasted so long that the host must have finished or reverted the change.
	Overdue bool `json:"overdue,omitzero"`
	// SkipsRemediation is true while Drover keeps MachineHealthChecks away from the Machine.
	SkipsRemediation bool `json:"skipsRemediation,omitzero"`
}

// Causes returns the Message, with the Refusal that keeps a host from checking a failed change again.
func (c Change) Causes() string {
	if c.Refusal == "" || c.Refusal == c.Message {
		return c.Message
	}
	return c.Message + " (the host can't check again: " + c.Refusal + ")"
}

const (
	// BlockedRetry is how long Drover waits before a blocked change is prepared again.
	BlockedRetry = 2 * time.Minute
	// LongestBlockedRetry limits RetryAfter.
	LongestBlockedRetry = 30 * time.Minute
)

// RetryAfter returns the time until the next attempt of a blocked change. The time doubles with each retry, because an
// attempt may download the release over a slow link.
func RetryAfter(retries int) time.Duration {
	return min(BlockedRetry<<min(max(retries, 0), 4), LongestBlockedRetry)
}

// HasPrepared reports whether the host has prepared a change, and has not begun the restart.
func (m Machine) HasPrepared() bool {
	return m.Change != nil && m.Change.Step == StepPrepare && m.Change.State == ChangeSucceeded
}

// Restarting reports whether the Machine is the one that restarts: from StepAnnounce until the change has ended.
func (m Machine) Restarting() bool {
	return m.Change != nil && m.Change.Step != StepPrepare && m.Change.Step != StepEnded
}

// MayBeDownForRestart reports whether Drover's own restart explains a server that does not work. An overdue host stays
// explained if only an operator may replace it.
func (m Machine) MayBeDownForRestart() bool {
	return m.Change != nil && m.Change.Step == StepSwitch && (!m.Change.Overdue || !m.Change.Purpose.Traits().MayBeRemediated)
}

// PrepareChange makes a host download and check a change in place. The change begins with
// StepPrepare. An earlier change in StepPrepare or StepEnded is forgotten, but a renewal keeps a reverted change.
type PrepareChange struct {
	Machine string         `json:"machine"`
	Purpose RestartPurpose `json:"prepares,omitzero"`
}

// AnnounceRestart makes Cluster API show the Machine as updating, so that no MachineHealthCheck marks the Machine. The
// action begins StepAnnounce.
type AnnounceRestart struct {
	Machine string `json:"machine"`
}

// DrainNode begins the drain of a Node before a restart. The step is StepDrain.
type DrainNode struct {
	Machine string `json:"machine"`
}

// RestartServer makes a host restart RKE2. The action begins StepSwitch. No other action and no repetition starts the
// task. Only the task of a restore is sent again until it has reached its host.
type RestartServer struct {
	Machine string `json:"machine"`
	// Purpose repeats what was prepared, for messages only.
	Purpose RestartPurpose `json:"begins,omitzero"`
}

// AllowRemediation lets MachineHealthChecks mark a restarting Machine again.
type AllowRemediation struct {
	Machine string `json:"machine"`
}

// Outcome is how a change ends.
type Outcome string

// The outcomes.
const (
	// Applied means that the host has the new state. The Machine and its RKE2Config receive the new spec.
	Applied Outcome = "applied"
	// Reverted means that the host has restored the previous state. The change remains with StepEnded.
	Reverted Outcome = "reverted"
	// Dropped means that the change is forgotten.
	Dropped Outcome = "dropped"
)

// EndChange removes Drover's own marks from the Machine and its Node. The action needs the workload API, unless the
// change is in StepPrepare or StepEnded, or the Machine is being deleted. The Node of a deleted Machine keeps its marks.
type EndChange struct {
	Machine string  `json:"machine"`
	Outcome Outcome `json:"outcome"`
}

// Describe implements Action.
func (a PrepareChange) Describe() string {
	return "prepare " + a.Purpose.Traits().Subject + " on the host of Machine " + a.Machine
}

// Describe implements Action.
func (a AnnounceRestart) Describe() string { return "mark Machine " + a.Machine + " as restarting" }

// Describe implements Action.
func (a DrainNode) Describe() string { return "drain the Node of Machine " + a.Machine }

// Describe implements Action.
func (a RestartServer) Describe() string { return a.Purpose.Traits().Step + " Machine " + a.Machine }

// Describe implements Action.
func (a AllowRemediation) Describe() string {
	return "let MachineHealthChecks mark Machine " + a.Machine + " again"
}

// Describe implements Action.
func (a EndChange) Describe() string {
	return "end the change of Machine " + a.Machine + " (" + string(a.Outcome) + ")"
}
