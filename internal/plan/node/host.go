package node

import "slices"

// HostFacts describe a worker whose host Cluster API may delete without a drain (ADR 22).
type HostFacts struct {
	// NoDrainPossible is true during a restore, and while no server's Machine stays.
	NoDrainPossible bool

	Paused, Deleted bool
	// NeedsDrain is false without a Node, if a user has excluded the drain, and if the whole cluster is deleted.
	NeedsDrain bool
	HasHooks   bool
	// BudgetsAreTrue is true if Drover has seen that no budget of the worker's pods counts a pod without a Node.
	BudgetsAreTrue bool
}

// The steps for a host, besides Nothing and Wait.
const (
	// AddHooks keeps the host, and RemoveHooks lets Cluster API begin the deletion again.
	AddHooks    Step = "AddHooks"
	RemoveHooks Step = "RemoveHooks"
	// ReadBudgets is a wait for BudgetsAreTrue.
	ReadBudgets Step = "ReadBudgets"
)

var hostRules = Rules[HostFacts]{
	{
		Name: "respect_paused_worker", Step: Nothing,
		Why:  "A paused Machine may be moving to another management cluster.",
		when: func(f *HostFacts) bool { return f.Paused },
	},
	{
		Name: "keep_host_without_server", Step: AddHooks,
		Why:  "While no server's Machine stays, Cluster API deletes the host of a worker without a drain.",
		when: func(f *HostFacts) bool { return f.NoDrainPossible && f.NeedsDrain && !f.HasHooks },
	},
	{
		Name: "wait_for_server", Step: Wait,
		Why:  "A worker can be deleted at any time, and Cluster API may then be faster than Drover.",
		when: func(f *HostFacts) bool { return f.NoDrainPossible && f.NeedsDrain },
	},
	{
		Name: "wait_for_true_budgets", Step: ReadBudgets,
		Why:  "A budget that counts the pods of previous servers lets the drain evict the last pod that runs.",
		when: func(f *HostFacts) bool { return f.isDrainHeld() && !f.BudgetsAreTrue },
	},
	{
		Name: "release_host", Step: RemoveHooks,
		Why:  "Each deletion of a worker would need Drover.",
		when: func(f *HostFacts) bool { return f.HasHooks },
	},
}

func (f *HostFacts) isDrainHeld() bool { return f.HasHooks && f.Deleted && f.NeedsDrain }

// AllForHost returns the rules of NextForHost.
func AllForHost() Rules[HostFacts] { return slices.Clone(hostRules) }

// NextForHost returns the next step for the hooks of a worker.
func NextForHost(f HostFacts) Step { return hostRules.Next(f) }
