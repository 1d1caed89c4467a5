// Package node decides what happens to the Node of a worker, so that each worker has a Node of its own and no Node
// outlives its Machine (ADR 37), and when its host has to stay for a drain. The package is pure. The planner decides
// about the Nodes of servers, because RKE2 removes an etcd member with its Node.
package node

import "slices"

// Owner is whose a Node is.
type Owner int

// The owners.
const (
	// NoNode means that the Machine names no Node, or one that does not exist.
	NoNode Owner = iota
	// Own is the Node of the Machine, and Unmarked one that has yet to get the mark of the Machine.
	Own
	Unmarked
	// Removed is the Node of a Machine that no longer exists, and Leaving that of one that is being deleted.
	Removed
	Leaving
	// Other is the Node of a server, of another Machine that stays, of another Cluster, or of a host that has joined by hand.
	Other
)

// Facts describe a worker with the Node that its Machine names, or a Node that no Machine names.
type Facts struct {
	// DataMayChange is true during a restore, and while the only server may go back to a snapshot.
	DataMayChange bool
	// ServerMayTakeIt is true while the kubelet of a new server may register with any name.
	ServerMayTakeIt bool

	HasMachine bool
	// Frozen is true if the Machine is paused or being deleted, and Joined if Cluster API has found a Node for the Machine.
	Frozen, Joined bool
	// Kept is true if the Machine has the marks that keep MachineHealthChecks away, and AfterRestore if they are from a
	// time at which DataMayChange.
	Kept, AfterRestore bool
	// MayRestart is true if Drover may restart RKE2 on the host.
	MayRestart bool
	// HadTime is true if a worker would have reported since the data could last change.
	HadTime bool
	// HasOtherNode is true if Cluster API has found a Node of another name for the Machine.
	HasOtherNode bool

	Owner Owner
	// Ready is true if the Node is Ready, and Silent if its kubelet does not report.
	Ready, Silent      bool
	Cordoned, Deleting bool
	// HasPods is true if the Node of a removed Machine has pods that a drain would move.
	HasPods bool
}

// Step is what Drover does next.
type Step string

// The steps.
const (
	// Nothing ends the work on a Node, and Wait means that Drover looks again.
	Nothing Step = "Nothing"
	Wait    Step = "Wait"
	// Keep keeps MachineHealthChecks away from the Machine, and Release ends that.
	Keep    Step = "Keep"
	Release Step = "Release"
	// Mark writes the name of the Machine on its Node.
	Mark Step = "Mark"
	// Delete deletes the Node, and then its password.
	Delete Step = "Delete"
	// Rename writes the name of the other Node into the Machine.
	Rename Step = "Rename"
	// Restart restarts RKE2 on the host, because a kubelet registers only at its start.
	Restart Step = "Restart"
	// AskForRestart and AskForDrain are waits for an operator.
	AskForRestart Step = "AskForRestart"
	AskForDrain   Step = "AskForDrain"
)

// Rule is one reason for a step.
type Rule[F any] struct {
	Name string
	// Why is what would go wrong without the rule.
	Why  string
	Step Step
	when func(*F) bool
}

// Rules are in the order of their priority.
type Rules[F any] []Rule[F]

var rules = Rules[Facts]{
	{
		Name: "respect_frozen_machine", Step: Nothing,
		Why:  "A paused Machine may be moving to another management cluster, and a deleted Machine belongs to the Machine controller.",
		when: func(f *Facts) bool { return f.Frozen },
	},
	{
		Name: "keep_worker_during_restore", Step: Keep,
		Why:  "A MachineHealthCheck deletes a worker at once if the restored data lack its Node, or show an old failure.",
		when: func(f *Facts) bool { return f.DataMayChange && f.HasMachine && !f.isKeptForRestore() },
	},
	{
		Name: "wait_for_restored_data", Step: Wait,
		Why:  "A Node of the present data says nothing about the restored data.",
		when: func(f *Facts) bool { return f.DataMayChange },
	},
	{
		Name: "keep_worker_with_foreign_node", Step: Keep,
		Why:  "A MachineHealthCheck deletes a worker as soon as the Node with its name is deleted.",
		when: func(f *Facts) bool { return f.HasMachine && !f.Kept && f.isOfPreviousMachine() },
	},
	{
		Name: "wait_for_node_deletion", Step: Wait,
		Why:  "A kubelet that registers now would lose the Node again.",
		when: func(f *Facts) bool { return f.Kept && (f.Deleting || f.Owner == Leaving) },
	},
	{
		Name: "keep_node_for_new_server", Step: Wait,
		Why:  "A server that has just taken the Node would be left without one.",
		when: func(f *Facts) bool { return f.isRemoved() && !f.HasMachine && f.ServerMayTakeIt },
	},
	{
		Name: "keep_node_with_pods", Step: AskForDrain,
		Why: "Kubernetes deletes the pods of a Node that is gone, without regard to their budgets. A host that has lost its Machine " +
			"may still run applications, as after the loss of the management cluster.",
		when: func(f *Facts) bool { return f.isRemoved() && !f.AfterRestore && f.mayRunPods() },
	},
	{
		Name: "delete_node_of_removed_worker", Step: Delete,
		Why:  "The next Machine on the host would get the cordon and the labels of the Node, and RKE2 would reject its password.",
		when: (*Facts).isRemoved,
	},
	{
		Name: "follow_renamed_node", Step: Rename,
		Why:  "Cluster API never corrects the name of a Node that it has found by the provider ID of a used host.",
		when: func(f *Facts) bool { return f.lacksNode() && f.HasOtherNode },
	},
	{
		Name: "respect_protected_worker", Step: AskForRestart,
		Why:  "You have protected the worker from restarts, or Drover can't run a task on its host.",
		when: func(f *Facts) bool { return f.lacksNode() && !f.MayRestart },
	},
	{
		Name: "register_worker_again", Step: Restart,
		Why:  "A kubelet registers its Node only when it starts.",
		when: (*Facts).lacksNode,
	},
	{
		Name: "mark_node", Step: Mark,
		Why:  "Cluster API overwrites its own annotation when the next Machine finds the Node.",
		when: func(f *Facts) bool { return f.Owner == Unmarked },
	},
	{
		Name: "wait_for_worker", Step: Wait,
		Why:  "The restored data may show a failure that has ended, and a new worker could not join during the restore.",
		when: func(f *Facts) bool { return f.Kept && !f.Ready && !f.HadTime },
	},
	{
		Name: "release_worker", Step: Release,
		Why:  "A worker that has failed needs its MachineHealthCheck again.",
		when: func(f *Facts) bool { return f.Kept },
	},
}

func (f *Facts) isKeptForRestore() bool { return f.Kept && f.AfterRestore }

func (f *Facts) isOfPreviousMachine() bool { return f.Owner == Removed || f.Owner == Leaving }

func (f *Facts) isRemoved() bool { return f.Owner == Removed && !f.Deleting }

// mayRunPods is false for a drained Node. A silent Node may only have yet to find the restored servers, unless a Machine
// has its host, or an operator has given it up with a cordon.
func (f *Facts) mayRunPods() bool {
	if !f.Silent {
		return !f.Cordoned || f.HasPods
	}
	isGivenUp := f.HasMachine || f.Cordoned || f.HadTime
	return f.HasPods && !isGivenUp
}

// lacksNode is true only after a restore, or after Drover has deleted a Node. Who else deletes a Node means it.
func (f *Facts) lacksNode() bool { return f.Kept && f.Joined && f.Owner == NoNode }

// All returns the rules of Next.
func All() Rules[Facts] { return slices.Clone(rules) }

// Next returns the next step.
func Next(f Facts) Step { return rules.Next(f) }

// Next returns the step of the first rule that applies.
func (rs Rules[F]) Next(f F) Step {
	for _, r := range rs {
		if r.when(&f) {
			return r.Step
		}
	}
	return Nothing
}
