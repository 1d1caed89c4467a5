package environment

import "github.com/drover-project/drover/internal/model"

// changeSteps appends the steps of a change in place: the work of the host, and what
// Drover reads of that work. A task runs and reports only through a healthy kubelet.
func (r Assumptions) changeSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if s.Record == NoRecord && s.Task == NoTask {
		return out
	}
	runsTasks := w.kubeletHealthy(s)
	if s.Host == Up {
		out = r.taskSteps(out, w, n, runsTasks)
	}
	if s.Paused || w.Paused {
		return out
	}
	finished := !s.mayStop()
	recovered := runsTasks && !s.ComponentFailed
	switch record := s.Record; {
	case record == Preparing && runsTasks:
		out = add(out, ChangePrepared, n)
	case record == Evicting && w.apiResponds():
		out = add(out, PodsEvicted, n)
	case record == Switching && finished && runsTasks:
		if w.External || w.Leader() >= 0 {
			out = add(out, ResultRead, n)
		}
	case record == SwitchFailed && recovered && !s.RestartDue:
		out = add(out, HostConfirmsLater, n)
	case s.Overdue:
	case record == Preparing, record.switched() && !recovered && !s.taskAdvances(runsTasks):
		out = add(out, ChangeTimeout, n)
	}
	return r.changeFaults(out, w, n)
}

// taskAdvances reports whether the host works on its restart. A pending task begins only through a healthy kubelet.
func (s *Server) taskAdvances(kubeletHealthy bool) bool {
	if !s.mayStop() || s.Host != Up {
		return false
	}
	return s.Task != TaskPending || kubeletHealthy
}

// taskSteps are the steps of the unit on the host, which resumes after a power loss. The
// host may miss a scheduler that crashes. In a replay, the cause of a result is unknown.
func (r Assumptions) taskSteps(out []Step, w *World, n int8, works bool) []Step {
	switch s := w.Servers[n]; s.Task {
	case TaskPending:
		if works {
			out = add(out, ServerStops, n)
		}
	case TaskStopped, TaskReverting:
		out = add(out, ServerStarts, n)
	case TaskChecking:
		if works {
			out = add(out, HostConfirms, n)
		}
		unhealthy := !works || s.ComponentFailed
		final := w.cannotRevert(s)
		// Restored data may be the cause of a failure that a World does not contain.
		if r.Observed || s.Purpose == model.ForRestore || (unhealthy && !final) {
			out = add(out, HostReverts, n)
		}
		if r.Observed || (unhealthy && final) {
			out = add(out, HostGivesUp, n)
		}
	default:
	}
	return out
}

// cannotRevert reports whether a host keeps its new state after a failure. No host reverts a rotation or a reboot.
func (w *World) cannotRevert(s Server) bool {
	goesBack := s.Purpose == model.ForRestore || s.OnlyRenews || s.RestoresOnFailure
	return !goesBack && (s.Purpose == model.ForReboot || w.MinorChange || s.RestartDue)
}

// changeFaults appends what may go wrong with a change. A replay has no limit for these faults.
func (r Assumptions) changeFaults(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if r.Observed && s.Record.switched() && s.Node == Ready {
		out = add(add(out, RestartUnreadiesNode, n), RestartSilencesNode, n)
	}
	if r.Observed && s.Record.running() != s.Record {
		out = add(out, StepRunsAgain, n)
	}
	reloads := s.Task == TaskStopped && s.RestartDue && s.Host == Up
	if w.FaultsLeft.allows(ReloadFailure) && reloads && !r.Observed {
		out = add(out, ReloadFails, n)
	}
	if !w.FaultsLeft.allows(TaskFailure) && !r.Observed {
		return out
	}
	if s.Record == Preparing {
		out = add(out, PrepareFails, n)
	}
	checksHealth := s.Task == TaskChecking && s.Host == Up
	changesMinor := w.cannotRevert(s) && !s.RestartDue
	if checksHealth && changesMinor && !r.Observed {
		out = add(out, HostSeesMore, n)
	}
	if s.Task == TaskPending {
		out = add(out, TaskLost, n)
	}
	// A full Node or a policy keeps the result of a server that works from Drover. That lasts far longer than a Node
	// needs to become ready again. ChangeTimeout is for a server that does not work.
	isBack := !s.mayStop() && !s.failsHealthCheck()
	if s.Record == Switching && isBack && !s.Overdue {
		out = add(out, ReadRefused, n)
	}
	mayEnd := s.Record.restarting() && s.Record != Switching
	nodeIsPrepared := s.Excluded != Included || s.Record == Evicted
	if mayEnd && nodeIsPrepared {
		out = add(out, EndInterrupted, n)
	}
	isUnmarked := s.Machine == Staying && !s.Marked
	if s.skipsRemediation() && isUnmarked && s.failsHealthCheck() {
		out = add(out, MarkedDespiteRestart, n)
	}
	return out
}

// inPlaceUserSteps appends what users do to a rollout in place.
func (r Assumptions) inPlaceUserSteps(out []Step, w *World) []Step {
	if w.Held {
		out = add(out, HoldEnds, -1)
	}
	if w.WholeDeleted || r.Observed {
		return out
	}
	out = dueWorkerSteps(out, w)
	if w.InPlace != Never && w.FaultsLeft.allows(Hold) && !w.Held {
		out = add(out, UserHolds, -1)
	}
	canReplace := w.Replicas > 1 || w.Surge > 0
	if w.InPlace != Never && w.FaultsLeft.allows(ModeChange) && canReplace {
		out = add(add(out, UserForbidsInPlace, -1), UserSwapsMode, -1)
	}
	for i, s := range &w.Servers {
		if s.isLostInReboot() {
			out = add(out, UserDeletesStuck, int8(i))
		}
		changesInPlace := w.InPlace != Never || s.Record.switched()
		if s.Exists() && w.Defect == NoDefect && changesInPlace {
			out = repairSteps(out, w, int8(i))
		}
	}
	return out
}

// repairSteps appends what a user does for a server that a bad change has left stuck, after the spec is corrected:
// retry the change, repair the only host by hand, or delete the Machine. The waits of the planner ask for these steps
// (docs/safety.md, exceptions of I3).
func repairSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if s.revertedDesiredChange() && !s.RestartDue {
		out = add(out, UserRetries, n)
	}
	awaitsResult := s.Record == Switching && !s.Overdue
	if !s.Defect.harms() || s.mayStop() || awaitsResult {
		return out
	}
	voters, _ := w.runningVoters()
	switch {
	case voters == 1 && s.Member == Voter && !w.kubeletHealthy(s):
		return add(out, UserRepairsHost, n)
	case w.replacesNone() && s.Machine == Staying && !w.isRepairableInPlace(s):
		return add(out, UserDeletesStuck, n)
	default:
		return out
	}
}

// isRepairableInPlace reports whether a task can bring the corrected spec to a server.
func (w *World) isRepairableInPlace(s Server) bool {
	return s.NodeRef && w.kubeletHealthy(s) && !w.needsReplacement(s)
}

// results are the records that Drover writes for what a host has done.
var results = [...]ChangeState{NoTask: SwitchCanceled, TaskSucceeded: SwitchSucceeded, TaskReverted: SwitchReverted, TaskFailed: SwitchFailed}

func (s *Server) applyChange(k Kind) {
	switch k {
	case ChangePrepared:
		s.Record = Prepared
		s.Overdue = false
	case PodsEvicted:
		s.Record = Evicted
	case ServerStops:
		s.stop(TaskStopped)
	case HostReverts:
		s.stop(TaskReverting)
	case ServerStarts:
		s.showDefect()
		s.Task = [...]Task{TaskStopped: TaskChecking, TaskReverting: TaskReverted}[s.Task]
	case HostConfirms:
		s.Task = TaskSucceeded
	case HostGivesUp:
		s.Task = TaskFailed
	case HostConfirmsLater:
		s.Task = TaskSucceeded
		s.Record = SwitchSucceeded
	case ResultRead:
		s.Record = results[s.Task]
	case ChangeTimeout:
		s.Overdue = true
	case UserRetries:
		s.Undesired = true
		s.AfterRevert = false
	case UserRepairsHost:
		s.cure()
	case UserDeletesStuck:
		s.Machine = Deleting
	default:
		panic(noEffect(k))
	}
}

func (s *Server) sufferInChange(k Kind) {
	switch k {
	case PrepareFails:
		s.Record = PrepareBlocked
		s.Overdue = false
	case TaskLost:
		s.Task = NoTask
	case ReadRefused:
		s.Overdue = true
	case ReloadFails, HostSeesMore:
		s.Task = TaskFailed
	case EndInterrupted:
		s.Excluded = Included
		if s.Record == Evicted {
			s.Record = Evicting
		}
	case StepRunsAgain:
		s.Record = s.Record.running()
	case MarkedDespiteRestart:
		s.Marked = true
	case RestartUnreadiesNode:
		s.Node = NotReady
	case RestartSilencesNode:
		s.Node = Unknown
	default:
		panic(noEffect(k))
	}
}
