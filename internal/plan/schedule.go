package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// A rollout begins a server only in an open maintenance window, and with a rollout slot if it needs one. The rules
// wait_for_maintenance_window and wait_for_rollout_place decide only if nothing else stands in the way. For example, a
// window opens on Saturday, and on Tuesday the infrastructure template is missing. The wait then names the template, so
// that an operator can correct it before Saturday.

// waitsOnlyForWindowOrSlot reports whether the next server would be begun if the rollout had its window and its slot.
func (v *view) waitsOnlyForWindowOrSlot() bool {
	if !v.needsWindowOrSlot() {
		return false
	}
	hasOtherBlocker := v.awaitsSnapshot() || !v.isNextServerReady()
	return !hasOtherBlocker
}

// lacksWindowOrSlot reports whether the maintenance windows are closed, or the rollout has yet to take its slot.
func (v *view) lacksWindowOrSlot() bool {
	return !v.allowed.suspendsRollout() && (v.ControlPlane.ClosedWindow != nil || v.lacksSlot())
}

// lacksSlot reports whether the rollout needs a slot and has not taken one.
func (v *view) lacksSlot() bool {
	return v.ControlPlane.Slot == model.SlotQueued || v.ControlPlane.Slot == model.SlotOffered
}

// needsWindowOrSlot reports whether the next step of the rollout has to wait for a window or a slot. Two steps do not: a
// restart that was announced has already begun, and the change of an unhealthy server is a repair. Earlier rules finish
// a replacement and make all other repairs.
func (v *view) needsWindowOrSlot() bool {
	hasBegun := v.announced() != nil || v.workerReboots()
	return v.lacksWindowOrSlot() && !hasBegun && !v.repairsByChange()
}

// repairsByChange reports whether an outdated server is unhealthy, and is the next to restart or to leave.
func (v *view) repairsByChange() bool { return slices.ContainsFunc(v.outdated(), v.isRepairedByChange) }

// isNextServerReady reports whether the later rules would restart or replace a server. It does not consider the window,
// the slot and the snapshot before the rollout.
func (v *view) isNextServerReady() bool {
	if !v.allowed.permits(model.ClassRestart) {
		return false
	}
	if next := v.toChange(); len(next) > 0 {
		_, unsafe := v.cannotRestart(slices.MinFunc(next, v.compareRestarts))
		return !unsafe && v.restarting == nil
	}
	if v.rebootsWorkers() {
		return v.WorkerRestarts.Reboots.Next != ""
	}
	d, _ := v.replaceOutdated()
	return d.Action != nil
}

// awaitsSnapshot reports whether the snapshot before the rollout was requested and is not available.
func (v *view) awaitsSnapshot() bool {
	s := v.RolloutSnapshot
	return s != nil && s.Requested && !isAvailable(s)
}

func isAvailable(s *model.RolloutSnapshot) bool { return s.Available.Known && s.Available.Value }
