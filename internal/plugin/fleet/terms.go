package fleet

import "github.com/drover-project/drover/internal/plugin/explain"

var stateMeanings = map[State]string{
	Unavailable: "The control plane can't serve requests: quorum is lost, etcd has an alarm, or no server is healthy. " +
		"Needs you, unless Drover expects the outage to pass.",
	Unreachable: "The manager has no contact with the workload cluster. During a change, this state appears only after 2 minutes. " +
		"Needs you after 2 minutes, unless the only server restarts.",
	Blocked: "The verdict is NeedsOperator, for example for a drain without progress, an action that keeps failing, " +
		"or a canary that stops later waves. Needs you.",
	Unhealthy:    "A server or an etcd member is unhealthy, and no server is being changed. Needs you after 2 minutes.",
	Unknown:      "The health can't be read, or the control plane has had no status or no Cluster for 5 minutes. Needs you, for the health after 2 minutes.",
	Stale:        "The manager has not reported on the current spec. Check that the manager runs. Needs you 5 minutes after the edit, unless the edit only removed a field, which leaves no time.",
	AtRisk:       "The cluster is ready, and has a warning. Needs you.",
	Restoring:    "A restore is requested or in progress. Needs you if its wait does.",
	Repairing:    "An unhealthy server is being replaced.",
	Rotating:     "A rotation has started, or waits for its start or its snapshot.",
	RollingOut:   "Servers are being replaced or changed in place, workers get the version of the servers, or hosts reboot.",
	Scaling:      "The number of servers differs from the spec, or a new server is starting.",
	Provisioning: "The cluster is being created, and its first server is not healthy yet.",
	Deleting:     "The Cluster or the control plane is being deleted. Needs you if its wait does, or if no manager reports for 5 minutes.",
	Waiting:      "Drover waits for something else.",
	Queued:       "The rollout waits for a rollout slot, or for an earlier wave.",
	WindowClosed: "The rollout waits for a maintenance window.",
	Paused:       "The Cluster or the control plane is paused. The other columns show the time before the pause. Needs you.",
	Held:         "spec.rollout.hold or the annotation hold-rollout holds a rollout, or a Machine that is to change is paused. Needs you.",
	Ready:        "All servers are healthy and up-to-date, and the workers are available: the verdict is Settled.",
}

// StateTerms returns all states with their meanings, the most urgent state first.
func StateTerms() []explain.Term { return explain.Terms(states, stateMeanings) }

var columnMeanings = map[string]string{
	colNamespace:    "The namespace. Only with -A.",
	colName:         "The name of the Cluster.",
	colControlPlane: "The name of the RKE2ControlPlane. Only with -o wide.",
	colState:        `The state. "!" means that the cluster needs you, and "*" that its rollout has one of a limited number of rollout slots.`,
	colWave: `The wave, or "-" for the order "unlimited". Only if the manager has waves. ` +
		"The last line then counts the ready clusters of each wave, and marks a wave that needs you.",
	colVersion: `The desired version. Before "->" is the lowest other version of a server. 1.36.3 is v1.36.3+rke2r1, and 1.36.3r2 is v1.36.3+rke2r2.`,
	colUpdated: "Up-to-date servers / desired servers. A replacement counts once the outdated server is gone. " +
		`"-" until the manager has reported on the current spec.`,
	colReady:   "Ready servers / current servers. Only with -o wide.",
	colWorkers: `Available workers / desired workers, as Cluster API counts them. "-" without workers.`,
	colTolerance: `Failure tolerance: how many etcd voters can fail before quorum is lost. "lost" without quorum, "?" if unknown. ` +
		`"-" means an external datastore, no server yet, or a manager that does not report status.etcd.`,
	colSlot:     "Whether the rollout has a rollout slot. Only with -o wide.",
	colSnapshot: `The age of the newest snapshot. "!" means overdue.`,
	colCert:     `The time until the first certificate of a server or a worker expires. "!" means soon, and "?" that the time of a worker is unknown.`,
	colSince:    "The age of the wait or the problem in MESSAGE.",
	colRule:     "The rule that waits (docs/rules.md). Only with -o wide.",
	colMessage:  "What the control plane waits for, or else the reason of the state. Holds, the work that they delay, warnings and notes follow.",
}

// ColumnTerms returns all columns that a Table can have, with their meanings.
func ColumnTerms() []explain.Term {
	return explain.Terms((&Table{Namespaces: true, Wide: true, hasWaves: true}).columns(), columnMeanings)
}
