package environment

// changeSteps appends the steps of a change in place: the work of the host, and what
// Drover reads of that work. A task runs and reports only through a healthy kubelet.
func (r Assumptions) changeSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if s.Record() == NoRecord && s.Task() == NoTask {
		return out
	}
	works := w.kubeletHealthy(s)
	if s.Host() == Up {
		out = r.taskSteps(out, w, n, works)
	}
	if s.Has(Paused) || w.Paused {
		return out
	}
	finished := !s.mayStop()
	switch record := s.Record(); {
	case record == Preparing && works:
		out = add(out, ChangePrepared, n)
	case record == Evicting && w.apiResponds():
		out = add(out, PodsEvicted, n)
	case record == Switching && finished && works:
		if w.External || w.Leader() >= 0 {
			out = add(out, ResultRead, n)
		}
	case record == SwitchFailed && works && !s.Has(ComponentFailed) && !s.Has(RestartDue):
		out = add(out, HostConfirmsLater, n)
	case s.Has(Overdue):
	case record == Preparing, record.switched() && (!works || s.Has(ComponentFailed)) && (finished || s.Host() != Up || s.Task() == TaskPending && !works):
		out = add(out, ChangeTimeout, n)
	}
	return r.changeFaults(out, w, n)
}

// taskSteps are the steps of the unit on the host, which resumes after a power loss. The
// host may miss a scheduler that crashes. In a replay, the cause of a result is unknown.
func (r Assumptions) taskSteps(out []Step, w *World, n int8, works bool) []Step {
	switch s := w.Servers[n]; s.Task() {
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
		unhealthy := !works || s.Has(ComponentFailed)
		final := w.MinorChange || s.Has(RestartDue) // no host reverts a rotation
		if r.Observed || unhealthy && !final {
			out = add(out, HostReverts, n)
		}
		if r.Observed || unhealthy && final {
			out = add(out, HostGivesUp, n)
		}
	default:
	}
	return out
}

// changeFaults appends what may go wrong with a change. A replay has no limit for these faults.
func (r Assumptions) changeFaults(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if r.Observed && s.Record().switched() && s.Node() == Ready {
		out = add(add(out, RestartUnreadiesNode, n), RestartSilencesNode, n)
	}
	if r.Observed && s.Record().running() != s.Record() {
		out = add(out, StepRunsAgain, n)
	}
	if w.FaultsLeft[TaskFailure] == 0 && !r.Observed {
		return out
	}
	if s.Record() == Preparing {
		out = add(out, PrepareFails, n)
	}
	if s.Task() == TaskStopped && s.Has(RestartDue) && s.Host() == Up && !r.Observed {
		out = add(out, ReloadFails, n)
	}
	if s.Task() == TaskChecking && w.MinorChange && !s.Has(RestartDue) && s.Host() == Up && !r.Observed {
		out = add(out, HostSeesMore, n)
	}
	if s.Task() == TaskPending {
		out = add(out, TaskLost, n)
	}
	if s.Record().restarting() && s.Record() != Switching && (s.Excluded() != Included || s.Record() == Evicted) {
		out = add(out, EndInterrupted, n)
	}
	if s.skipsRemediation() && s.Machine() == Staying && !s.Has(Marked) && s.failsHealthCheck() {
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
	if w.InPlace != Never && w.FaultsLeft[Hold] > 0 && !w.Held {
		out = add(out, UserHolds, -1)
	}
	if w.InPlace != Never && w.FaultsLeft[ModeChange] > 0 && (w.Replicas > 1 || w.Surge > 0) {
		out = add(add(out, UserForbidsInPlace, -1), UserSwapsMode, -1)
	}
	for i, s := range &w.Servers {
		if s != 0 && w.Defect == NoDefect && (w.InPlace != Never || s.Record().switched()) {
			out = repairSteps(out, w, int8(i))
		}
	}
	return out
}

// repairSteps appends what the waits of the planner ask for after the spec is corrected
// (docs/safety.md, exceptions of I3).
func repairSteps(out []Step, w *World, n int8) []Step {
	s := w.Servers[n]
	if s.Record() == Ended && s&(Undesired|RestartDue) == 0 {
		out = add(out, UserRetries, n)
	}
	if !s.Defect().harms() || s.mayStop() || s.Record() == Switching && !s.Has(Overdue) {
		return out
	}
	voters, _ := w.voters(Server.runsEtcd)
	switch {
	case voters == 1 && s.Member() == Voter && !w.kubeletHealthy(s):
		return add(out, UserRepairsHost, n)
	case w.replacesNone() && s.Machine() == Staying && (!s.Has(NodeRef) || !w.kubeletHealthy(s) || w.hasObstacle(s)):
		return add(out, UserDeletesStuck, n)
	default:
		return out
	}
}

// results are the records that Drover writes for what a host has done.
var results = [...]Record{NoTask: SwitchCanceled, TaskSucceeded: SwitchSucceeded, TaskReverted: SwitchReverted, TaskFailed: SwitchFailed}

func (s *Server) applyChange(k Kind) {
	switch k {
	case ChangePrepared:
		s.SetRecord(Prepared)
		s.Clear(Overdue)
	case PodsEvicted:
		s.SetRecord(Evicted)
	case ServerStops:
		s.stop(TaskStopped)
	case HostReverts:
		s.stop(TaskReverting)
	case ServerStarts:
		s.showDefect()
		s.SetTask([...]Task{TaskStopped: TaskChecking, TaskReverting: TaskReverted}[s.Task()])
	case HostConfirms:
		s.SetTask(TaskSucceeded)
	case HostGivesUp:
		s.SetTask(TaskFailed)
	case HostConfirmsLater:
		s.SetTask(TaskSucceeded)
		s.SetRecord(SwitchSucceeded)
	case ResultRead:
		s.SetRecord(results[s.Task()])
	case ChangeTimeout:
		s.Set(Overdue)
	case UserRetries:
		s.Set(Undesired)
	case UserRepairsHost:
		s.cure()
	case UserDeletesStuck:
		s.SetMachine(Deleting)
	default:
	}
}

func (s *Server) sufferInChange(k Kind) {
	switch k {
	case PrepareFails:
		s.SetRecord(PrepareBlocked)
		s.Clear(Overdue)
	case TaskLost:
		s.SetTask(NoTask)
	case ReloadFails, HostSeesMore:
		s.SetTask(TaskFailed)
	case EndInterrupted:
		s.SetExcluded(Included)
		if s.Record() == Evicted {
			s.SetRecord(Evicting)
		}
	case StepRunsAgain:
		s.SetRecord(s.Record().running())
	case MarkedDespiteRestart:
		s.Set(Marked)
	case RestartUnreadiesNode:
		s.SetNode(NotReady)
	case RestartSilencesNode:
		s.SetNode(Unknown)
	default:
	}
}
