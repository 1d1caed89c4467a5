package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// workerWait is the wait for the reboot or the renewal of a worker.
func (v *view) workerWait(worker model.WorkerWait) model.Wait {
	what, left := "the reboot", v.WorkerRestarts.Reboots.Left
	if !v.rolloutIsAtWorkers() {
		what = "the restart"
		left = v.WorkerRestarts.Renewals.Left
	}
	state := "waits"
	if worker.Cause == model.CauseWork {
		state = "is in progress"
	}
	w := model.Wait{
		Cause: worker.Cause, Recheck: shortly,
		Message:  fmt.Sprintf("%s of the worker %s %s (workers left: %d): %s", what, worker.Machine, state, max(left, 1), worker.Message),
		Blockers: []model.Blocker{{Kind: "Machine", Name: worker.Machine, Unblock: "wait until the worker is healthy again"}},
	}
	leaveOut := "leave out the worker (" + model.Manual + "operate/reboot.md)"
	switch worker.Cause {
	case model.CauseWork:
		return w
	case model.CauseUnreachable:
		w.Blockers[0].Unblock = "wait until the workload API responds"
		return w.Because(worker.Cause, model.RemedyReconnect)
	case model.CauseDrain:
		w.Blockers[0].Unblock = "wait until the pods of the Node are evicted"
		return w.Because(worker.Cause, model.RemedyUnblockDrain)
	case model.CauseUnhealthy:
		w.Recheck = later
		w.Blockers[0].Unblock = "wait until the Node is Ready and not cordoned, or " + leaveOut
		return w.Because(worker.Cause, model.RemedyRepairWorker)
	case model.CauseHold:
		w.Blockers[0].Unblock = unpause
		if mayLeaveOutWorker(v.Observation) {
			w.Blockers[0].Unblock += ", end the pause of its MachineDeployment, or " + leaveOut
		}
		return forOperator(w.Because(worker.Cause, model.RemedyResume), worker.Cause)
	default:
		w.Blockers[0].Unblock = "repair the worker, delete its Machine, or " + leaveOut
		return forOperator(w, worker.Cause, model.RemedyRepairWorker)
	}
}

// mayLeaveOutWorker is false if a paused worker has begun, because Drover can't remove the record from its Machine.
func mayLeaveOutWorker(s *model.Observation) bool {
	return s.WorkerRestarts.Current.Cause != model.CauseHold
}
