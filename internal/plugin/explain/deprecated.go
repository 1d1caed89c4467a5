package explain

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// This file is for a status without a verdict, which CAPRKE2 or an earlier release of Drover has written. Such a
// manager measures no progress, so the blocking objects have to show whether a wait ends.

// judgeAsBefore finds the State, and marks the blockers.
func (e Explanation) judgeAsBefore(s model.Observation, d model.Decision, waits []Wait, objects []BlockingObject) judgment {
	state := e.stateWithoutVerdict(s, d, objects)
	for i, w := range waits {
		if state == Blocked && stuck(s, w.Wait) {
			waits[i].Stuck = stuckBlockers(s, w.Wait, objects)
		}
	}
	return judgment{state: state, waits: waits, objects: objects}
}

// stateIn returns the State during an outage. A verdict has counted the outage already.
func (j judgment) stateIn(o outage) State {
	if o.kind == blockingOutage && j.verdict == nil && j.state != Paused {
		return Blocked
	}
	return j.state
}

// runbookWithoutVerdict returns the runbook of a control plane that stateWithoutVerdict calls Blocked.
func runbookWithoutVerdict(d model.Decision) string {
	if d.Settled() {
		return model.RunbookUnhealthyServers
	}
	return verdict.Runbook(d.Waits[0])
}

// stateWithoutVerdict returns the State. A control plane without a pending change is Settled
// only if every server is healthy.
func (e Explanation) stateWithoutVerdict(s model.Observation, d model.Decision, objects []BlockingObject) State {
	switch {
	case d.Settled() && e.showsFault():
		return Blocked
	case d.Settled():
		return Settled
	case d.Action != nil:
		return InProgress
	}
	first := d.Waits[0]
	if stuck(s, first) || slices.ContainsFunc(objects, func(o BlockingObject) bool { return o.Stuck && concerns(o, first) }) {
		return Blocked
	}
	return InProgress
}

// stuck reports whether a wait needs an operator: because of its rule, its
// blockers, or its duration.
func stuck(s model.Observation, w model.Wait) bool {
	if w.NeedsOperator {
		return true
	}
	if awaitsWindowOrSlot(w.Rule) {
		return false
	}
	if w.Rule == plan.RequireHealthyControlPlane || awaitsHealth(s, w) {
		return !slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool { return starts(s, b) })
	}
	return slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool { return blocked(s, b) })
}

func blocked(s model.Observation, b model.Blocker) bool {
	switch b.Kind {
	case "Machine":
		m, ok := s.MachineByName(b.Name)
		if !ok {
			return false
		}
		return foreignHolds(m) || lostNode(m) || neverJoins(s, m)
	case model.BlockerMember:
		return !slices.ContainsFunc(s.Etcd.Members.Value, func(m model.Member) bool { return m.Label() == b.Name && m.Learner })
	case "Cluster":
		return s.ControlPlane.Deleting && s.Cluster.Workers > 0 && !s.Cluster.Deleting
	case "Node", "RKE2Restore", "RKE2Rotation", "RKE2Snapshot":
		return false
	default:
		return true // a spec, a Secret, a template, an address, a way to etcd
	}
}

// foreignHolds reports whether a foreign hook prevents the drain.
func foreignHolds(m model.Machine) bool {
	return m.Phase == model.PhaseWaitingForPreDrain && len(m.ForeignPreDrain) > 0
}

// starts reports whether a new server may still be starting.
func starts(s model.Observation, b model.Blocker) bool {
	m, ok := s.MachineByName(b.Name)
	if b.Kind != "Machine" || !ok {
		return false
	}
	return !m.Deleting && !lostNode(m) && s.Now.Sub(m.Created) < model.JoinTime
}

// neverJoins reports whether a server had enough time to join, or can't join
// any more.
func neverJoins(s model.Observation, m model.Machine) bool {
	switch {
	case m.Deleting, !m.HostGone().IsYes() && s.Now.Sub(m.Created) < model.JoinTime:
		return false
	case m.NodeName == "":
		return true
	case !s.Etcd.Members.Known, !s.ControlPlane.HasMembers():
		return false
	}
	member, listed := s.MemberOf(m.Name)
	return !listed || !member.Voter()
}

// awaitsHealth reports whether a rotation waits for a server that stays, and that is unhealthy without a restart.
func awaitsHealth(s model.Observation, w model.Wait) bool {
	if s.Rotation == nil {
		return false
	}
	beforeRestarts := w.Rule == plan.StartRotationWhenSettled || s.Rotation.Step == model.RotationPrepare
	return beforeRestarts && slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool {
		m, ok := s.MachineByName(b.Name)
		if !ok || b.Kind != "Machine" {
			return false
		}
		return !m.Deleting && !m.Restarting() && s.IsUnhealthy(&m)
	})
}
