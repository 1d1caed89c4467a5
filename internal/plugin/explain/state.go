package explain

import (
	"maps"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// state returns the State. A control plane without a pending change is Settled
// only if every server is healthy.
func state(in Input, d model.Decision, e Explanation) State {
	switch {
	case len(in.Paused) > 0:
		return Paused
	case d.Settled() && len(e.UnhealthyComponents)+len(e.UnhealthyMembers)+len(e.Health) > 0:
		return Blocked
	case d.Settled():
		return Settled
	case d.Action != nil:
		return InProgress
	}
	first := d.Waits[0]
	if stuck(in.Snapshot, first) || slices.ContainsFunc(in.Obstacles, func(o Obstacle) bool { return o.Stuck && concerns(o, first) }) {
		return Blocked
	}
	return InProgress
}

// concerns reports whether an obstacle belongs to a wait.
func concerns(o Obstacle, w model.Wait) bool {
	return w.Machine == "" || o.Machine == w.Machine || slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool {
		return b.Kind == "Machine" && b.Name == o.Machine
	})
}

// stuck reports whether a wait needs an operator: because of its rule, its
// blockers, or its duration.
func stuck(s model.Observation, w model.Wait) bool {
	if w.NeedsOperator {
		return true
	}
	if awaitsTurn(w.Rule) {
		return false
	}
	if w.Rule == plan.RequireHealthyControlPlane || awaitsHealth(s, w) {
		return !slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool { return starts(s, b) })
	}
	return slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool { return blocked(s, b) })
}

// awaitsTurn reports whether a rule keeps the next server from being begun until the turn of the rollout comes.
func awaitsTurn(rule string) bool {
	return rule == plan.WaitForMaintenanceWindow || rule == plan.WaitForRolloutPlace
}

// stuckBlockers returns the names of the blockers that need an operator. A Machine is left
// out if an obstacle shows more exactly what needs the operator.
func stuckBlockers(in Input, w model.Wait) []string {
	s := in.Snapshot
	if !stuck(s, w) {
		return nil
	}
	var all, proven []string
	for _, b := range w.Blockers {
		if b.Kind == "Machine" && slices.ContainsFunc(in.Obstacles, func(o Obstacle) bool { return o.Stuck && o.Machine == b.Name }) {
			continue
		}
		all = append(all, b.Name)
		if m, ok := s.MachineByName(b.Name); blocked(s, b) || ok && m.Paused {
			proven = append(proven, b.Name)
		}
	}
	if w.Rule == plan.RequireHealthyControlPlane || awaitsHealth(s, w) || w.NeedsOperator && len(proven) == 0 {
		return all
	}
	return proven
}

func blocked(s model.Observation, b model.Blocker) bool {
	switch b.Kind {
	case "Machine":
		m, ok := s.MachineByName(b.Name)
		return ok && (foreignHolds(m) || lostNode(m) || neverJoins(s, m))
	case "etcd member":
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

// lostNode reports whether the Node of a server that stays was deleted.
func lostNode(m model.Machine) bool {
	return !m.Deleting && m.NodeName != "" && m.Node.Known && !m.Node.Value.Exists
}

func isMarked(m model.Machine) bool { return m.Unhealthy != nil }

// starts reports whether a new server may still be starting.
func starts(s model.Observation, b model.Blocker) bool {
	m, ok := s.MachineByName(b.Name)
	return b.Kind == "Machine" && ok && !m.Deleting && !lostNode(m) && s.Now.Sub(m.Created) < model.JoinTime
}

// neverJoins reports whether a server had enough time to join, or can't join
// any more.
func neverJoins(s model.Observation, m model.Machine) bool {
	switch {
	case m.Deleting, !m.HostGone() && s.Now.Sub(m.Created) < model.JoinTime:
		return false
	case m.NodeName == "":
		return true
	case !s.Etcd.Members.Known, !s.ControlPlane.HasMembers():
		return false
	}
	member, listed := s.MemberOf(m.Name)
	return !listed || !member.Voter()
}

// unhealthyComponents returns a sentence for each Node and static pod that is
// not known to be healthy. Members are reported elsewhere.
func unhealthyComponents(s model.Observation) []string {
	var out []string
	for _, m := range s.Machines {
		if m.Deleting || m.NodeName == "" || !m.Node.Known {
			continue
		}
		if lostNode(m) {
			out = append(out, "Node "+m.NodeName+" of Machine "+m.Name+" no longer exists")
			continue
		}
		if !m.NodeReady() {
			out = append(out, "Node "+m.NodeName+" of Machine "+m.Name+" is not Ready"+since(m.Node.Value.ReadySince, s.Now))
		}
		for _, name := range slices.Sorted(maps.Keys(m.Components)) {
			if c := m.Components[name]; !c.Known || !c.Value {
				out = append(out, name+" of Machine "+m.Name+": "+c.Reason)
			}
		}
	}
	return out
}
