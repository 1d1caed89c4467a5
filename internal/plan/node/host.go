package node

import "slices"

// HostFacts describe a worker whose deletion can do harm while the servers are away (ADR 22).
type HostFacts struct {
	// Restores is true during a restore, and HasServer if the Machine of a server stays.
	Restores, HasServer bool
	// HasDeletedServer is true until the deleted servers are gone. One that waits for a host can still get one.
	HasDeletedServer bool

	Paused, Deleted bool
	// HasNode is true if Cluster API drains and deletes a Node with the Machine. It does not if the whole cluster is deleted.
	HasNode bool
	// IsGivenUp is true if a user has excluded the drain, or if the deletion of the host has begun.
	IsGivenUp bool
	// FreesOnlyHost is true if the deletion of the host has begun, and no other Machine can get the Node.
	FreesOnlyHost bool
	HasHooks      bool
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
		when: func(f *HostFacts) bool { return f.keepsHost() && !f.HasHooks },
	},
	{
		Name: "wait_for_server", Step: Wait,
		Why:  "A worker can be deleted at any time, and Cluster API may then be faster than Drover.",
		when: (*HostFacts).keepsHost,
	},
	{
		Name: "wait_for_true_budgets", Step: ReadBudgets,
		Why:  "A budget that counts the pods of previous servers lets the drain evict the last pod that runs.",
		when: func(f *HostFacts) bool { return f.HasHooks && f.awaitsDrain() && !f.BudgetsAreTrue },
	},
	{
		Name: "release_host", Step: RemoveHooks,
		Why:  "Each deletion of a worker would need Drover.",
		when: func(f *HostFacts) bool { return f.HasHooks },
	},
}

func (f *HostFacts) keepsHost() bool {
	serversAreAway := f.Restores || !f.HasServer
	return f.HasNode && serversAreAway && !f.endsWithoutServer()
}

// endsWithoutServer uses the only time in which Cluster API lets a worker go without the deletion of a Node.
func (f *HostFacts) endsWithoutServer() bool {
	serverMayTakeHost := f.HasServer || (f.Restores && f.HasDeletedServer)
	return f.Deleted && f.IsGivenUp && !serverMayTakeHost
}

func (f *HostFacts) awaitsDrain() bool { return f.Deleted && f.HasNode && !f.IsGivenUp }

// HoldsRestoredServer reports whether the worker has to go first. The server could take its host and the name of its
// Node. Cluster API would delete that Node as soon as the cluster answers, and RKE2 would stop the server.
func (f *HostFacts) HoldsRestoredServer() bool {
	mayLoseHost := f.IsGivenUp || (!f.HasHooks && !f.Paused)
	mayShareNode := f.HasNode && !f.FreesOnlyHost
	return f.Deleted && mayLoseHost && mayShareNode
}

// AllForHost returns the rules of NextForHost.
func AllForHost() Rules[HostFacts] { return slices.Clone(hostRules) }

// NextForHost returns the next step for the hooks of a worker.
func NextForHost(f HostFacts) Step { return hostRules.Next(f) }
