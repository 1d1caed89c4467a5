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

// ProblemOf is the only definition of a healthy server. What is unknown is a problem.
// A server needs no etcd member to be healthy: it may still be joining.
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
	if s.IsNotReady(m).MayBe() {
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
	askedToLeave := m.Node.Value.RemovalRequested && m.NodeReady().IsYes()
	return !m.Node.Value.Exists || askedToLeave || m.UnhealthyFor >= JoinTime
}

// IsHealthy reports whether a server has NoProblem. The result is Unread if UnreadHealth has a reason.
func (s *Observation) IsHealthy(m *Machine) Truth {
	problem := s.ProblemOf(m)
	if problem != NoProblem && s.isOnlyUnread(m, problem) {
		return Unread
	}
	return TruthOf(problem == NoProblem)
}

func (s *Observation) isOnlyUnread(m *Machine, problem ServerProblem) bool {
	switch {
	case problem == HasLeftEtcd, s.IsUnhealthy(m), m.NodeName == "": // the problem is real
		return false
	case m.HostGone().IsYes() && !m.Node.Known: // the API may have ended with the host
		return false
	case problem == MemberNotHealthy:
		_, unread := s.UnreadMember(m)
		return unread
	default:
		return true
	}
}

// UnreadHealth returns why the Node, the static pods or the member of a server could not be read, if nothing else is wrong
// with the server. Such a server is no reason to create or delete a Machine.
func (s *Observation) UnreadHealth(m *Machine) (reason string, unread bool) {
	switch problem := s.ProblemOf(m); {
	case problem == NoProblem, !s.isOnlyUnread(m, problem):
		return "", false
	case problem == MemberNotHealthy:
		return s.UnreadMember(m)
	case problem == ComponentNotHealthy:
		names := slices.Sorted(maps.Keys(m.Components))
		first := slices.IndexFunc(names, func(name string) bool { return !m.Components[name].Known })
		return m.Components[names[first]].Reason, true
	default:
		return m.Node.Reason, true
	}
}

// UnreadMember returns why the etcd member of a server has not responded. A member that stays silent may have stopped,
// and no longer counts as unread. Other problems of the server say nothing about its member.
func (s *Observation) UnreadMember(m *Machine) (reason string, unread bool) {
	member, listed := s.MemberOf(m.Name)
	mayRun := m.Node.Known && !m.HostGone().IsYes()
	return member.Answers.Reason, listed && mayRun && member.IsBrieflySilent()
}

// IsUndisturbed reports whether a server lets Health.HealthyFor grow: it is healthy, votes, and is not IsInTransit. A
// paused Machine that is being deleted disturbs nothing, because a rollout goes on beside it.
func (s *Observation) IsUndisturbed(m *Machine) bool {
	if m.Paused && m.Deleting {
		return true
	}
	member, listed := s.MemberOf(m.Name)
	lacksVote := s.ControlPlane.HasMembers() && (!listed || !member.Voter())
	return !lacksVote && !m.IsInTransit() && s.IsHealthy(m).IsYes()
}

// IsInTransit reports whether a server joins, leaves or restarts. A paused Machine does none of these.
func (m Machine) IsInTransit() bool {
	if m.Paused {
		return false
	}
	return m.Deleting || m.NodeName == "" || m.Restarting()
}
