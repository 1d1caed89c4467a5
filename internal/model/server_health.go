package model

import (
	"maps"
	"slices"
)

// ServerProblem is why a server is not known to be healthy.
type ServerProblem int

// The problems. A server that has several reports the first.
const (
	// NoProblem means that the server is healthy.
	NoProblem ServerProblem = iota
	// HasInheritedNode means that the Machine has the Node of a removed server.
	HasInheritedNode
	// HasLeftEtcd is Observation.HasLeft.
	HasLeftEtcd
	// MemberNotHealthy means that etcd lists a member of the server that is not Member.Healthy.
	MemberNotHealthy
	// ComponentNotHealthy means that a static pod is unhealthy or unknown.
	ComponentNotHealthy
	// NodeNotReady is Observation.IsNotReady, which includes a Node that is unknown.
	NodeNotReady
)

// ProblemOf is the only definition of a healthy server. What is unknown is a problem, so a server may be neither
// IsHealthy nor IsUnhealthy. A server needs no etcd member to be healthy: it may still be joining.
func (s *Observation) ProblemOf(m *Machine) ServerProblem {
	if m.InheritedNode != "" {
		return HasInheritedNode
	}
	if s.HasLeft(m) {
		return HasLeftEtcd
	}
	if member, listed := s.MemberOf(m.Name); listed && !member.Healthy() {
		return MemberNotHealthy
	}
	for _, c := range m.Components {
		if !c.Known || !c.Value {
			return ComponentNotHealthy
		}
	}
	if s.IsNotReady(m) {
		return NodeNotReady
	}
	return NoProblem
}

// HasLeft reports whether RKE2 has removed the member of a staying server, usually
// because a user deleted the Node. Such a server does not join again.
func (s *Observation) HasLeft(m *Machine) bool {
	if _, listed := s.MemberOf(m.Name); listed || !s.Etcd.Members.Known {
		return false
	}
	if !m.Node.Known || m.MemberForgotten {
		return false
	}
	// A Node that does not report may remain from a previous Machine with the same provider ID.
	askedToLeave := m.Node.Value.RemovalRequested && m.NodeReady()
	return !m.Node.Value.Exists || askedToLeave || m.UnhealthyFor >= JoinTime
}

// IsHealthy reports whether a server has NoProblem.
func (s *Observation) IsHealthy(m *Machine) bool { return s.ProblemOf(m) == NoProblem }

// UnreadHealth returns why the Node, the static pods or the member of a server could not be read, if nothing else is wrong
// with the server. Such a server is no reason to create or delete a Machine.
func (s *Observation) UnreadHealth(m *Machine) (reason string, unread bool) {
	switch problem := s.ProblemOf(m); {
	case problem == NoProblem:
		return "", false
	case problem == HasLeftEtcd, s.IsUnhealthy(m), m.HostGone(), m.NodeName == "": // the problem is real
		return "", false
	case problem == MemberNotHealthy:
		// A member that stays unreachable may have stopped.
		member, _ := s.MemberOf(m.Name)
		return member.Answers.Reason, m.Node.Known && m.UnhealthyFor < FailureAfter
	case problem == ComponentNotHealthy:
		names := slices.Sorted(maps.Keys(m.Components))
		first := slices.IndexFunc(names, func(name string) bool { return !m.Components[name].Known })
		return m.Components[names[first]].Reason, true
	default:
		return m.Node.Reason, true
	}
}

// UnreadMember is UnreadHealth for a server whose etcd member has not responded.
func (s *Observation) UnreadMember(m *Machine) (reason string, unread bool) {
	if s.ProblemOf(m) != MemberNotHealthy {
		return "", false
	}
	return s.UnreadHealth(m)
}

// IsUndisturbed reports whether a server lets Health.HealthyFor grow: it is healthy, votes, and is not IsInTransit. A
// paused Machine that is being deleted disturbs nothing, because a rollout goes on beside it.
func (s *Observation) IsUndisturbed(m *Machine) bool {
	if m.Paused && m.Deleting {
		return true
	}
	member, listed := s.MemberOf(m.Name)
	lacksVote := s.ControlPlane.HasMembers() && (!listed || !member.Voter())
	return !lacksVote && !m.IsInTransit() && s.IsHealthy(m)
}

// IsInTransit reports whether a server joins, leaves or restarts. A paused Machine does none of these.
func (m Machine) IsInTransit() bool {
	if m.Paused {
		return false
	}
	return m.Deleting || m.NodeName == "" || m.Restarting()
}
