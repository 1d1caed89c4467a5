package environment

import "github.com/drover-project/drover/internal/model"

// Mode is whether outdated servers are changed in place.
type Mode uint8

// The modes of model.InPlaceMode.
const (
	Never Mode = iota
	Prefer
	Require
)

// ChangeState is the step and the state of a change in place, as its Machine shows them.
type ChangeState uint8

// The records, in the order of their steps.
const (
	NoRecord ChangeState = iota
	Preparing
	Prepared
	PrepareBlocked
	Announced
	Evicting
	Evicted
	// Switching: Drover has begun the restart and knows no result. The next four are the results.
	Switching
	SwitchSucceeded
	SwitchCanceled
	SwitchReverted
	SwitchFailed
	// Ended remembers a reverted change.
	Ended
)

// isRequested reports whether the Record is a reboot, a renewal or a restore, which do not depend on the spec of the server.
// The model asks no model.Traits, so that a mistake in that table shows.
func (s *Server) isRequested() bool { return s.Purpose != model.ForChange || s.OnlyRenews }

// recorded returns the Purpose of a Server. RestartDue shows a rotation, and OnlyRenews a renewal.
func recorded(p model.RestartPurpose) model.RestartPurpose {
	if p == model.ForRotation || p == model.ForRenewal {
		return model.ForChange
	}
	return p
}

// Task is how far the host is with a restart. Drover does not see the Task.
type Task uint8

// The stages of a restart on the host.
const (
	NoTask Task = iota
	// TaskPending: the pod exists, and the host has not begun.
	TaskPending
	// TaskStopped: the host has the new state, and the server is down.
	TaskStopped
	// TaskChecking: RKE2 has started, and the host waits for its health.
	TaskChecking
	// TaskReverting: the host has the previous state again, and the server is down.
	TaskReverting
	// The results, which stay on the host until Drover has read them.
	TaskSucceeded
	TaskReverted
	TaskFailed
)

// forgetRecord clears what ends with the Record.
func (s *Server) forgetRecord() {
	s.Purpose = model.ForChange
	s.RestoresOnFailure = false
	s.OnlyRenews = false
	s.AfterRevert = false
	s.Undesired = false
	s.Overdue = false
	s.RemediationAllowed = false
}

// restarting reports whether the restart is announced, and the change has not ended, like model.Machine.Restarting.
func (r ChangeState) restarting() bool { return r >= Announced && r < Ended }

// switched reports whether Drover has begun the restart, and has not ended the change.
func (r ChangeState) switched() bool { return r >= Switching && r < Ended }

// unprepared reports whether the host still prepares the change, or is blocked in that.
func (r ChangeState) unprepared() bool { return r == Preparing || r == PrepareBlocked }

// running returns the Record of the same step without a result.
func (r ChangeState) running() ChangeState {
	switch {
	case r == Prepared, r == PrepareBlocked:
		return Preparing
	case r == Evicted:
		return Evicting
	case r.switched():
		return Switching
	default:
		return r
	}
}

// skipsRemediation reports whether MachineHealthChecks ignore the Machine.
func (s *Server) skipsRemediation() bool { return s.Record.restarting() && !s.RemediationAllowed }

// revertedDesiredChange reports whether the host has reverted a change that the spec still asks for.
func (s *Server) revertedDesiredChange() bool {
	return s.AfterRevert || (s.Record == Ended && !s.Undesired)
}

// mayStop reports whether the server is down for its restart, or can go down at any moment.
func (s *Server) mayStop() bool { return s.Task >= TaskPending && s.Task <= TaskReverting }

// stoppedByChange reports whether a change in place keeps etcd from running.
func (s *Server) stoppedByChange() bool {
	isDown := s.Task == TaskStopped || s.Task == TaskReverting
	return isDown || (s.Defect == NoEtcd && s.NodeRef)
}

// hasNewState reports whether the host runs a change that its Machine does not show yet.
func (s *Server) hasNewState() bool {
	switch s.Task {
	case TaskStopped, TaskChecking, TaskSucceeded, TaskFailed:
		return true
	default:
		return false
	}
}

// needsReplacement reports whether only a replacement changes the server.
func (w *World) needsReplacement(s Server) bool {
	restartCostsQuorum := w.Replicas == 2 && !w.External
	quorumUnknown := w.Replicas > 2 && w.Inaccessible
	return s.NeedsReplacement || restartCostsQuorum || quorumUnknown
}

// replacesNone reports whether the spec allows changes only in place.
func (w *World) replacesNone() bool {
	return w.InPlace == Require || (w.InPlace == Prefer && w.Replicas+w.Surge == 1)
}

// stop ends what the current state of a host causes, and exchanges the two states.
func (s *Server) stop(next Task) {
	current := s.Defect
	s.cure()
	s.Defect = s.OtherDefect
	s.OtherDefect = current
	s.Task = next
}

// cure removes the defect of a server with its effects.
func (s *Server) cure() {
	switch s.Defect {
	case NoScheduler:
		s.ComponentFailed = false
	case KubeletCrash:
		s.KubeletFailed = false
	default:
	}
	s.Defect = NoDefect
}

// showDefect brings about the effects of a defect on a server that starts.
func (s *Server) showDefect() {
	if s.Defect == NoScheduler {
		s.ComponentFailed = true
	}
	if s.Defect == KubeletCrash {
		s.KubeletFailed = true
	}
}

// normalizeChange removes the parts of a change that no longer have an effect.
func (s *Server) normalizeChange() {
	if s.Host >= Failed || (!s.Record.switched() && !s.mayStop()) {
		s.Task = NoTask
	}
	if s.Record == NoRecord {
		s.forgetRecord()
	}
	awaitsSwitch := s.Record != NoRecord && s.Record < Switching
	switchesNoMore := s.Task >= TaskSucceeded || (s.Task == NoTask && !awaitsSwitch)
	if s.Host >= Failed || switchesNoMore {
		s.OtherDefect = NoDefect
	}
	if !s.Outdated || s.Machine != Staying {
		s.NeedsReplacement = false
	}
	if s.Machine != Staying {
		s.RebootDue = false
		s.RenewalDue = false
	}
}

// changeStoppedAPI reports whether a change in place has stopped the last API server.
func (w *World) changeStoppedAPI() bool {
	for _, s := range &w.Servers {
		if s.Defect == NoAPIServer && s.NodeRef {
			return !w.apiResponds()
		}
	}
	return false
}
