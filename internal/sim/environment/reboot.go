package environment

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// DueWorker is what the planner knows of a worker that has to reboot, or to renew its certificates. Package
// test/sim/workers models the steps of its restart.
type DueWorker uint8

// The states of the worker.
const (
	NoWorkerDue DueWorker = iota
	WorkerAwaitsReboot
	WorkerReboots
	WorkerAwaitsRenewal
	WorkerRenews
	// The last states are those of two groups that get the version of the servers.
	TwoGroupsDue
	FirstGroupUpgrades
	LastGroupDue
	LastGroupUpgrades
)

var workerRestarts = [LastGroupUpgrades + 1]model.WorkerRestarts{
	WorkerAwaitsReboot:  {Reboots: model.WorkerQueue{Left: 1, Next: "worker"}},
	WorkerReboots:       {Reboots: model.WorkerQueue{Left: 1}, Current: restartingWorker},
	WorkerAwaitsRenewal: {Renewals: model.WorkerQueue{Left: 1, Next: "worker"}},
	WorkerRenews:        {Renewals: model.WorkerQueue{Left: 1}, Current: restartingWorker},
}

var restartingWorker = model.WorkerWait{Machine: "worker", Cause: model.CauseWork, Message: "RKE2 restarts"}

func (s DueWorker) restarts() bool { return s == WorkerReboots || s == WorkerRenews }

func (s DueWorker) needsReboot() bool { return s == WorkerAwaitsReboot || s == WorkerReboots }

func (s DueWorker) after(k Kind) DueWorker {
	if k == WorkerGivesWay {
		return s - 1
	}
	if s == FirstGroupUpgrades {
		return LastGroupDue
	}
	return NoWorkerDue
}

func dueWorkerSteps(out []Step, w *World) []Step {
	if w.Worker.upgrades() && w.apiResponds() {
		return add(out, WorkerRestartEnds, -1)
	}
	if !w.Worker.restarts() || w.Paused {
		return out
	}
	if w.Held || w.Schedule.WindowClosed {
		out = add(out, WorkerGivesWay, -1)
	}
	if w.apiResponds() {
		out = add(out, WorkerRestartEnds, -1)
	}
	return out
}

// prepareWorker begins the restart of the worker, and checks I41.
func (w *World) prepareWorker(purpose model.RestartPurpose) outcome {
	awaits := WorkerAwaitsRenewal
	if purpose == model.ForReboot {
		awaits = WorkerAwaitsReboot
	}
	v := Look(w)
	serverIsDue := v.hasServer(func(s VisibleServer) bool { return (s.RebootDue || s.Outdated) && !s.Paused })
	out := outcome{done: true}
	switch {
	case w.Worker != awaits:
		out.breach = "I41: a worker restarts without a cause, or twice"
	case w.Held, w.Schedule.WindowClosed, w.Operation.active(), w.Rotation.active():
		out.breach = "I41: a worker restarts during a hold, a closed window or an operation"
	case purpose == model.ForReboot && serverIsDue:
		out.breach = "I41: a worker reboots before the servers"
	case purpose == model.ForReboot && w.Schedule.lacking():
		out.breach = withoutWindowOrSlot
	case purpose == model.ForReboot && v.steady():
		out.breach = v.gatesBreach(PrepareWorker)
	}
	w.Worker = awaits + 1
	return out
}

// rebootGateBreach is gateBreach for a reboot.
func (w *World) rebootGateBreach(s Server) string {
	switch {
	case !s.RebootDue, s.Undesired:
		return "I41: a host reboots without a request, or twice"
	case w.Held:
		return "I27: a server restarts for a change that is held or not desired in place"
	case s.Record.unprepared():
		return unprepared
	case slices.ContainsFunc(w.Servers[:], func(other Server) bool { return other.Machine == Staying && other.ComponentFailed }):
		return "I16: a healthy server restarts while an unhealthy server stays"
	default:
		return ""
	}
}

const replacedForReboot = "I41: a host that has not returned from its reboot is replaced without an operator"

// isLostInReboot reports whether an operator has been asked to repair a host or to delete its Machine, and can't repair the host.
func (s *Server) isLostInReboot() bool {
	hasRebooted := s.Purpose == model.ForReboot && s.Record.switched() && s.Machine == Staying
	return hasRebooted && (s.Overdue || s.Record == SwitchFailed) && (s.needsRepair() || s.Node == NoNode || !s.Listed())
}

// awaitsQuorumForReboot reports whether only reboots are left, which would cost the quorum.
func (w *World) awaitsQuorumForReboot() bool {
	if !w.needsReplacement(Server{}) {
		return false
	}
	rest := *w
	rest.Schedule.SlotTaken = false // such a rollout is stuck
	rest.Worker = NoWorkerDue
	due := false
	for i := range rest.Servers {
		if s := &rest.Servers[i]; s.RebootDue {
			due = true
			s.RebootDue = false
			s.Record = NoRecord
		}
	}
	return due && rest.AtGoal()
}

// awaitsRollout reports whether a rollout has yet to change a server or to reboot its host.
func (s *Server) awaitsRollout() bool { return s.Outdated || s.RebootDue }
