package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// lacksWindowOrSlot reports whether the rollout lacks an open maintenance window or a place.
func (v *view) lacksWindowOrSlot() bool {
	return !v.allowed.suspendsRollout() && (v.ControlPlane.ClosedWindow != nil || v.lacksSlot())
}

func (v *view) lacksSlot() bool {
	return v.ControlPlane.Slot == model.SlotQueued || v.ControlPlane.Slot == model.SlotOffered
}

// needsWindowOrSlot reports whether the next step of the rollout needs a turn that the rollout lacks. An
// announced restart has begun. The change of an unhealthy server is a repair: that server is the next
// to restart or to leave. Earlier rules finish a replacement and make all other repairs.
func (v *view) needsWindowOrSlot() bool {
	return v.lacksWindowOrSlot() && v.announced() == nil && !v.repairsByChange()
}

func (v *view) repairsByChange() bool { return slices.ContainsFunc(v.outdated(), v.needsNoRepair) }

// isNextServerReady reports whether a server would be begun once the snapshot is
// taken. If not, the rule for the cause waits, so that an operator learns of the cause before the turn.
func (v *view) isNextServerReady() bool {
	if !v.allowed.permits(model.ClassRestart) {
		return false
	}
	if next := v.toChange(); len(next) > 0 {
		_, unsafe := v.cannotRestart(slices.MinFunc(next, v.compareRestarts))
		return !unsafe && v.restarting == nil
	}
	d, _ := v.replaceOutdated()
	return d.Action != nil
}

// waitsOnlyForWindowOrSlot reports whether nothing but a window or a place keeps the next server from being begun.
func (v *view) waitsOnlyForWindowOrSlot() bool {
	return v.needsWindowOrSlot() && !v.awaitsSnapshot() && v.isNextServerReady()
}

// awaitsSnapshot reports whether the snapshot before the rollout was requested and is not available.
func (v *view) awaitsSnapshot() bool {
	s := v.RolloutSnapshot
	return s != nil && s.Requested && !isAvailable(s)
}

func isAvailable(s *model.RolloutSnapshot) bool { return s.Available.Known && s.Available.Value }
