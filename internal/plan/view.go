package plan

import (
	"cmp"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// stage is how far the deletion of a Machine is.
type stage int

const (
	// notLeaving: the Machine is not being deleted.
	notLeaving stage = iota
	// beforeDrain: our pre-drain hook holds the Machine, or will hold the Machine
	// as soon as the Machine controller looks.
	beforeDrain
	// draining: the pre-drain hook is released.
	draining
	// drained: only pre-terminate hooks hold the Machine. The Node is drained and
	// the volumes are detached, or there is nothing to drain.
	drained
	// released: our pre-terminate hook is off, and the host is being deleted.
	released
)

// view is an Observation with the derived sets that several rules need. A view holds
// nothing that is not computed from the Observation.
type view struct {
	*model.Observation
	// machines are all Machines of the Observation, staying the Machines that are not
	// being deleted.
	machines, staying []*model.Machine
	// leaving are the Machines being deleted, the one that may leave first. A
	// paused Machine is rarely among them: no controller acts on that Machine, and
	// the others must not wait for the end of a pause.
	leaving []*model.Machine
	// leaver is the one Machine that may leave now, nil for none.
	leaver *model.Machine
	// stage is the leaver's.
	stage stage
	// restarting is the one Machine that restarts in place, nil for none.
	restarting *model.Machine
	// allowed is what the step of the active operation allows.
	allowed allowance
	// onlyRenews is true if the Observation is the result of withoutPendingChange.
	onlyRenews bool
	// renewalCopies is the Machine that the replacement of an expiring server copies, empty for the usual example.
	renewalCopies string
}

// newView refers to Machines by pointer: there are millions of decisions in an
// exploration, and every rule goes through the Machines.
func newView(s *model.Observation) *view {
	v := &view{Observation: s}
	n := len(s.Machines)
	all := make([]*model.Machine, 0, 2*n)
	for i := range s.Machines {
		all = append(all, &s.Machines[i])
	}
	v.machines = all[:n:n]
	for _, m := range v.machines {
		if !m.Deleting {
			all = append(all, m)
		}
		if m.Restarting() && (v.restarting == nil || restartRank(m) > restartRank(v.restarting)) {
			v.restarting = m
		}
	}
	v.staying = all[n:len(all):len(all)]
	for _, m := range v.machines {
		if m.Deleting && (!m.Paused || v.joinsDespiteRelease(m)) {
			all = append(all, m)
		}
	}
	v.leaving = all[n+len(v.staying):]
	if len(v.leaving) > 0 {
		slices.SortStableFunc(v.leaving, v.compareLeaving)
		v.leaver = v.leaving[0]
		v.stage = v.stageOf(v.leaver)
	}
	v.allowed = allowances[v.operationStep()]
	return v
}

// stageOf returns how far the deletion of a Machine is. The Machine controller
// goes through its hooks from the first one whenever it looks. So a Machine may
// wait for the pre-terminate hook before the drain: no Node was known when the
// Machine was deleted, or no other control-plane Machine was to stay. When that
// has changed, the Machine controller stops at the pre-drain hook
// (isDeleteNodeAllowed in core/reconcilers/machine of Cluster API 1.14).
func (v *view) stageOf(m *model.Machine) stage {
	switch {
	case !m.Deleting:
		return notLeaving
	case m.Phase.PastHooks(), !m.PreTerminateHook:
		return released
	case m.Phase == model.PhaseWaitingForPreTerm && v.drainIsDue(m):
		return beforeDrain
	case m.Phase == model.PhaseWaitingForPreTerm:
		return drained
	case m.Phase == model.PhaseDraining, m.Phase == model.PhaseWaitingForVolumes, !m.PreDrainHook:
		return draining
	default:
		return beforeDrain
	}
}

// drainIsDue reports whether a Machine that waits for the pre-terminate hook has to
// return to the pre-drain hook. While no Machine stays, a server that runs no pods
// any more does not wait for the Machine that a drain needs.
func (v *view) drainIsDue(m *model.Machine) bool {
	switch {
	case m.NodeName == "", !m.PreDrainHook && !m.DrainSkipped:
		return false
	case m.PreDrainHook && len(v.staying) > 0:
		return true
	}
	_, failed := v.HasFailed(m)
	nodeDeleted := m.Node.Known && !m.Node.Value.Exists
	losesMember := v.removalIsUnderWay(m) || v.hasNoMember(m)
	return !failed && !nodeDeleted && !losesMember
}

// joinsDespiteRelease reports whether a released host may still become a member
// of etcd. Such a member would fail at an unpredictable time, which must not
// coincide with another removal.
func (v *view) joinsDespiteRelease(m *model.Machine) bool {
	return m.NodeName == "" && !m.HostGone().IsYes() && v.stageOf(m) == released
}

// compareLeaving orders the Machines that are being deleted. The Machine with
// the most advanced deletion comes first, because a deletion must be completed
// before the next begins. Before the drain, a Machine that may still restart comes
// first, then a Machine without a healthy member.
func (v *view) compareLeaving(a, b *model.Machine) int {
	return cmp.Or(
		cmp.Compare(v.urgency(b), v.urgency(a)),
		cmp.Compare(restartRank(b), restartRank(a)),
		cmp.Compare(v.cost(a), v.cost(b)),
		a.DeletingSince.Compare(b.DeletingSince),
		cmp.Compare(a.Name, b.Name),
	)
}

// urgency is the stage. Among drained servers, the one whose member RKE2 is already
// removing comes first.
func (v *view) urgency(m *model.Machine) stage {
	s := v.stageOf(m)
	if s == drained && v.removalIsUnderWay(m) {
		return 2*s + 1
	}
	return 2 * s
}

// cost is what the loss of a Machine's member costs: nothing, an unhealthy
// member or API server, another unhealthy server, a healthy server.
func (v *view) cost(m *model.Machine) int {
	switch member, listed := v.MemberOf(m.Name); {
	case !listed && v.ControlPlane.HasMembers():
		return 0
	case listed && !member.Voter(), v.hasUnhealthyMember(m), m.Node.Known && m.ServesAPI().IsNo():
		return 1
	case v.IsUnhealthy(m):
		return 2
	default:
		return 3
	}
}

// hasUnhealthyMember reports whether etcd lists a member of the server that is not healthy, and not merely unread.
func (v *view) hasUnhealthyMember(m *model.Machine) bool {
	member, listed := v.MemberOf(m.Name)
	_, unread := v.UnreadMember(m)
	return listed && !member.Healthy() && !unread
}

// removalIsUnderWay reports whether RKE2 was asked to remove the Machine's member
// and has not done so. The member may stop at any moment, and until it is off
// the list it counts against the quorum.
func (v *view) removalIsUnderWay(m *model.Machine) bool {
	_, listed := v.MemberOf(m.Name)
	return listed && m.Node.Known && m.Node.Value.RemovalRequested
}

// isEnding reports whether the host is gone, or RKE2 removes the member.
func (v *view) isEnding(m *model.Machine) bool { return m.HostGone().IsYes() || v.removalIsUnderWay(m) }

// hasNoMember reports whether etcd's list was read, and has no member of the Machine.
func (v *view) hasNoMember(m *model.Machine) bool {
	_, listed := v.MemberOf(m.Name)
	return v.Etcd.Members.Known && !listed
}

// membersAreUnknown reports whether there is a list of members that could not be read.
func (v *view) membersAreUnknown() bool { return v.ControlPlane.HasMembers() && !v.Etcd.Members.Known }

// removalOfAnother returns another Machine whose member RKE2 is removing, nil for
// none. Two removals at once are counted as if each were the only one, and
// together can cost the quorum.
func (v *view) removalOfAnother(than *model.Machine) *model.Machine {
	for _, m := range v.machines {
		if m != than && v.removalIsUnderWay(m) {
			return m
		}
	}
	return nil
}

// joined reports whether the Machine is a full server: its Node is registered and
// its member is a started voter. Without members there is only the Node.
func (v *view) joined(m *model.Machine) bool {
	if m.NodeName == "" || !v.ControlPlane.HasMembers() {
		return m.NodeName != ""
	}
	member, listed := v.MemberOf(m.Name)
	return listed && member.Voter() && member.Started()
}

// remainingAfter counts the servers that work and remain when m has left. A deleted
// server counts while its pre-drain hook holds the server: otherwise each of several
// deleted servers would need a spare host before the first one leaves. Without a Machine
// that stays, none counts, because the Machine controller would not delete the Node of m.
func (v *view) remainingAfter(m *model.Machine, works func(*model.Machine) bool) int {
	if len(v.staying) == 0 {
		return 0
	}
	n := 0
	for _, other := range v.machines {
		held := other.PreDrainHook && v.stageOf(other) == beforeDrain
		remains := !other.Deleting || (held && !v.isEnding(other))
		if other != m && remains && works(other) {
			n++
		}
	}
	return n
}

// votes reports whether a server has a Node and a healthy voter.
func (v *view) votes(m *model.Machine) bool {
	member, listed := v.MemberOf(m.Name)
	return listed && member.HealthyVoter() && m.NodeName != ""
}

// outdated are the Machines that a rollout works on now.
func (v *view) outdated() []*model.Machine {
	if v.allowed.suspendsRollout() {
		return nil
	}
	return v.differing()
}

// differing are the staying Machines that differ from the spec and may be
// replaced: not those that are paused.
func (v *view) differing() []*model.Machine {
	var out []*model.Machine
	for _, m := range v.staying {
		if !m.UpToDate() && !m.Paused {
			out = append(out, m)
		}
	}
	return out
}

// isSpare reports whether nothing is lost with a server that has failed: the
// others keep the quorum or, without members, answer.
func (v *view) isSpare(m *model.Machine) bool {
	if !v.ControlPlane.HasMembers() {
		return v.anotherIsReady(m)
	}
	member, listed := v.MemberOf(m.Name)
	return v.Etcd.Members.Known && (!listed || quorum.AfterRemoval(v.Etcd.Members.Value, member.ID).OK)
}

// anotherIsReady reports whether another staying server has a Ready Node.
func (v *view) anotherIsReady(than *model.Machine) bool {
	return slices.ContainsFunc(v.staying, func(m *model.Machine) bool { return m != than && m.NodeReady().IsYes() })
}

// serversComeOrGo reports whether a server leaves, is missing, or is one too many.
func (v *view) serversComeOrGo() bool {
	return v.leaver != nil || len(v.staying) != v.ControlPlane.Replicas
}

// isToLeave reports whether a Machine is being deleted, or is marked for a replacement.
func isToLeave(m *model.Machine) bool { return m.Deleting || m.Unhealthy != nil }

func (v *view) nothingToChange() bool {
	return len(v.staying) == v.ControlPlane.Replicas && !v.hasRolloutWork()
}
