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
		if w.WholeDeleted {
			s.forgetAllButMachine()
		}
		if s.Machine() == Staying && *s&(Marked|Superseded) == 0 && !w.Rotation.Started {
			s.Clear(UnreachableLong) // without a request to replace the server, its silence has no effect
		}
		if s.Machine() != Deleting {
			continue
		}
		if !s.Listed() {
			s.forgetMemberless()
		}
		s.forgetLeaving(stays && s.Has(NodeRef), r.HooksGetLost)
	}
}

// forgetAllButMachine is for the deletion of the whole control plane: only the
// progress of the Machines has an effect.
func (s *Server) forgetAllButMachine() {
	if s.Machine() == NoMachine {
		*s = 0
		return
	}
	*s &= 3<<machineAt | 7<<phaseAt | bothHooks | ForeignHook | Paused
}

// forgetLeaving is for a Machine that is being deleted. The argument drains is
// true if the Machine controller drains the Node.
func (s *Server) forgetLeaving(drains, hooksGetLost bool) {
	s.Clear(Outdated) // the Machine is not replaced again
	if s.Has(NodeRef) && s.Defect() == KubeletCrash && !s.mayStop() || s.Host() >= Failed {
		s.setDefect(NoDefect) // the defect has had its effect
	}
	if s.Phase() == NotBegun && drains {
		s.SetPhase(WaitingForPreDrain) // until then the planner waits
	}
	if s.Phase() == WaitingForPreTerminate && s.Has(PreDrainHook) && drains {
		s.SetPhase(WaitingForPreDrain) // until then the planner waits
	}
	if s.Phase() == WaitingForPreDrain && s.Has(PreDrainHook) && !hooksGetLost {
		s.Clear(DrainSkipped) // the release of the hook does the same
	}
	if s.Phase() == WaitingForPreDrain && *s&(PreDrainHook|DrainSkipped) == 0 && !hooksGetLost {
		s.SetPhase(Draining) // no hook is left
	}
	if s.Excluded() == JustExcluded && (s.Phase() != WaitingForPreDrain || s.neverResponds() && s.Node() == Unknown) {
		s.SetExcluded(Settled)
	}
}

// neverResponds reports whether the server's member has failed for good.
func (s Server) neverResponds() bool {
	return s.Host() == Failed || s.Host() == Deleted || s&(PodsStopped|EtcdFailed|KubeletFailed) != 0
}

// forgetMemberless removes what has an effect only on a server with a member. A
// server with a Node had a member before, and does not join again.
func (s *Server) forgetMemberless() {
	const hooks = PreTerminateHook | ForeignHook
	released := s.Phase() == WaitingForPreTerminate && *s&hooks == 0 || s.Phase() >= DeletingHost
	held := s.Phase() == WaitingForPreTerminate && *s&hooks != 0
	switch {
	case released && !s.canStillJoin():
		*s &= Provisioned | Paused
		s.SetMachine(Deleting)
		s.SetPhase(DeletingNode)
		s.SetHost(Deleted)
	case held && s.Has(NodeRef) && !s.Has(PreDrainHook):
		*s &= hooks | Provisioned | NodeRef | Paused
		s.SetMachine(Deleting)
		s.SetPhase(WaitingForPreTerminate)
		s.SetHost(Deleted)
	case s.Has(NodeRef) && s.Host() != Deleted:
		s.SetHost(Failed)
		s.Clear(PodsStopped | KubeletFailed | EtcdFailed | Joined)
		s.Clear(UnreachableLong)
	}
}

// Immediate reports whether Reduce may carry out the step as soon as the step
// is possible.
func (s Step) Immediate() bool {
	switch s.Kind {
	case DeletionBegins, DrainBegins, DrainEnds, DrainGivenUp, DeletionRestarts, HostDeletionBegins, HostDeleted, LoadBalancerTimeout, NodeTurnsUnknown:
		return true
	default:
		return false
	}
}
