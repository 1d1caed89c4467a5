package plan

import "github.com/drover-project/drover/internal/model"

// RebootWorkersAfterServers is the name of the rule that waits for workers.
const RebootWorkersAfterServers = "reboot_workers_after_servers"

// rebootWorkersAfterServers comes after all rules for servers, and after the gates of a rollout.
var rebootWorkersAfterServers = Rule{
	Name:           RebootWorkersAfterServers,
	Activity:       RollingOut,
	Patience:       stepPatience,
	AwaitsRestart:  true,
	SubjectRunbook: model.RunbookReboot,
	Why:            "Only a host that returns proves that the next one may reboot. A worker needs the servers for its drain and its start.",
	Next:           "the next worker is drained and reboots, or restarts for new certificates",
	Options: []Option{
		{text: "if the worker has failed, repair the worker", deletion: ", or delete its Machine"},
		{text: "to leave out a worker, add the annotation rke2.controlplane.cluster.x-k8s.io/skip-restart to its Machine", applies: mayLeaveOutWorker},
	},
	decide: func(v *view) (model.Decision, bool) {
		switch workers := v.WorkerRestarts; {
		case workers.IsBusy():
			return wait(v.workerWait(workers.Current))
		case v.rolloutIsAtWorkers() && workers.Reboots.Next != "":
			return do(model.PrepareWorker{Machine: workers.Reboots.Next, Purpose: model.ForReboot})
		case v.rolloutIsAtWorkers():
			return wait(v.workerWait(workers.Reboots.Blocked))
		case workers.Renewals.Left == 0, v.allowed.suspendsRollout():
			return pass()
		}
		return v.renewalWaits()
	},
}

// renewalWaits returns why renew_worker_certificates has begun no worker.
func (v *view) renewalWaits() (model.Decision, bool) {
	if held := v.rolloutHeld(); (v.isResting() || v.ControlPlane.InvalidWindows) && len(held) > 0 {
		return wait(held...)
	}
	if v.ControlPlane.ClosedWindow != nil {
		w := v.windowWait()
		w.Message = "the renewal of the certificates of workers waits for the next maintenance window, which opens on " + v.ControlPlane.ClosedWindow.Opening
		return wait(w)
	}
	if blocked := v.WorkerRestarts.Renewals.Blocked; blocked.Machine != "" {
		return wait(v.workerWait(blocked))
	}
	for _, m := range v.staying {
		if w, unhealthy := v.unhealthyWait(m); unhealthy {
			return wait(w)
		}
	}
	return pass()
}
