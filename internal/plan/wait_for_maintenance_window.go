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
	Next: "outdated servers are replaced or changed in place, and the workers follow, while the window is open",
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
