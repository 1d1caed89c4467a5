package model

import (
	"slices"
	"time"
)

// Backup is what the comparison of restored objects with the running cluster needs beside the rest of an Observation.
// A backup of the management cluster may be older than the cluster.
type Backup struct {
	// Unadopted are the Machines that have not got their owner back yet, sorted.
	Unadopted []string `json:"unadopted,omitzero"`
	// NodesUnread is why the Nodes could not be read, empty if they were.
	NodesUnread string `json:"nodesUnread,omitzero"`
	// NewestNode is the server's Node with the latest version, with or without a Machine, and NewestVersion is what its
	// kubelet reports. Both are empty if no version is known.
	NewestNode    string `json:"newestNode,omitzero"`
	NewestVersion string `json:"newestVersion,omitzero"`
	// TokenWorks reports whether the servers accept the token of the cluster's Secret.
	TokenWorks Fact[bool] `json:"tokenWorks"`
}

// UnmatchedNode is the Node of a server for which no Machine is known.
type UnmatchedNode struct {
	Name string `json:"name"`
	// Machine is the Machine that Cluster API has recorded on the Node, empty for none.
	Machine string `json:"machine,omitzero"`
	// For is how long Drover has found no Machine for the Node, by Drover's own clock.
	For time.Duration `json:"forNanoseconds,omitzero"`
}

// ConfirmBackup records that the restored objects describe the running cluster.
type ConfirmBackup struct{}

// Describe implements Action.
func (ConfirmBackup) Describe() string { return "confirm that the restored objects match the cluster" }

// IsUnmanaged reports whether the user has declared the server of a member as one without a Machine.
func (s *Observation) IsUnmanaged(m Member) bool {
	declared := s.ControlPlane.UnmanagedServers
	return m.Machine == "" && (slices.Contains(declared, m.Node) || slices.Contains(declared, m.Name))
}
