package model

import (
	"slices"
	"time"
)

// FailureAfter is how long Drover must have observed that a server is
// unreachable before that counts as evidence of a failure. Most hosts reboot
// within that time.
const FailureAfter = 2 * time.Minute

// WorkloadObserved reports whether any part of the workload cluster could be
// observed.
func (s *Observation) WorkloadObserved() bool {
	return s.Etcd.Members.Known || slices.ContainsFunc(s.Machines, func(m Machine) bool { return m.Node.Known })
}

// Unreachable reports whether neither the kubelet nor the etcd member of a
// server gives a sign of life. A Node that is not Ready is a sign of life: only
// a running kubelet reports that.
func (s *Observation) Unreachable(m *Machine) Truth {
	member, _ := s.MemberOf(m.Name)
	switch reports := m.KubeletReports(); {
	case reports.IsYes(), member.Responds().IsYes():
		return No
	case reports.IsUnread(), s.ControlPlane.HasMembers() && !s.Etcd.Members.Known:
		return Unread
	default:
		return Yes
	}
}

// IsUnhealthy reports whether a provisioned server is known not to work: the Node is
// missing, inherited or not Ready, or a component or the etcd member reports a problem.
func (s *Observation) IsUnhealthy(m *Machine) bool {
	nodeIsMissing := m.NodeAbsent && m.InfrastructureReady
	nodeFails := m.Node.Known && s.IsNotReady(m).IsYes()
	if nodeIsMissing || nodeFails || m.HasUnhealthyComponent() {
		return true
	}
	member, _ := s.MemberOf(m.Name)
	return m.InheritedNode != "" || (member.Answers.Known && !member.Healthy())
}

// IsNotReady reports whether the Node is worse than it can be. Without a CNI a
// Node is never Ready, but its kubelet reports.
func (s *Observation) IsNotReady(m *Machine) Truth {
	if m.NodeIsUnread() {
		return Unread
	}
	lacksNetworkOnly := s.ControlPlane.NetworkOptional && m.KubeletReports().IsYes()
	return TruthOf(m.NodeReady().IsNo() && !lacksNetworkOnly)
}

// HasUnhealthyComponent reports whether a static pod is known to be unhealthy.
func (m *Machine) HasUnhealthyComponent() bool {
	for _, c := range m.Components {
		if c.Known && !c.Value {
			return true
		}
	}
	return false
}

// HasFailed reports whether the host of a Machine is proven not to come back as
// a server, and names the evidence. It is the only definition of a failed host.
// An unreachable server counts as failed only if a replacement was requested: a
// user deleted the Machine, chose the Machine for deletion or took back the change
// that created the Machine, or a MachineHealthCheck marked the Machine. A restart by Drover
// is no evidence until the restart is overdue, or the Machine is deleted.
func (s *Observation) HasFailed(m *Machine) (evidence string, failed bool) {
	member, _ := s.MemberOf(m.Name)
	switch {
	case member.Responds().IsYes():
		return "", false
	case m.HostGone().IsYes():
		return "its infrastructure machine no longer exists", true
	case (m.MemberForgotten || m.MayBeDownForRestart()) && !m.Deleting:
		return "", false
	case m.replacementIsRequested() && m.UnreachableFor >= FailureAfter:
		return m.Silence(m.UnreachableFor.Truncate(time.Minute)), true
	default:
		return "", false
	}
}

// Silence says why a server counts as unreachable for a duration.
func (m *Machine) Silence(d time.Duration) string {
	if m.Drift.Address != "" {
		return "its host has another address, and its Node and its etcd member have been unreachable for " + d.String()
	}
	return "neither its Node nor its etcd member has responded for " + d.String()
}

func (m *Machine) replacementIsRequested() bool {
	return m.Deleting || m.DeletionPriority || m.Superseded || m.Unhealthy != nil
}
