package environment

import "slices"

// MaxServers is the maximum number of servers in a World, including unmatched
// members.
const MaxServers = 12

// World is one state of the model. Worlds are plain comparable values.
type World struct {
	Servers [MaxServers]Server
	// Replicas and Surge are the desired state.
	Replicas, Surge uint8
	// Initialized is true once the first API server has responded.
	Initialized bool
	// RemovalsIgnored is true when RKE2 no longer serves removal annotations.
	RemovalsIgnored bool
	// WholeDeleted is true when the control plane is being deleted.
	WholeDeleted bool
	// FromBackup is true while the objects come from a backup, and are not compared with the cluster.
	FromBackup bool
	// Paused is true while the control plane is paused.
	Paused bool
	// ClientPorts is true when Drover reaches the members' client ports and the API servers
	// directly, and does not depend on kubelets.
	ClientPorts bool
	// External is true for an external datastore, which never fails. A server
	// that has joined is a Voter here, which Drover does not see.
	External bool
	// Inaccessible is true when Drover can't reach the members. RKE2 removes a
	// member when its Node is deleted.
	Inaccessible bool
	// Operation is what a user has requested.
	Operation Operation
	// Rotation is the rotation that a user has requested.
	Rotation Rotation
	// RolloutSnapshot is the progress of the snapshot that a rollout requires.
	RolloutSnapshot SnapshotState
	// Defect is what the spec does to new servers.
	Defect Defect
	// Firewall is true while connections from Drover to port 9345 are refused.
	Firewall bool
	// Placeholder is true while etcd lists Drover's learner that never starts.
	Placeholder bool
	// PreviousNode is the Node that a removed server has left behind.
	PreviousNode PreviousNode
	// VersionLowered is true while spec.version is lower than the version of all servers.
	VersionLowered bool
	// InPlace is the mode of changes in place.
	InPlace Mode
	// MinorChange is true if a change in place needs a drain, and no host can revert the change.
	MinorChange bool
	// RestoreOnFailure is true if the user allows a single server to roll back such a change.
	RestoreOnFailure bool
	// ManagesItself is true if a rollback would replace the data of the management cluster.
	ManagesItself bool
	// Worker is the state of a worker that has to reboot, or to renew its certificates.
	Worker DueWorker
	// Held is true while a user holds rollouts.
	Held bool
	// Schedule is the state of the maintenance windows and of the rollout slot.
	Schedule Schedule
	// Endpoint is the kind and the state of the control-plane endpoint.
	Endpoint Endpoint
	// FaultsLeft is which faults may still happen.
	FaultsLeft Budget
}

// voters counts the voters, and the voters for which ok returns true.
func (w *World) voters(ok func(Server) bool) (all, n int) {
	for i := range w.Servers {
		if w.Servers[i].Member == Voter {
			all++
			if ok(w.Servers[i]) {
				n++
			}
		}
	}
	return all, n
}

// runningVoters counts the voters, and the voters that run etcd. Unlike voters, it copies no Server, because nearly
// every step calls it.
func (w *World) runningVoters() (all, n int) {
	for i := range w.Servers {
		if s := &w.Servers[i]; s.Member == Voter {
			all++
			if s.runsEtcd() {
				n++
			}
		}
	}
	return all, n
}

// majority reports whether n of all voters can agree on a write.
func majority(all, n int) bool { return n > all/2 }

// Quorum reports whether the running voters can agree on a write. With an
// external datastore, one running server is enough.
func (w *World) Quorum() bool {
	all, n := w.runningVoters()
	return majority(all, n) || (w.External && n > 0)
}

// keepsQuorum reports whether the quorum lasts as long as there is no fault:
// servers that stop soon do not count.
func (w *World) keepsQuorum() bool {
	all, n := w.voters(func(s Server) bool { return s.runsEtcd() && !s.stopsSoon() })
	return majority(all, n) || (w.External && n > 0)
}

// stopsSoon reports whether the server is about to stop: the host is being
// deleted, or RKE2 stops the server because its Node was deleted.
func (s *Server) stopsSoon() bool {
	hostStops := s.Machine == Deleting && (s.released() || s.Phase >= DeletingHost)
	return hostStops || s.nodeGone() || s.nodeTerminating()
}

// Lost reports whether the data are lost for good: even with every unresponsive
// host back, the voters are too few. Data that are deleted on purpose, do not exist
// yet, or are external are never lost, and neither are data that are being restored.
func (w *World) Lost() bool {
	if w.WholeDeleted || !w.Initialized || w.External || w.Operation.replacesData() {
		return false
	}
	all, n := w.voters(func(s Server) bool {
		return s.hostMayRun() && !s.etcdEnded() && !s.stopsSoon()
	})
	return !majority(all, n)
}

// Leader returns the index of the leader, -1 for none.
func (w *World) Leader() int {
	for i := range w.Servers {
		s := &w.Servers[i]
		if s.Leader {
			return i
		}
	}
	return -1
}

// machines counts the Machines, and the Machines that are not being deleted.
func (w *World) machines() (all, staying int) {
	for i := range w.Servers {
		s := &w.Servers[i]
		switch s.Machine {
		case Staying:
			staying++
			all++
		case Deleting:
			all++
		default:
		}
	}
	return all, staying
}

// kubeletHealthy reports whether the kubelet runs and reaches the API. A
// kubelet uses only the API server of its own host, and that API server only
// its own etcd member.
func (w *World) kubeletHealthy(s Server) bool {
	return s.healthyVoter() && !s.KubeletFailed && s.Defect != NoAPIServer && w.Quorum()
}

// nodeHealthy reports whether the kubelet is healthy, and the Node shows that.
func (w *World) nodeHealthy(s Server) bool { return s.Node == Ready && w.kubeletHealthy(s) }

// fullyHealthy reports whether etcd, the kubelet, the Node and all components of a server are healthy.
func (w *World) fullyHealthy(s Server) bool { return w.nodeHealthy(s) && !s.ComponentFailed }

// knownHealthy reports whether the kubelet is healthy, and Drover has evidence that the server is healthy.
func (w *World) knownHealthy(s Server) bool { return w.kubeletHealthy(s) && w.looksHealthy(s) }

// apiResponds reports whether Drover can reach an API server.
func (w *World) apiResponds() bool {
	if !w.Quorum() {
		return false
	}
	for i := range w.Servers {
		s := &w.Servers[i]
		if s.healthyVoter() && s.Node != NoNode && s.Defect != NoAPIServer {
			return true
		}
	}
	return false
}

// membersHidden reports whether Drover sees no etcd members.
func (w *World) membersHidden() bool { return w.External || w.Inaccessible }

// canJoin reports whether etcd accepts another member. etcd refuses a new
// member while a voter is down, and a second learner.
func (w *World) canJoin() bool {
	for i := range w.Servers {
		s := &w.Servers[i]
		switch s.Member {
		case Unstarted, Learner:
			return false
		case Voter:
			if !s.runsEtcd() {
				return false
			}
		default:
		}
	}
	return w.Quorum() && !w.Placeholder
}

// canRemove reports whether etcd accepts the removal of a member. With its
// strict check, etcd requires a quorum of the others.
func (w *World) canRemove(victim int) bool {
	others := *w
	others.Servers[victim] = Server{}
	all, n := others.runningVoters()
	return w.Quorum() && majority(all, n)
}

// FreeIndex returns the index of the first unused element of Servers, -1 for none.
func (w *World) FreeIndex() int { return slices.Index(w.Servers[:], Server{}) }
