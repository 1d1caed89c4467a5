package plan

import (
	"cmp"
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// UpgradeWorkersAfterServers is the name of the rule that gives the version to the workers, and waits for them.
const UpgradeWorkersAfterServers = "upgrade_workers_after_servers"

// upgradeWorkersAfterServers comes after all rules for servers, and after the gates of a rollout. It comes before the
// reboots, which a new host does not need.
var upgradeWorkersAfterServers = Rule{
	Name:           UpgradeWorkersAfterServers,
	Activity:       RollingOut,
	Phrase:         "upgrading the workers",
	Patience:       model.JoinTime,
	SubjectRunbook: model.RunbookWorkerUpgrade,
	Why: "A kubelet must not be newer than the servers, and Cluster API neither repairs nor scales workers whose version waits. " +
		"One group follows at a time, so that a release that breaks workers stops at the first group.",
	Next: "the next group of workers gets the version; after the last one, the rollout ends",
	Options: []Option{
		{text: "check the Machine that the message names: its conditions say what Cluster API waits for"},
		{text: "if the release breaks the workers, set the version of the group back, unless a topology sets it: no further group gets the version then"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.Workers.Unread != "" && v.ControlPlane.Slot == model.SlotTaken && v.serversAreDone() {
			return wait(model.Wait{
				Cause: model.CauseWork, Recheck: later,
				Message:  "the rollout keeps its slot, because the groups of workers could not be read: " + v.Workers.Unread,
				Blockers: []model.Blocker{v.clusterBlocker("wait until Drover can read the MachineDeployments and MachinePools")},
			})
		}
		if !v.upgradesWorkers() {
			return pass()
		}
		if g := v.currentGroup(); g != nil {
			return wait(v.groupWait(g))
		}
		next := v.Workers.Next()
		switch {
		case v.mayBeginGroup():
			return do(model.UpgradeWorkers{Group: next.Title(), Version: v.ControlPlane.Version})
		case v.WorkerRestarts.IsBusy():
			return pass()
		}
		return wait(model.Wait{
			Cause: model.CauseWork, Recheck: shortly,
			Message:  fmt.Sprintf("%s gets version %s when the servers are healthy: %s", next.Title(), v.ControlPlane.Version, Unhealthy(*v.Observation)),
			Blockers: []model.Blocker{v.controlPlaneBlocker("wait until the servers are healthy")},
		})
	},
}

func (v *view) groupWait(g *model.WorkerGroup) model.Wait {
	left := ""
	if g.Left > 0 {
		left = fmt.Sprintf(" (workers left: %d)", g.Left)
	}
	w := model.Wait{
		Cause: cmp.Or(g.Wait.Cause, model.CauseWork), Remedies: []model.WaitRemedy{model.RemedyRepairWorker}, Recheck: later,
		Message:  fmt.Sprintf("%s gets version %s%s: %s", g.Title(), v.ControlPlane.Version, left, g.Wait.Message),
		Blockers: []model.Blocker{{Kind: g.Kind, Name: g.Name, Unblock: "wait until its workers are available with the version, or repair them"}},
	}
	switch w.Cause {
	case model.CauseWindow:
		w.Remedies = nil
		if closed := v.ControlPlane.ClosedWindow; closed != nil {
			w.Recheck = max(closed.OpensAt.Sub(v.Now), soon)
		}
	case model.CauseDrain:
		w.Remedies = []model.WaitRemedy{model.RemedyUnblockDrain}
	case model.CauseHostDeletion:
		w.Remedies = []model.WaitRemedy{model.RemedyCheckInfrastructure}
	case model.CauseHold:
		w.Blockers[0].Unblock = "end the pause"
		return forOperator(w, w.Cause, model.RemedyResume)
	case model.CauseFailed:
		w.Blockers[0].Unblock = "do what the message says, or set the version of the group back"
		return forOperator(w, w.Cause, model.RemedyRepairWorker)
	default:
	}
	return w
}
