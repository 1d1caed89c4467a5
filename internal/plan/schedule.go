package plan

import (
	"slices"
	"time"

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
	hasBegun := v.announced() != nil || v.workerHasBegun()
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
	if v.upgradesWorkers() {
		return v.mayBeginGroup()
	}
	if v.rolloutIsAtWorkers() {
		return v.WorkerRestarts.AfterChanges().Next != ""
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

// mayReleaseSlot reports whether the slot is released once the earlier rules have found the health proven.
func (v *view) mayReleaseSlot() bool {
	if v.ControlPlane.Slot != model.SlotTaken || v.allowed.suspendsRollout() || !v.isSteady() {
		return false
	}
	if v.Workers.Unread != "" {
		return false // a group may still be on its way
	}
	return !v.hasRolloutWork() || v.rolloutRests()
}

// isResting reports whether a hold, the topology or a closed window keeps the next server from being begun.
func (v *view) isResting() bool {
	c := &v.ControlPlane
	return c.RolloutHeld != "" || v.Cluster.PendingVersion != "" || c.ClosedWindow != nil
}

// rolloutRests reports whether a rollout is held, by an operator or by the topology, or is outside of its
// windows, and nothing has failed: no preparation, no snapshot, and no new server that was remediated.
// What is running or unknown may fail.
func (v *view) rolloutRests() bool {
	if !v.isResting() || v.ControlPlane.Remediation.InProgress != nil {
		return false
	}
	snapshotUnknown := v.RolloutSnapshot != nil && !v.RolloutSnapshot.Available.Known
	if v.awaitsSnapshot() || snapshotUnknown || v.workerHasBegun() {
		return false
	}
	return !slices.ContainsFunc(append(v.outdated(), v.dueAfterChanges()...), func(m *model.Machine) bool {
		return m.Change != nil && m.Change.State != model.ChangeSucceeded
	})
}

// snapshotCause is for a snapshot that was requested and is not available.
func snapshotCause(s *model.RolloutSnapshot) model.WaitCause {
	if s.Available.Known {
		return model.CauseFailing
	}
	return model.CauseWork
}

// needsHealth reports whether the next step of the rollout rests on the health: the begin of a healthy server for
// a new change, or the release of the slot.
func (v *view) needsHealth() bool {
	if v.allowed.suspendsRollout() || v.announced() != nil || v.repairsByChange() {
		return false
	}
	if v.mayReleaseSlot() {
		return true
	}
	spreadsChange := v.hasRolloutWork() && !v.workerHasBegun() && !v.ControlPlane.HealthPolicy.Waived
	return spreadsChange && !v.isResting() && v.reverted() == nil
}

// RequiredHealth returns how long the cluster must have been healthy before the next step of its rollout.
func RequiredHealth(s model.Observation) time.Duration { return newView(&s).requiredHealth() }

// requiredHealth returns the minimum of HealthyFor for the next step.
func (v *view) requiredHealth() time.Duration {
	policy := v.ControlPlane.HealthPolicy
	afterChange := policy.AfterChange || slices.ContainsFunc(v.staying, func(m *model.Machine) bool {
		return m.UpToDate() && (!m.IsDueAfterChanges() || len(v.outdated()) > 0)
	})
	switch {
	case v.mayReleaseSlot():
		return policy.BeforeRelease
	case v.lacksSlot(), !afterChange:
		return 0
	default:
		return policy.BetweenServers
	}
}

// missesWindow reports whether the restart of a server must not begin, because the window has closed.
func (v *view) missesWindow(m *model.Machine) bool {
	if v.ControlPlane.ClosedWindow == nil {
		return false
	}
	if m.IsDue(model.ForRotation) {
		return v.Rotation.FollowsWindows && !v.isUrgent(m)
	}
	return !v.isRepairedByChange(m)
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

func (v *view) isStoppedByWave() bool {
	return v.ControlPlane.Slot == model.SlotQueued && v.ControlPlane.Waves.WaitsFor.IsStopped
}
