package plan

import "github.com/drover-project/drover/internal/model"

// StartRestoredServer is the name of the rule below.
const StartRestoredServer = "start_restored_server"

// startRestoredServer creates the one server that starts with the restored data,
// and replaces the server if the server never starts.
var startRestoredServer = Rule{
	Name:           StartRestoredServer,
	Activity:       Restoring,
	Patience:       stepPatience,
	SubjectRunbook: model.RunbookRestoreStuck,
	Why:            "Two servers that start with the restored data would become two separate clusters with the same name.",
	Next:           "the Nodes of the previous servers are deleted; then the other servers join one after the other",
	NextAlone:      "the Nodes of the previous servers are deleted",
	Options: []Option{
		{text: "check the Machine: the bootstrap log (/run/cluster-api/bootstrap.log, journalctl -u rke2-server)"},
		{deletion: "delete a Machine that never starts; Drover creates another one"},
		{text: supersede},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if v.Restore == nil {
			return pass()
		}
		m := v.restoredServer()
		if m == nil {
			return v.createRestoredServer()
		}
		if why := v.restoreFailed(m); why != "" {
			return v.removeWithoutDrain([]*model.Machine{m}, why)
		}
		if m.NodeName != "" {
			return pass()
		}
		w := v.startingWait(m, "starts the cluster with the data of "+v.Restore.Source)
		if !m.InfrastructureReady && !m.BootstrapFailed() && m.UnlinkedNode == nil {
			w.Blockers[0].Unblock += "; the condition BootstrapConfigReady shows a problem with the bootstrap data"
		}
		w.Blockers[0].Unblock += "; " + supersede
		w.Remedies = append(w.Remedies, model.RemedyRestore)
		return wait(w)
	},
}

// restoreFailed returns why the restored server has to be replaced, empty if the
// server works or may start. Once the API server has responded, the server has
// data that the snapshot does not contain, and is replaced only if its host is
// deleted.
func (v *view) restoreFailed(m *model.Machine) string {
	responded := m.NodeName != "" && v.ControlPlane.Initialized
	switch {
	case m.HostGone().IsYes():
		return "its infrastructure machine no longer exists"
	case m.Deleting && !m.PreTerminateHook:
		return "its host is being deleted"
	case responded:
		return ""
	case m.Unhealthy != nil:
		return "the server has not started, and its health check failed"
	case m.Deleting:
		return "the server has not started"
	default:
		return ""
	}
}

func (v *view) createRestoredServer() (model.Decision, bool) {
	if w, blocked := v.cannotCreateRestored(); blocked {
		return wait(w)
	}
	if worker := v.Restore.GoingWorker; worker != nil {
		return wait(goingWorkerWait(worker))
	}
	return do(model.CreateMachine{Purpose: model.Restored, FailureDomain: v.nextFailureDomain()})
}

func goingWorkerWait(worker *model.GoingWorker) model.Wait {
	w := model.Wait{
		Cause: model.CauseHostDeletion, Remedies: []model.WaitRemedy{model.RemedyCheckInfrastructure}, Recheck: soon,
		Message: "the deleted worker " + worker.Machine + " has to go first: the restored server could get its host, and lose the Node with it",
		Blockers: []model.Blocker{{
			Kind: "Machine", Name: worker.Machine, Unblock: "wait until the Machine is gone, or correct what stops its deletion",
		}},
	}
	if worker.Step != "" {
		w.Blockers[0].Unblock += ": " + worker.Step
	}
	if worker.Paused {
		w.Blockers[0].Unblock = "the Machine is paused: remove the annotation cluster.x-k8s.io/paused"
		return forOperator(w, model.CauseHold, model.RemedyResume)
	}
	return w
}
