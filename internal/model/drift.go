package model

import "slices"

// Drift is how a host differs from what the cluster has recorded about it. Like a HostReport, a Drift chooses no action.
type Drift struct {
	// Twin is another Node of the same host, empty for none. RKE2 registers a new Node when the host has another name.
	Twin string `json:"twin,omitzero"`
	// TwinIsLeftOver is true if the host runs as the Node of its Machine again.
	TwinIsLeftOver bool `json:"twinIsLeftOver,omitzero"`
	// PreviousAddress is the address at which the peers dial a server's member, and Address the one at which it has started.
	// For a worker, they are those of its Node and of its Machine. Both are empty unless they differ.
	PreviousAddress string `json:"previousAddress,omitzero"`
	Address         string `json:"address,omitzero"`
	// IsOnlyVoter is true if a server with another address has the only voter of etcd.
	IsOnlyVoter bool `json:"isOnlyVoter,omitzero"`
}

// Disrupts reports whether the Drift keeps the Node of the Machine from working.
func (d Drift) Disrupts() bool { return d.Address != "" || (d.Twin != "" && !d.TwinIsLeftOver) }

// Problem returns a sentence about the Drift of a Machine with a Node, empty for none.
func (d Drift) Problem(machine, node string) string {
	switch {
	case d.Twin != "" && !d.TwinIsLeftOver:
		return "the host of Machine " + machine + " has another name, and runs as Node " + d.Twin + " instead of Node " + node
	case d.Address != "":
		return "the host of Machine " + machine + " has the address " + d.Address + ", but the cluster knows the host as " + d.PreviousAddress
	case d.Twin != "":
		return "Node " + d.Twin + " is left over from another name of the host of Machine " + machine
	default:
		return ""
	}
}

// DriftProblem returns the Problem of a Drift that disrupts the server, empty for none.
func (m *Machine) DriftProblem() string {
	if !m.Drift.Disrupts() {
		return ""
	}
	return m.Drift.Problem(m.Name, m.NodeName)
}

// Database is the database file of an etcd member. A Database is for reports only.
type Database struct {
	// SizeBytes is the size of the file, and InUseBytes the size without free pages.
	SizeBytes  int64 `json:"sizeBytes,omitzero"`
	InUseBytes int64 `json:"inUseBytes,omitzero"`
	// QuotaBytes is the limit of SizeBytes, negative for none. Before etcd 3.6, the value comes from the spec.
	QuotaBytes int64 `json:"quotaBytes,omitzero"`
}

// AlarmNoSpace is the alarm of a member whose database has reached its quota.
const AlarmNoSpace = "NOSPACE"

// IsFull reports whether etcd rejects all writes because a database has reached its quota.
func (e *Etcd) IsFull() bool {
	return slices.ContainsFunc(e.Members.Value, func(m Member) bool { return slices.Contains(m.Alarms, AlarmNoSpace) })
}
