package plan

import "github.com/drover-project/drover/internal/model"

// traitsOf returns the traits of the current or next restart of a server. A rotation displaces each other purpose.
func traitsOf(m *model.Machine) model.Traits {
	switch {
	case m.IsDue(model.ForRotation):
		return model.ForRotation.Traits()
	case m.Change != nil:
		return m.Change.Purpose.Traits()
	default:
		return model.ForChange.Traits()
	}
}

// purposeToPrepare returns why a server of toChange restarts.
func (v *view) purposeToPrepare(m *model.Machine) model.RestartPurpose {
	changesAreDone := len(v.dueAfterChanges()) > 0
	for _, p := range m.Due {
		if p.ComesAfterChanges() == changesAreDone {
			return p
		}
	}
	return model.ForChange
}

// dueAfterChanges returns the servers that restart now for a request, because the rollout has no server left to change.
func (v *view) dueAfterChanges() []*model.Machine {
	if v.allowed.suspendsRollout() {
		return nil
	}
	var out []*model.Machine
	for _, m := range v.staying {
		if m.Paused {
			continue
		}
		if !m.UpToDate() {
			return nil
		}
		if m.IsDueAfterChanges() {
			out = append(out, m)
		}
	}
	return out
}

// serversAreDone reports whether the rollout may go on, and has no server left to change or to restart.
func (v *view) serversAreDone() bool {
	return !v.allowed.suspendsRollout() && len(v.outdated()) == 0 && len(v.dueAfterChanges()) == 0
}

// rolloutIsAtWorkers reports whether the servers have nothing left to do, and the rollout has workers to restart.
func (v *view) rolloutIsAtWorkers() bool {
	return v.WorkerRestarts.AfterChanges().Left > 0 && v.serversAreDone()
}

// hasRolloutWork reports whether the rollout has a server to change, a node to restart, or workers to upgrade.
func (v *view) hasRolloutWork() bool {
	hasServer := len(v.outdated()) > 0 || len(v.dueAfterChanges()) > 0
	return hasServer || v.rolloutIsAtWorkers() || v.upgradesWorkers()
}

// workerHasBegun reports whether the rollout has come to the workers, and a worker or a group has begun.
func (v *view) workerHasBegun() bool {
	if v.upgradesWorkers() && v.currentGroup() != nil {
		return true
	}
	return v.WorkerRestarts.IsBusy() && v.rolloutIsAtWorkers()
}

// mayRollBack reports whether a host has prepared a rollback, and has not begun its restart.
func mayRollBack(m *model.Machine) bool {
	c := m.Change
	if c == nil || !c.RestoresOnFailure {
		return false
	}
	return c.Step != model.StepSwitch && c.Step != model.StepEnded
}

// isStuckInPreparation reports whether a host has failed to prepare its restart, does not run the task, or is late.
func isStuckInPreparation(m *model.Machine) bool {
	isStuck := m.Change.State == model.ChangeBlocked || isRefused(m) || preparesTooLong(m)
	return isStuck && m.Change.Step == model.StepPrepare
}

// isBlocked reports whether a change is prepared again after a while. No change of the spec ends a reverted
// restart for a rotation.
func (v *view) isBlocked(m *model.Machine) bool {
	c := m.Change
	if c == nil {
		return false
	}
	isRepeated := c.Step == model.StepEnded && !traitsOf(m).MayBeReverted
	return c.State == model.ChangeBlocked || isRepeated
}
