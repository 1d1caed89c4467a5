package plan

import "github.com/drover-project/drover/internal/model"

// WaitForMaintenanceWindow is the name of the rule that waits for the next maintenance window.
const WaitForMaintenanceWindow = "wait_for_maintenance_window"

// waitForMaintenanceWindow begins no further server while all windows are closed. The rule comes before
// the place and the snapshot, which would otherwise be taken days before the rollout.
var waitForMaintenanceWindow = Rule{
	Name:     WaitForMaintenanceWindow,
	Activity: RollingOut,
	Why: "Each server that is replaced or restarted interrupts clients and costs tolerance for a while. " +
		"A server that was begun is finished, and repairs do not wait.",
	Next: "outdated servers are replaced or changed in place, one after the other, while the window is open",
	Options: []string{
		"no action is needed",
		"to begin now, add a window that is open to spec.rollout.windows, or remove the field",
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.ControlPlane.ClosedWindow == nil || !v.lacksOnlyTurn() {
			return pass()
		}
		return wait(v.windowWait())
	},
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
