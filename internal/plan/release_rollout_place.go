package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// ReleaseRolloutSlot is the name of the rule below.
const ReleaseRolloutSlot = "release_rollout_place"

// releaseRolloutSlot gives up the slot of a rollout that is over, or that rests between two servers. No
// slot is taken in either state, so the slot is not taken again at once.
var releaseRolloutSlot = Rule{
	Name:     ReleaseRolloutSlot,
	Activity: RollingOut,
	Runbook:  model.RunbookRolloutSlots,
	Why: "Only healthy servers prove that a change works. A rollout that is stuck keeps its slot, so that the change reaches no further cluster. " +
		"A healthy rollout that is held, or whose window is closed, must not block other clusters.",
	Next:    "the next control plane in the queue takes the rollout slot",
	Options: []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		if !v.mayReleaseSlot() {
			return pass()
		}
		return do(model.ReleaseSlot{})
	},
}

// mayReleaseSlot reports whether the slot is released once the earlier rules have found the health proven.
func (v *view) mayReleaseSlot() bool {
	if v.ControlPlane.Slot != model.SlotTaken || v.allowed.suspendsRollout() || !v.isSteady() {
		return false
	}
	return !v.hasRolloutWork() || v.rolloutRests()
}

// isResting reports whether a hold, the topology or a closed window keeps the next server from being begun.
func (v *view) isResting() bool {
	c := &v.ControlPlane
	return c.RolloutHeld != "" || v.Cluster.PendingVersion != "" || c.ClosedWindow != nil
}

// isSteady reports whether exactly the desired servers exist and are known to be healthy, and no server
// joins, leaves or restarts.
func (v *view) isSteady() bool {
	if len(v.machines) != v.ControlPlane.Replicas || v.restarting != nil || v.reverted() != nil {
		return false
	}
	return !slices.ContainsFunc(v.machines, func(m *model.Machine) bool {
		return isToLeave(m) || !v.joined(m) || !v.IsHealthy(m)
	})
}

// rolloutRests reports whether a rollout is held, by an operator or by the topology, or is outside of its
// windows, and nothing has failed: no preparation, no snapshot, and no new server that was remediated.
// What is running or unknown may fail.
func (v *view) rolloutRests() bool {
	if !v.isResting() || v.ControlPlane.Remediation.InProgress != nil {
		return false
	}
	snapshotUnknown := v.RolloutSnapshot != nil && !v.RolloutSnapshot.Available.Known
	if v.awaitsSnapshot() || snapshotUnknown || v.workerReboots() {
		return false
	}
	return !slices.ContainsFunc(append(v.outdated(), v.toReboot()...), func(m *model.Machine) bool {
		return m.Change != nil && m.Change.State != model.ChangeSucceeded
	})
}
