package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// RestartWorkersOneAtATime is the name of the rule that waits for workers.
const RestartWorkersOneAtATime = "restart_workers_one_at_a_time"

// restartWorkersOneAtATime restarts the workers after the servers, and completes the rotation.
var restartWorkersOneAtATime = Rule{
	Name:           RestartWorkersOneAtATime,
	Activity:       Rotating,
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "Only a healthy worker proves that the new certificates or the new token work. Without that proof, a fault would reach all workers.",
	Next:           "the rotation is completed after the last worker",
	Options: []Option{
		{text: "if the worker has failed, repair the worker", deletion: ", or delete its Machine"},
		{text: "to leave out a worker, add the annotation rke2.controlplane.cluster.x-k8s.io/skip-rotation to its Node"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationWorkers) {
			return pass()
		}
		r, workers := v.Rotation, v.Rotation.Workers.Value
		w := model.Wait{Cause: model.CauseWork, Recheck: shortly, Blockers: []model.Blocker{{Kind: "Node", Name: workers.Node, Unblock: "wait until the worker is healthy"}}}
		switch {
		case !r.Workers.Known:
			w = v.rotationWait(fmt.Sprintf("rotation %s can't read the workers: %s", r.Name, r.Workers.Reason), "wait until the workload API responds")
			return wait(w.Because(model.CauseUnreachable, model.RemedyReconnect))
		case workers.Problem != "":
			w.Message = fmt.Sprintf("rotation %s waits for the worker %s: %s", r.Name, workers.Node, workers.Problem)
			return wait(heldByWorker(w, workers.Cause))
		case workers.Busy:
			w.Message = fmt.Sprintf("RKE2 restarts on the worker %s for rotation %s (workers left: %d)", workers.Node, r.Name, workers.Left)
			return wait(w)
		case workers.Left > 0:
			return do(model.RestartWorker{Node: workers.Node})
		default:
			return do(model.CompleteRotation{Rotation: r.Name})
		}
	},
}

func heldByWorker(w model.Wait, cause model.WaitCause) model.Wait {
	switch cause {
	case model.CauseWork:
		w.Blockers[0].Unblock = "wait until the change or the deletion of the worker has ended"
		return w
	case model.CauseHold:
		w.Blockers[0].Unblock = "end the pause"
		return forOperator(w, cause, model.RemedyResume)
	case model.CausePrerequisite:
		w.Blockers[0].Unblock = "correct what the message names (" + model.Manual + "operate/rotation-stuck.md)"
		return forOperator(w, cause, model.RemedyCorrectBlocker, model.RemedyRepairWorker)
	default:
		w.Blockers[0].Unblock = "repair the worker, delete its Machine, or leave out the worker (" + model.Manual + "operate/rotation-stuck.md)"
		return forOperator(w, model.CauseFailed, model.RemedyRepairWorker)
	}
}
