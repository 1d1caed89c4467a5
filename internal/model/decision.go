package model

import "time"

// Decision is the planner's answer to an Observation: one Action, or one or more
// Waits, or neither when nothing is left to do.
type Decision struct {
	// Rule is the name of the rule that decided.
	Rule string `json:"rule"`
	// Action is what to do now. Nil when there is nothing to do yet.
	Action Action `json:"action,omitzero"`
	// Waits are what prevents an action, the deciding Wait first. The others are
	// about Machines that are held meanwhile, so that each Machine has a reason.
	Waits []Wait `json:"waits,omitzero"`
}

// Settled reports whether the control plane matches the spec and nothing is
// waited for.
func (d Decision) Settled() bool { return d.Action == nil && len(d.Waits) == 0 }

// Wait is the reason for which nothing is done, with what would end the wait.
type Wait struct {
	// Rule is the name of the rule that waits.
	Rule string `json:"rule"`
	// Machine is the Machine that is held, empty for none.
	Machine string `json:"machine,omitzero"`
	// Message is one sentence for people.
	Message string `json:"message"`
	// Cause is what the wait depends on. Only a wait that an earlier release has stored has none.
	Cause WaitCause `json:"cause,omitzero"`
	// Remedies are what an operator can do if the wait lasts. Each of them may be enough.
	Remedies []WaitRemedy `json:"remedies,omitzero"`
	// Blockers are the objects that the wait depends on. Never empty.
	Blockers []Blocker `json:"blockers,omitzero"`
	// NeedsOperator is true when the wait does not end without an operator or another
	// controller. The planner sets the field from one observation; the verdict adds the waits that last too long.
	NeedsOperator bool `json:"needsOperator,omitzero"`
	// Recheck is the time until the next observation if no watch reports a
	// change. Zero means that a watch always reports the change.
	Recheck time.Duration `json:"recheckNanoseconds,omitzero"`
}

// Blocker is an object that a wait depends on.
type Blocker struct {
	// Kind and Name identify the object, as in "Machine" "cp-1".
	Kind string `json:"kind"`
	Name string `json:"name"`
	// Since is when the object began to block, zero if unknown.
	Since time.Time `json:"since,omitzero"`
	// Unblock is what would end the wait.
	Unblock string `json:"unblock"`
}
