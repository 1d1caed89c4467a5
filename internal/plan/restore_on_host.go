package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// RestoreOnHost is the name of the rule below.
const RestoreOnHost = "restore_on_host"

// restoreOnHost decides every step of a restore without a bucket, so that no later rule deletes a server. The host
// switches once at most: whatever goes wrong after the start ends the restore. The rules for restarts then end the change.
var restoreOnHost = Rule{
	Name:           RestoreOnHost,
	Activity:       Restoring,
	AwaitsRestart:  true,
	SubjectRunbook: model.RunbookWithoutBucket,
	Why: "The host has the only copy of the data, so it checks the snapshot and the token before the start, and keeps the present data until the restored server is healthy. " +
		"A second attempt could lose data that the confirmation does not cover.",
	Next: "the restore is completed, or the host goes back to its present data",
	Options: []Option{
		{text: "until the host has begun to replace the data, delete the RKE2Restore to cancel the restore"},
		{text: "check the host: journalctl -u drover-task -u rke2-server (" + withoutBucket + ")"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		switch r := v.Restore; {
		case r == nil || !r.OnHost:
			return pass()
		case r.Started:
			return v.continueOnHost()
		}
		if w, blocked := v.restoreBlocker(); blocked {
			return wait(w)
		}
		return v.prepareOnHost(v.staying[0])
	},
}

func (v *view) prepareOnHost(m *model.Machine) (model.Decision, bool) {
	switch c := m.Change; {
	case c == nil, c.Step == model.StepEnded:
		return do(model.PrepareChange{Machine: m.Name, Purpose: model.ForRestore}) // the new record keeps a revert
	case changeIs(m, model.StepSwitch, model.ChangeReverted):
		return do(model.EndChange{Machine: m.Name, Outcome: model.Reverted})
	case changeIs(m, model.StepSwitch, model.ChangeRunning):
		return wait(v.hostWait(m, "the host has not reported the result of an earlier restart", c.Late))
	case changeIs(m, model.StepSwitch, model.ChangeSucceeded), changeIs(m, model.StepSwitch, model.ChangeFailed):
		return do(model.EndChange{Machine: m.Name, Outcome: model.Applied}) // the Machine must show what its host runs
	case c.Purpose != model.ForRestore || !c.Desired || c.Step != model.StepPrepare:
		return do(model.EndChange{Machine: m.Name, Outcome: model.Dropped})
	case c.State == model.ChangeSucceeded:
		return do(model.StartRestore{Restore: v.Restore.Name})
	case c.State == model.ChangeRunning:
		return wait(v.hostWait(m, "the host checks the snapshot"+hostSays(m), preparesTooLong(m)))
	case c.For >= model.RetryAfter(c.Retries):
		return do(model.PrepareChange{Machine: m.Name, Purpose: model.ForRestore})
	default:
		return wait(v.restoreWait("the host can't restore the snapshot, and nothing has changed"+hostSays(m),
			fmt.Sprintf("correct the cause, or delete the RKE2Restore: Drover tries again after %s", model.RetryAfter(c.Retries))))
	}
}

func (v *view) continueOnHost() (model.Decision, bool) {
	end := func(why string) (model.Decision, bool) {
		return do(model.RefuseRestore{Restore: v.Restore.Name, Why: why + " (" + withoutBucket + ")"})
	}
	if w, runs := v.otherServerRuns("restore " + v.Restore.Name + " waits"); runs && len(v.machines) == 0 {
		return wait(w)
	}
	if len(v.machines) == 0 || v.machines[0].HostGone().IsYes() {
		return end("the host of the server no longer exists")
	}
	m := v.machines[0]
	switch c := m.Change; {
	case c == nil || c.Purpose != model.ForRestore || !c.Desired:
		return end("the record of the restart on Machine " + m.Name + " was removed, so Drover can't tell whether the host has restored the data: see journalctl -u drover-task on the host")
	case m.Paused:
		return wait(v.changeWait(m, fmt.Sprintf("restore %s waits, because Machine %s is paused", v.Restore.Name, m.Name), unpause))
	case c.Step != model.StepSwitch:
		if why := v.cannotRestoreOnHost(); why != "" {
			return end(why)
		}
		return v.switchOnHost(m)
	case c.State == model.ChangeRunning:
		return wait(v.hostWait(m, "the host replaces the data and restarts RKE2, so the workload API is unreachable for a while", c.Late))
	case c.State == model.ChangeSucceeded:
		return do(model.CompleteRestore{Restore: v.Restore.Name})
	default:
		return end("the data are not restored" + hostSays(m))
	}
}

func (v *view) switchOnHost(m *model.Machine) (model.Decision, bool) {
	if w, blocked := v.lacksOnlyServer(); blocked {
		return wait(w)
	}
	if m.Change.Step == model.StepPrepare {
		return do(model.AnnounceRestart{Machine: m.Name})
	}
	return do(model.RestartServer{Machine: m.Name, Purpose: model.ForRestore})
}

// hostWait is a wait of the restore for the work of the host.
func (v *view) hostWait(m *model.Machine, what string, isLate bool) model.Wait {
	if isRefused(m) {
		return v.refusedWait(m)
	}
	w := v.changeWait(m, fmt.Sprintf("restore %s of %s: %s", v.Restore.Name, v.Restore.Source, what), "wait until the host reports the result")
	if isLate {
		w.Blockers[0].Unblock = "the host is late: see journalctl -u drover-task -u rke2-server (" + withoutBucket + ")"
		return forOperator(w, model.CauseOverdue, model.RemedyRepairServer)
	}
	return w
}
