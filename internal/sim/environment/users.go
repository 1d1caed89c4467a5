package environment

// clockSteps let the durations pass that Drover measures.
func (r Assumptions) clockSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	nodeIsExpected := s.Listed() || s.NodeRef
	startMayBeSlow := r.SlowStarts || r.Observed
	nodeIsMissing := s.Node == NoNode && (nodeIsExpected || startMayBeSlow)
	quiet := s.Node == Unknown || nodeIsMissing
	timerRuns := quiet && !s.UnreachableLong && s.Machine != NoMachine
	if timerRuns && !w.reachable(s) {
		out = add(out, UnreachableTimeout, n)
	}
	if s.Excluded == JustExcluded {
		out = add(out, LoadBalancerTimeout, n)
	}
	if s.Removal == Requested {
		out = add(out, RemovalTimeout, n)
	}
	if s.Machine == NoMachine && s.Listed() && !s.Unmatched {
		out = add(out, UnmatchedTimeout, n)
	}
	hasJoined := s.NodeRef || s.Listed()
	joins := s.Machine != NoMachine && s.Provisioned && !hasJoined
	mayTimeOut := s.Defect == NoDefect || w.membersHidden() // a revert must not depend on this timeout
	if joins && !s.JoinTimedOut && mayTimeOut {
		out = add(out, JoinTimeout, n)
	}
	return out
}

// otherSteps are the steps of a MachineHealthCheck, of the owners of hooks and
// pauses, and of Drover's upkeep.
func (r Assumptions) otherSteps(out []Step, s Server, n int8) []Step {
	// A real check may have any condition, and an annotation can ask for the mark. A trace shows neither.
	markMayChange := r.Observed || s.Marked != s.failsHealthCheck()
	if s.Machine == Staying && markMayChange {
		switch {
		case s.Marked:
			out = add(out, HealthCheckUnmarks, n)
		case !r.NoHealthCheck && !s.skipsRemediation():
			out = add(out, HealthCheckMarks, n)
		}
	}
	if s.Paused {
		out = add(out, MachineUnpaused, n)
	}
	if s.ForeignHook && (s.Machine == Staying || s.Phase == WaitingForPreTerminate) {
		out = add(out, ForeignHookRemoved, n)
	}
	if r.Upkeep && s.Machine == Staying && !s.hasBothHooks() {
		out = add(out, HooksRestored, n)
	}
	return out
}

// failsHealthCheck reports whether a MachineHealthCheck marks the server: the
// Node has been Unknown for long, is gone, or never registered.
func (s *Server) failsHealthCheck() bool {
	switch {
	case s.Node == Unknown:
		return true
	case s.NodeRef:
		return s.Node == NoNode
	default:
		hostIsDown := s.Host != Unprovisioned && s.Host != Up
		lostMember := s.Joined && !s.Listed()
		joinFailed := s.JoinTimedOut || s.etcdEnded() || lostMember
		return hostIsDown || joinFailed
	}
}

// userSteps are the actions of users on the whole control plane, and the snapshot
// before a rollout.
func userSteps(out []Step, w *World) []Step {
	if w.FaultsLeft.allows(RemovalOutage) && !w.RemovalsIgnored {
		out = add(out, RemovalsStop, -1)
	}
	if w.Paused {
		out = add(out, PauseEnds, -1)
	} else if w.FaultsLeft.allows(Pause) {
		out = add(out, UserPauses, -1)
	}
	if w.WholeDeleted {
		return out
	}
	if w.RolloutSnapshot == SnapshotRequested && w.Quorum() {
		out = add(out, SnapshotTaken, -1)
	}
	if w.FaultsLeft.allows(ScaleUp) {
		out = add(out, UserScalesUp, -1)
	}
	mayShrink := w.Replicas > 1 && (w.Surge > 0 || w.Replicas > 3)
	if w.FaultsLeft.allows(ScaleDown) && mayShrink {
		out = add(out, UserScalesDown, -1)
	}
	if w.FaultsLeft.allows(Upgrade) {
		out = add(out, UserUpgrades, -1)
	}
	if w.FaultsLeft.allows(WholeDelete) {
		out = add(out, UserDeletesAll, -1)
	}
	return out
}

// outdateAll makes every Machine outdated.
func (w *World) outdateAll() {
	w.RolloutSnapshot = min(w.RolloutSnapshot, SnapshotMissing)
	for i := range w.Servers {
		if w.Servers[i].Machine != NoMachine {
			w.Servers[i].Outdated = true
			if s := &w.Servers[i]; s.Record != NoRecord && !s.RestartDue && !s.isRequested() {
				w.Servers[i].Undesired = true
			}
			w.Servers[i].MatchedSpec = false
			w.Servers[i].changeSpecDuringRenewal()
		}
	}
}

// measuresTime reports whether Drover has measured a duration that a restart
// would reset.
func (w *World) measuresTime() bool {
	for i := range w.Servers {
		s := &w.Servers[i]
		if s.UnreachableLong || s.Unmatched || s.Overdue || s.Excluded == Settled || s.Removal > Requested {
			return true
		}
	}
	return false
}

// forgetTimes resets all measured durations, like a restart of Drover.
func (w *World) forgetTimes() {
	for i := range w.Servers {
		s := &w.Servers[i]
		s.UnreachableLong = false
		s.Unmatched = false
		s.Overdue = false
		s.Excluded = min(s.Excluded, JustExcluded)
		s.Removal = min(s.Removal, Requested)
	}
}
