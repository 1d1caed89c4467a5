// Package worker decides the next step of the restart of one worker, for a change in place, a rotation, a reboot
// or new certificates. The package is pure. Cluster API chooses the worker of an update, and the planner all others.
//
// A pass reads the Facts, and carries out one Step after the other until a Step ends the pass.
package worker

import (
	"fmt"
	"slices"
	"time"
)

const (
	// RetryTime is the time until a restart that has not begun is tried again.
	RetryTime = 2 * time.Minute
	// PrepareTime is how long the preparation for a rotation may take. Nothing is downloaded.
	PrepareTime = 3 * time.Minute
	// RecoveryTime is how long the Node of a failed restart must be Ready before a rotation tries again.
	RecoveryTime = 5 * time.Minute
)

// Step is what Drover does next.
type Step string

// The steps of all purposes.
const (
	// Wait does nothing.
	Wait Step = "Wait"
	// Prepare lets the host stage the change. A rotation marks the Machine first.
	Prepare Step = "Prepare"
	// Follow asks the host for its result, or continues the drain.
	Follow Step = "Follow"
	// Announce records that the restart is next. An update marks the Machine.
	Announce Step = "Announce"
	// Switch restarts RKE2.
	Switch Step = "Switch"
	// Accept records that the host has the new state, and then does what Drop does.
	Accept Step = "Accept"
	// Drop removes the tasks, the cordon, the marks and the record.
	Drop Step = "Drop"
	// GiveUp is a Drop that keeps the outcome in the record. The host has its previous state.
	GiveUp Step = "GiveUp"
)

// The steps of an update. A rollout has Drain and ForgetHost too.
const (
	// Drain records that the drain begins.
	Drain Step = "Drain"
	// AllowRemediation lets MachineHealthChecks mark the Machine again.
	AllowRemediation Step = "AllowRemediation"
	// ForgetHost records that the state of the host is unknown, and then does what Drop does.
	ForgetHost Step = "ForgetHost"
	// Complete ends the update, also without the spec.
	Complete Step = "Complete"
	// Replace deletes the Machine.
	Replace Step = "Replace"
)

// The steps of a rotation. A rollout has Offer too.
const (
	// Offer does nothing. The planner may begin the restart of the worker.
	Offer Step = "Offer"
	// AskHost records StepSwitch without a task. The host then reports a restart that has begun, or cancels the restart.
	AskHost Step = "AskHost"
	// Repeat records a new attempt, and keeps the marks.
	Repeat Step = "Repeat"
)

// EndsPass reports whether no step follows before the facts are read again.
func (s Step) EndsPass() bool {
	return slices.Contains([]Step{Wait, Offer, Complete, Replace}, s)
}

// Blocker is what a Wait depends on.
type Blocker string

// The blockers.
const (
	// Progress is a running task or drain.
	Progress Blocker = "Progress"
	// Host is a host whose task has failed.
	Host Blocker = "Host"
	// Node is a Node that is not fit for the restart, or not healthy after the restart.
	Node Blocker = "Node"
	// Pause is an object that is paused, or that allows no step for another reason.
	Pause Blocker = "Pause"
	// Window is a closed maintenance window.
	Window Blocker = "Window"
	// Rival is a restart for another purpose.
	Rival Blocker = "Rival"
	// Spec is a spec that the host can't get. Only the user ends this wait.
	Spec Blocker = "Spec"
)

// Decision is one step, with the rule that has chosen the step.
type Decision struct {
	Rule string
	Step Step
	// Blocker is empty unless Step is Wait.
	Blocker Blocker
	// Message is the reason for Wait, GiveUp and Replace.
	Message string
}

// Rule is one reason for a step.
type Rule struct {
	Name string
	// Why is what would go wrong without the rule.
	Why    string
	when   func(*Facts) bool
	decide func(*Facts) Decision
}

// Rules are in the order of their priority.
type Rules []Rule

var rules = slices.Concat(always, afterSwitch, gates, towardsSwitch)

// All returns the rules of Next.
func All() Rules { return slices.Clone(rules) }

// Next returns the next step of a worker.
func Next(f Facts) Decision { return rules.Next(f) }

// Next returns the decision of the first rule that applies. Only an edited record has no rule.
func (rs Rules) Next(f Facts) Decision {
	for _, r := range rs {
		if r.when(&f) {
			d := r.decide(&f)
			d.Rule = r.Name
			return d
		}
	}
	return Decision{Step: Wait, Message: fmt.Sprintf("the record of the restart is invalid: step %q, state %q", f.Attempt.Step, f.Attempt.State)}
}

func do(step Step) func(*Facts) Decision {
	return func(*Facts) Decision { return Decision{Step: step} }
}

func wait(blocker Blocker, message string) Decision {
	return Decision{Step: Wait, Blocker: blocker, Message: message}
}

// follow asks for the state of the attempt once, and then waits.
func follow(f *Facts, blocker Blocker, message string) Decision {
	if !f.Followed {
		return Decision{Step: Follow}
	}
	return wait(blocker, message)
}

// progress follows a running step.
func progress(activity string) func(*Facts) Decision {
	return func(f *Facts) Decision {
		if f.Attempt.Refusal != "" {
			return follow(f, Host, "the task does not run, and is tried again: "+f.Attempt.Refusal)
		}
		if f.Attempt.Message == "" {
			return follow(f, Progress, activity)
		}
		return follow(f, Progress, activity+": "+f.Attempt.Message)
	}
}
