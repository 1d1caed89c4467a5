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

// rolloutIsAtWorkers reports whether the servers have nothing left to do, and the rollout has workers to restart.
func (v *view) rolloutIsAtWorkers() bool {
	if v.WorkerRestarts.AfterChanges().Left == 0 || v.allowed.suspendsRollout() {
		return false
	}
	return len(v.outdated()) == 0 && len(v.dueAfterChanges()) == 0
}

// hasRolloutWork reports whether the rollout has a server to change, or a node to restart.
func (v *view) hasRolloutWork() bool {
	return len(v.outdated()) > 0 || len(v.dueAfterChanges()) > 0 || v.rolloutIsAtWorkers()
}

// workerHasBegun reports whether the rollout has come to the workers, and one of them has begun.
func (v *view) workerHasBegun() bool { return v.WorkerRestarts.IsBusy() && v.rolloutIsAtWorkers() }

// mayRollBack reports whether a host has prepared a rollback, and has not begun its restart.
func mayRollBack(m *model.Machine) bool {
	c := m.Change
	if c == nil || !c.RestoresOnFailure {
		return false
	}
	return c.Step != model.StepSwitch && c.Step != model.StepEnded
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
