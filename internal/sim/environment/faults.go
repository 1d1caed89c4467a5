package environment

// faultSteps appends the faults that may still happen to a server.
func (r Assumptions) faultSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	host := s.Host
	if host == Unresponsive {
		out = add(out, HostRecovers, n)
	}
	if r.FailuresDuringRemoval || !w.removalWindow(n) {
		out = hostFaults(out, w, n)
	}
	if w.FaultsLeft.allows(NodeDelete) && s.hasDeletableNode() && r.mayLoseNode(w, n) {
		out = add(out, NodeDeleted, n)
	}
	if w.FaultsLeft.allows(MachinePause) && s.Machine != NoMachine && !s.Paused {
		out = add(out, MachinePaused, n)
	}
	if s.Machine == NoMachine || s.Phase > WaitingForPreTerminate {
		return out
	}
	if w.FaultsLeft.allows(ForeignHookAddition) && s.PreTerminateHook && !s.ForeignHook {
		out = add(out, ForeignHookAdded, n)
	}
	if w.FaultsLeft.allows(EarlyStart) && host == Unprovisioned {
		out = add(out, HostStartsEarly, n)
	}
	if w.FaultsLeft.allows(HookLoss) && s.hasHook() {
		out = add(out, HooksRemoved, n)
	}
	if w.FaultsLeft.allows(UserDelete) && s.Machine == Staying {
		out = add(out, UserDeletes, n)
	}
	return out
}

// hasDeletableNode reports whether the Machine refers to a Node that exists, and is not deleted yet.
func (s *Server) hasDeletableNode() bool {
	hasNode := s.Machine != NoMachine && s.Node != NoNode
	return hasNode && !s.nodeRefPending() && !s.nodeTerminating()
}

// mayLoseNode reports whether the Assumptions let a user delete the Node of a server now.
func (r Assumptions) mayLoseNode(w *World, n int8) bool {
	return r.FailuresDuringRemoval || (!w.removalWindow(n) && !w.joinerReleased(n))
}

// hostFaults appends the faults that may stop a voter.
func hostFaults(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	host := s.Host
	if w.FaultsLeft.allows(HostFailure) && s.hostMayRun() {
		out = add(out, HostFails, n)
	}
	if w.FaultsLeft.allows(HostOutage) && host == Up {
		out = add(out, HostStalls, n)
	}
	kubeletRuns := host == Up && s.Node != NoNode && !s.KubeletFailed
	if w.FaultsLeft.allows(KubeletFailure) && kubeletRuns {
		out = add(out, KubeletFails, n)
	}
	if w.FaultsLeft.allows(KubeletRestart) && s.Node == Ready && w.kubeletHealthy(s) {
		out = add(out, KubeletRestarts, n)
	}
	hasInfrastructure := host != Deleted && host != Unprovisioned && s.Machine != NoMachine
	if w.FaultsLeft.allows(InfrastructureLoss) && hasInfrastructure {
		out = add(out, InfrastructureDisappears, n)
	}
	if w.FaultsLeft.allows(EtcdFailure) && s.healthyVoter() {
		out = add(out, EtcdFails, n)
	}
	if w.FaultsLeft.allows(EtcdReset) && s.healthyVoter() && s.Machine == Staying && !w.Operation.active() {
		out = add(out, EtcdResets, n)
	}
	restoresData := s.Restored && !s.Joined && host == Up
	if w.FaultsLeft.allows(RestoreFailure) && restoresData {
		out = add(out, RestoreFails, n)
	}
	return out
}

// removalWindow reports whether the member of another server stops soon and
// still counts for quorum. That is so when RKE2 removes the member, and when a
// released server still joins (docs/safety.md).
func (w *World) removalWindow(n int8) bool {
	for i := range w.Servers {
		s := &w.Servers[i]
		if int8(i) == n || !s.Listed() || !s.hostMayRun() {
			continue
		}
		joinsWhileReleased := s.Member != Voter && s.stopsSoon()
		if joinsWhileReleased || s.removalRequested() {
			return true
		}
	}
	return false
}

// joinerReleased reports whether another server was released and may still
// join. If a host fails, its server can't join. A server whose Node was deleted
// runs for a while.
func (w *World) joinerReleased(n int8) bool {
	for i := range w.Servers {
		s := &w.Servers[i]
		if int8(i) != n && s.stopsSoon() && !s.Listed() && s.canStillJoin() {
			return true
		}
	}
	return false
}

// canStillJoin reports whether a server without a member may still join etcd.
func (s *Server) canStillJoin() bool {
	if s.joinIsOver() || (s.NodeRef && !s.Forgotten) {
		return false
	}
	return s.Host == Unprovisioned || s.hostMayRun()
}

// resetEtcd makes a server the only member of etcd.
func (w *World) resetEtcd(on int8) {
	for i := range w.Servers {
		s := &w.Servers[i]
		if int8(i) == on || !s.Listed() {
			continue
		}
		s.Member = NoMember
		s.Joined = false
		s.Leader = false
		if s.NodeRef {
			s.Forgotten = true
		}
	}
	w.Servers[on].Leader = true
	w.Placeholder = false
}

func (s *Server) suffer(k Kind) {
	switch k {
	case HostFails:
		s.Host = Failed
	case HostStalls:
		s.Host = Unresponsive
	case HostRecovers:
		s.Host = Up
	case KubeletFails:
		s.KubeletFailed = true
	case EtcdFails:
		s.EtcdFailed = true
	case NodeDeleted:
		s.Terminating = true
		if s.Removal == NotRequested {
			s.Removal = Requested
		}
	case ForeignHookAdded:
		s.ForeignHook = true
	case HooksRemoved:
		s.PreDrainHook = false
		s.PreTerminateHook = false
	case InfrastructureDisappears:
		s.Host = Deleted
	case HostStartsEarly:
		s.Host = Up
	case KubeletRestarts:
		s.Node = NotReady
	case MachinePaused:
		s.Paused = true
	case UserDeletes:
		s.Machine = Deleting
	case ComponentFails:
		s.ComponentFailed = true
	case SpecMatchesAgain:
		s.Outdated = false
		s.Undesired = s.Undesired || !s.isRequested()
		s.changeSpecDuringRenewal()
	case DrainResumes:
		s.Phase = Draining
	case LeaderLost:
		s.Leader = false
	case RestoreFails:
		s.Joined = true // RKE2 does not try again
	default:
		panic(noEffect(k))
	}
}
