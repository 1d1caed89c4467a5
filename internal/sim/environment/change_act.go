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
		onlyRenews := c.OnlyRenews || (c.Purpose == model.ForChange && s.lacksOnlyCertificates())
		afterRevert := (onlyRenews || c.Purpose == model.ForRestore) && s.keepsRevert()
		if !onlyRenews {
			out.breach = s.repetitionBreach(c.Purpose)
		}
		s.forgetRecord()
		s.Record = Preparing
		s.Purpose = c.Purpose
		s.OnlyRenews = onlyRenews
		s.AfterRevert = afterRevert
		s.OtherDefect = w.Defect
		if s.RestartDue || s.isRequested() {
			s.OtherDefect = s.Defect
		} else if w.RestoreOnFailure && w.Replicas == 1 {
			s.RestoresOnFailure = true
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
		if s.Purpose == model.ForReboot {
			out.breach = replacedForReboot
		}
	case c.Verb == EndChange && record != NoRecord:
		return w.endChange(s, c.Outcome)
	default:
		return outcome{}
	}
	return out
}

// remembersRevert reports whether only the Record of a server keeps the change of the spec from a second attempt.
func (w *World) remembersRevert(s Server) bool {
	isRevert := (s.Record == Ended || s.Record == SwitchReverted) && !s.isRequested() && !s.RestartDue
	isDesiredInPlace := s.Outdated && !s.Undesired && !s.NeedsReplacement && w.InPlace != Never
	return isRevert && isDesiredInPlace && s.Machine == Staying
}

func (w *World) endChange(s *Server, how model.Outcome) outcome {
	out := outcome{done: true}
	repeats := s.restartsForRotation() && s.Record == SwitchFailed // the server has to restart again
	succeeded := s.Record == SwitchSucceeded
	if s.Machine == Staying && s.Record.restarting() {
		if !w.Quorum() {
			return outcome{}
		}
		showsOtherState := s.Host < Failed && !repeats && s.hasNewState() != (how == model.Applied)
		if s.mayStop() || showsOtherState {
			out.breach = "I27: a change ends, and the Machine does not show what its host runs"
		}
		isDesiredInPlace := !s.Undesired && !s.NeedsReplacement && !s.RestartDue
		if how == model.Applied && s.Record == SwitchFailed && isDesiredInPlace && !w.Operation.OnHost {
			out.breach = "I28: a change that the host reports as failed counts as applied"
		}
		s.Excluded = Included
	}
	if how == model.Dropped && w.remembersRevert(*s) {
		out.breach = "I28: a revert is forgotten while the spec asks for the change"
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
	case s.OnlyRenews:
		s.endRenewal(how)
	case s.isRequested():
		s.RebootDue = s.RebootDue && (s.Purpose != model.ForReboot || !succeeded)
		s.putRevertBack()
	case how == model.Applied && s.restartsForRotation():
		s.RestartDue = repeats
	case how == model.Applied:
		s.RenewalDue = false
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
	isAllowed := w.InPlace != Never && !w.Held
	isDesiredInPlace := !s.Undesired && s.Machine == Staying && !s.NeedsReplacement
	switch {
	case s.Purpose == model.ForReboot:
		return w.rebootGateBreach(s)
	case s.OnlyRenews:
		return w.renewalGateBreach(s)
	case s.Purpose == model.ForRestore:
		return w.hostRestoreBreach(s)
	case s.RestartDue:
		return w.rotationGateBreach(s)
	case !isAllowed || !isDesiredInPlace:
		return "I27: a server restarts for a change that is held or not desired in place"
	case w.RolloutSnapshot.awaited():
		return "I22: a server restarts before the snapshot is available"
	case s.Record.unprepared():
		return unprepared
	}
	healthy := w.fullyHealthy(s)
	for i, other := range &w.Servers {
		isPending := other.Machine == Staying && other.Outdated && !other.Paused
		waits := isPending && !w.needsReplacement(other)
		hasPrepared := other.Record == Prepared || other.Record.restarting()
		switch {
		case i == on:
		case other.revertedDesiredChange() && other.Machine == Staying:
			return repeated
		case healthy && other.Machine == Staying && other.ComponentFailed:
			return "I16: a healthy server restarts while an unhealthy server stays"
		case healthy && waits && !hasPrepared:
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
	costsQuorum := all > 0 && !majority(all+1, n)
	if w.External {
		costsQuorum = staying > 1 && n == 0
	}
	switch {
	case w.resetBreach(s) != "":
		return w.resetBreach(s)
	case costsQuorum && !w.acceptsOutage():
		return "I26: a restart costs the quorum"
	case staying > 1 && s.Node == Ready && s.Excluded != Settled:
		return "I14: a server restarts before load balancers have removed it"
	case s.Purpose == model.ForReboot && s.Record != Evicted:
		return "I41: a host reboots before the drain"
	case w.MinorChange && s.Record != Evicted && !s.RestartDue && !s.isRequested():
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
		givenUp := s.Overdue || s.UnreachableLong
		removalBegun := s.pastPreDrain() || !s.Listed()
		leaves := s.Machine == Deleting && (givenUp || removalBegun)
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
		releasedForDrain := s.PreTerminateHook && !s.PreDrainHook
		leaves := s.pastPreDrain() && releasedForDrain && !s.Paused
		if !s.mayStop() && leaves && s.healthyVoter() {
			down++
		}
		joins = joins || (s.Machine == Staying && !s.NodeRef)
	}
	all, n := w.voters(func(s Server) bool { return !restarts(s) })
	lacksQuorum := all > 1 && !w.External && !majority(all, n)
	switch {
	case down > 1:
		return "I26: two servers are down by Drover's doing"
	case joins:
		return "I26: a server joins while another server restarts"
	case lacksQuorum && !w.acceptsOutage():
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
	if deleted.Record.switched() && deleted.Purpose == model.ForReboot {
		return replacedForReboot
	}
	if deleted.Record.switched() && !deleted.Overdue {
		return "I17: a server is deleted while its restart explains its state"
	}
	_, staying := w.machines()
	scalesDown := staying > int(w.Replicas)
	scalesUp := !deleted.Exists() && staying < int(w.Replicas)
	isReplacement := !scalesDown && !scalesUp
	if w.InPlace == Never || deleted.Marked || !isReplacement {
		return ""
	}
	needed := false
	for _, s := range &w.Servers {
		if s.Machine != Staying {
			continue
		}
		if s.revertedDesiredChange() {
			return repeated
		}
		needed = needed || w.justifiesReplacement(s)
	}
	if w.InPlace == Require || !needed || w.canChangeInPlace(deleted) {
		return "I28: a server is replaced for a change that must be made in place"
	}
	return ""
}

// justifiesReplacement reports whether a server keeps a rollout from being made in place: the server needs a
// replacement or is unhealthy, or etcd has no leader.
func (w *World) justifiesReplacement(s Server) bool {
	if s.Outdated && w.needsReplacement(s) {
		return true
	}
	return !w.fullyHealthy(s) || (w.Leader() < 0 && !w.External)
}

// canChangeInPlace reports whether a server is healthy and needs no replacement, and etcd has a leader.
func (w *World) canChangeInPlace(s Server) bool {
	return w.fullyHealthy(s) && !w.needsReplacement(s) && w.Leader() >= 0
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
	if rest.Servers != w.Servers { // reboots wait for the change
		for i := range rest.Servers {
			rest.Servers[i].RebootDue = false
		}
		rest.Worker = NoWorkerDue
	}
	return rest.Servers != w.Servers && rest.AtGoal()
}
