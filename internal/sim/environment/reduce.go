package environment

// Reduce replaces a World by one that stands for it in an exploration: every
// breach that is possible from the first is possible from the second. Reduce
// removes what no longer has an effect on the planner or the environment.
// Reduce also carries out steps that happen next in any case and whose order
// with other steps does not matter.
//
// A Machine that is paused during its deletion counts as paused a moment later:
// no rule reads the phase of a paused Machine.
//
// Stories, random walks and replays use the unreduced World. A test compares
// explorations with and without the reduction.
func (r Assumptions) Reduce(w *World) {
	if r.Unreduced {
		return
	}
	_, staying := w.machines()
	stays := staying > 0 && !w.WholeDeleted
	for i := range w.Servers {
		s := &w.Servers[i]
		if !s.Exists() {
			continue
		}
		if w.WholeDeleted {
			s.forgetAllButMachine()
		}
		replacementRequested := s.Marked || s.Superseded
		if s.Machine == Staying && !replacementRequested && !w.Rotation.Started {
			s.UnreachableLong = false // without a request to replace the server, its silence has no effect
		}
		if s.Machine != Deleting {
			continue
		}
		if !s.Listed() {
			s.forgetMemberless()
		}
		s.forgetLeaving(stays && s.NodeRef, r.HooksGetLost)
	}
}

// forgetAllButMachine is for the deletion of the whole control plane: only the
// progress of the Machines has an effect.
func (s *Server) forgetAllButMachine() {
	if s.Machine == NoMachine {
		*s = Server{}
		return
	}
	*s = Server{
		Machine: s.Machine, Phase: s.Phase, Paused: s.Paused,
		PreDrainHook: s.PreDrainHook, PreTerminateHook: s.PreTerminateHook, ForeignHook: s.ForeignHook,
	}
}

// forgetLeaving is for a Machine that is being deleted. The argument drains is
// true if the Machine controller drains the Node.
func (s *Server) forgetLeaving(drains, hooksGetLost bool) {
	s.Outdated = false // the Machine is not replaced again
	kubeletHasCrashed := s.NodeRef && s.Defect == KubeletCrash && !s.mayStop()
	if kubeletHasCrashed || s.Host >= Failed {
		s.Defect = NoDefect // the defect has had its effect
	}
	if s.Phase == NotBegun && drains {
		s.Phase = WaitingForPreDrain // until then the planner waits
	}
	if s.Phase == WaitingForPreTerminate && s.PreDrainHook && drains {
		s.Phase = WaitingForPreDrain // until then the planner waits
	}
	if s.Phase == WaitingForPreDrain && s.PreDrainHook && !hooksGetLost {
		s.DrainSkipped = false // the release of the hook does the same
	}
	drainIsDue := s.Phase == WaitingForPreDrain && !s.PreDrainHook && !s.DrainSkipped
	if drainIsDue && !hooksGetLost {
		s.Phase = Draining // no hook is left
	}
	isDown := s.neverResponds() && s.Node == Unknown
	exclusionMatters := s.Phase == WaitingForPreDrain && !isDown
	if s.Excluded == JustExcluded && !exclusionMatters {
		s.Excluded = Settled
	}
}

// neverResponds reports whether the server's member has failed for good.
func (s *Server) neverResponds() bool {
	return s.Host == Failed || s.Host == Deleted || s.PodsStopped || s.EtcdFailed || s.KubeletFailed
}

// forgetMemberless removes what has an effect only on a server with a member. A
// server with a Node had a member before, and does not join again.
func (s *Server) forgetMemberless() {
	released := s.released() || s.Phase >= DeletingHost
	switch {
	case released && !s.canStillJoin():
		*s = Server{Machine: Deleting, Phase: DeletingNode, Host: Deleted, Provisioned: s.Provisioned, Paused: s.Paused}
	case s.held() && s.NodeRef && !s.PreDrainHook:
		*s = Server{
			Machine: Deleting, Phase: WaitingForPreTerminate, Host: Deleted, Provisioned: s.Provisioned, Paused: s.Paused,
			PreTerminateHook: s.PreTerminateHook, ForeignHook: s.ForeignHook, NodeRef: true,
		}
	case s.NodeRef && s.Host != Deleted:
		s.Host = Failed
		s.PodsStopped = false
		s.KubeletFailed = false
		s.EtcdFailed = false
		s.Joined = false
		s.UnreachableLong = false
	}
}

// Immediate reports whether Reduce may carry out the step as soon as the step
// is possible.
func (s Step) Immediate() bool {
	switch s.Kind {
	case DeletionBegins, DrainBegins, DrainEnds, VolumesDetach, DrainGivenUp, DeletionRestarts, HostDeletionBegins, HostDeleted, LoadBalancerTimeout, NodeTurnsUnknown:
		return true
	default:
		return false
	}
}
