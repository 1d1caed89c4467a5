package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// WaitForMaintenanceWindow is the name of the rule that waits for the next maintenance window.
const WaitForMaintenanceWindow = "wait_for_maintenance_window"

// waitForMaintenanceWindow begins no further server while all windows are closed. The rule comes before
// the slot and the snapshot, which would otherwise be taken days before the rollout.
var waitForMaintenanceWindow = Rule{
	Name:     WaitForMaintenanceWindow,
	Activity: RollingOut,
	Phrase:   RolloutWaits,
	Runbook:  model.RunbookWindows,
	Why: "Each server that is replaced or restarted interrupts clients and lowers the failure tolerance for a while. " +
		"A replacement that has begun is finished, and repairs do not wait.",
	Next: "outdated servers are replaced or changed in place, one after the other, while the window is open",
	Options: []Option{
		noAction,
		{text: "to begin now, add a window that is open to spec.rollout.windows, or remove the field"},
	},
	decide: func(v *view) (model.Decision, bool) {
		switch {
		case v.ControlPlane.ClosedWindow == nil:
			return pass()
		case v.rotationAwaitsWindow():
			return wait(v.rotationWindowWait())
		case v.isStoppedByWave(): // the operator must not learn of that only in the window
			return pass()
		case v.waitsOnlyForWindowOrSlot():
			return wait(v.windowWait())
		default:
			return pass()
		}
	},
}

// missesWindow reports whether the restart of a server must not begin, because the window has closed.
func (v *view) missesWindow(m *model.Machine) bool {
	if v.ControlPlane.ClosedWindow == nil {
		return false
	}
	if r := v.restartOf(m); r.cause == forRotation {
		return v.Rotation.FollowsWindows && !r.urgent
	}
	return !v.isRepairedByChange(m)
}

// rotationAwaitsWindow reports whether the next step of an active rotation needs an open window.
func (v *view) rotationAwaitsWindow() bool {
	if !v.Rotation.Active() || !v.Rotation.FollowsWindows || v.announced() != nil {
		return false
	}
	switch workers := v.Rotation.Workers.Value; v.Rotation.Step {
	case model.RotationPrepare:
		return true
	case model.RotationRestart:
		return slices.ContainsFunc(v.due(), v.missesWindow)
	case model.RotationWorkers:
		return workers.Left > 0 && !workers.Busy && workers.Problem == ""
	default:
		return false
	}
}

func (v *view) rotationWindowWait() model.Wait {
	w := v.windowWait()
	w.Message = "the rotation waits for the next maintenance window, which opens on " + v.ControlPlane.ClosedWindow.Opening
	w.Blockers = []model.Blocker{{
		Kind: string(model.RotationOperation), Name: v.Rotation.Name, Unblock: "wait until the window opens, or set spec.followWindows of the RKE2Rotation to false",
	}}
	return w
}

func (v *view) windowWait() model.Wait {
	closed := v.ControlPlane.ClosedWindow
	return model.Wait{
		Cause:    model.CauseWindow,
		Message:  "the rollout waits for the next maintenance window, which opens on " + closed.Opening,
		Blockers: []model.Blocker{v.controlPlaneBlocker("wait until the window opens, or change spec.rollout.windows")},
		Recheck:  max(closed.OpensAt.Sub(v.Now), soon),
	}
}
