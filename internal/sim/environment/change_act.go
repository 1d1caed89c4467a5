package environment

import "github.com/drover-project/drover/internal/model"

// change carries out an action of a change in place.
func (w *World) change(c Choice, on int) outcome {
	s := &w.Servers[on]
	out := outcome{done: true}
	switch record := s.Record; {
	case s.Machine == NoMachine:
		return outcome{}
	case c.Verb == PrepareChange && !record.restarting():
		s.forgetRecord()
		s.Record = Preparing
		s.OtherDefect = w.Defect
		if s.RestartDue {
			s.OtherDefect = s.Defect
		}
	case c.Verb == AnnounceRestart && record != NoRecord && record < Announced:
		out.breach = w.gateBreach(on)
		s.Record = Announced
		s.Overdue = false
	case c.Verb == DrainNode && record == Announced:
		s.Record = Evicting
	case c.Verb == RestartServer && record.restarting() && record < Switching:
		out.breach = w.restartBreach(on)
		s.Record = Switching
		s.Task = TaskPending
	case c.Verb == AllowRemediation && record.restarting():
		s.RemediationAllowed = true
	case c.Verb == EndChange && record != NoRecord:
		return w.endChange(s, c.Outcome)
	default:
		return outcome{}
	}
	return out
}

func (w *World) endChange(s *Server, how model.Outcome) outcome {
	out := outcome{done: true}
	repeats := s.restartsForRotation() && s.Record == SwitchFailed // the Machine shows no result
	if s.Machine == Staying && s.Record.restarting() {
		if !w.Quorum() {
			return outcome{}
		}
		if s.mayStop() || (s.Host < Failed && !repeats && s.hasNewState() != (how == model.Applied)) {
			out.breach = "I27: a change ends, and the Machine does not show what its host runs"
		}
		if how == model.Applied && s.Record == SwitchFailed && !s.Undesired && !s.NeedsReplacement && !s.RestartDue {
			out.breach = "I28: a change that the host reports as failed counts as applied"
		}
		s.Excluded = Included
	}
	s.Record = NoRecord
	if s.Task == TaskPending {
		s.Task = NoTask // the pod is deleted
	}
	switch {
	case how == model.Reverted:
		s.Record = Ended
		s.Overdue = false
		s.RemediationAllowed = false
	case how == model.Applied && s.restartsForRotation():
		s.RestartDue = repeats
	case how == model.Applied:
		s.NeedsReplacement = false
		s.MatchedSpec = false
		s.Superseded = false
		s.Outdated = s.Undesired
		if s.Undesired && s.Defect != NoDefect && w.Defect == NoDefect {
			w.supersede(s)
		}
	}
	return out
}

// gateBreach checks what must hold when a server is chosen for a restart, and again at the restart.
func (w *World) gateBreach(on int) string {
	s := w.Servers[on]
	switch {
	case s.RestartDue:
		return w.rotationGateBreach(s)
	case w.InPlace == Never || w.Held || s.Undesired || s.Machine != Staying || s.NeedsReplacement:
		return "I27: a server restarts for a change that is held or not desired in place"
	case w.RolloutSnapshot == SnapshotMissing || w.RolloutSnapshot == SnapshotRequested:
		return "I22: a server restarts before the snapshot is available"
	case s.Record == Preparing || s.Record == PrepareBlocked:
		return unprepared
	}
	healthy := w.kubeletHealthy(s) && s.Node == Ready && !s.ComponentFailed
	for i, other := range &w.Servers {
		waits := other.Machine == Staying && other.Outdated && !other.Paused && !w.needsReplacement(other)
		switch {
		case i == on:
		case other.Record == Ended && !other.Undesired && other.Machine == Staying:
			return repeated
		case healthy && other.Machine == Staying && other.ComponentFailed:
			return "I16: a healthy server restarts while an unhealthy server stays"
		case healthy && waits && other.Record != Prepared && !other.Record.restarting():
			return unprepared
		}
	}
	return ""
}

const (
	unprepared = "I27: a server restarts before all hosts have prepared the change"
	repeated   = "I28: a change is tried again after a host has reverted the change"
)

// restartBreach checks the beginning of a restart.
func (w *World) restartBreach(on int) string {
	s := w.Servers[on]
	machines, staying := w.machines()
	others := *w
	others.Servers[on] = Server{}
	all, n := others.voters(w.looksHealthy)
	switch {
	case !w.acceptsOutage() && ((w.External && staying > 1 && n == 0) || (!w.External && all > 0 && !majority(all+1, n))):
		return "I26: a restart costs the quorum"
	case staying > 1 && s.Node == Ready && s.Excluded != Settled:
		return "I14: a server restarts before load balancers have removed it"
	case w.MinorChange && s.Record != Evicted && !s.RestartDue:
		return "I27: the minor version changes before the drain"
	case machines > 1 && s.Leader && w.response(s) == Responds:
		return "I5: the leader restarts without a move of the leadership"
	default:
		return w.gateBreach(on)
	}
}

// outageBreach checks I26 in a World: while a server may be down for its restart, Drover takes
// no other server away, and adds none. Failures do not count: they may come at any moment.
func (w *World) outageBreach() string {
	restarts := func(s Server) bool {
		leaves := s.Machine == Deleting && (s.Overdue || s.UnreachableLong || s.pastPreDrain() || !s.Listed())
		return s.mayStop() && s.Host == Up && !leaves
	}
	down, joins := 0, false
	for _, s := range &w.Servers {
		if restarts(s) {
			down++
		}
	}
	if down == 0 || w.WholeDeleted || w.Operation.deletesServers() {
		return ""
	}
	for _, s := range &w.Servers {
		leaves := s.pastPreDrain() && s.PreTerminateHook && !s.PreDrainHook && !s.Paused
		if !s.mayStop() && leaves && s.healthyVoter() {
			down++
		}
		joins = joins || (s.Machine == Staying && !s.NodeRef)
	}
	all, n := w.voters(func(s Server) bool { return !restarts(s) })
	switch {
	case down > 1:
		return "I26: two servers are down by Drover's doing"
	case joins:
		return "I26: a server joins while another server restarts"
	case all > 1 && !w.External && !majority(all, n) && !w.acceptsOutage():
		return "I26: the other servers have no quorum during a restart"
	default:
		return ""
	}
}

// replacedBreach checks I17 and I28 for the deletion of a server, or for a creation if the
// argument is the zero Server.
func (w *World) replacedBreach(deleted Server) string {
	if w.WholeDeleted || deleted.Host == Deleted {
		return ""
	}
	if deleted.Record.switched() && !deleted.Overdue {
		return "I17: a server is deleted while its restart explains its state"
	}
	_, staying := w.machines()
	if w.InPlace == Never || deleted.Marked || staying > int(w.Replicas) || (!deleted.Exists() && staying < int(w.Replicas)) {
		return ""
	}
	needed := false
	for _, s := range &w.Servers {
		if s.Machine != Staying {
			continue
		}
		if s.Record == Ended && !s.Undesired {
			return repeated
		}
		needed = needed || (s.Outdated && w.needsReplacement(s)) || !w.kubeletHealthy(s) || s.Node != Ready || s.ComponentFailed || (w.Leader() < 0 && !w.External)
	}
	if w.InPlace == Require || !needed || (deleted.Node == Ready && w.kubeletHealthy(deleted) && !w.needsReplacement(deleted) && !deleted.ComponentFailed && w.Leader() >= 0) {
		return "I28: a server is replaced for a change that must be made in place"
	}
	return ""
}

// awaitsReplacement reports whether only replacements are left, and the spec allows none.
func (w *World) awaitsReplacement() bool {
	if !w.replacesNone() {
		return false
	}
	rest := *w
	rest.Schedule.SlotTaken = false // such a rollout is stuck
	for i, s := range rest.Servers {
		if w.needsReplacement(s) {
			rest.Servers[i].Outdated = false
		}
	}
	return rest.Servers != w.Servers && rest.AtGoal()
}
