package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// A repair and the renewal of certificates wait for no window, slot or health check. This file keeps them from bringing
// the change that waits.

// defersUpgrade reports whether the rollout may not begin a healthy server.
func (v *view) defersUpgrade() bool {
	mustRest := v.isResting() || len(v.ControlPlane.Problems) > 0
	return mustRest || v.lacksSlot() || v.allowed.suspendsRollout()
}

// failsCheck reports whether a health check is not known to hold for a new change.
func failsCheck(s *model.Observation) bool {
	return len(s.FailingChecks) > 0 && !s.ControlPlane.HealthPolicy.Waived
}

// mustKeepVersion reports whether a repair must not bring the pending release to a server, because there would be no
// way back. A replacement that has begun is finished.
func (v *view) mustKeepVersion(m *model.Machine) bool {
	// The server's own drain lets checks fail.
	mustWait := v.defersUpgrade() || (failsCheck(v.Observation) && !m.Restarting())
	if !m.Irreversible || m.Superseded || !mustWait {
		return false
	}
	return len(v.staying) <= v.ControlPlane.Replicas || v.noneIsUpgraded()
}

func (v *view) noneIsUpgraded() bool {
	return !slices.ContainsFunc(v.machines, func(m *model.Machine) bool {
		switches := m.Change != nil && m.Change.Step == model.StepSwitch && m.Change.Purpose == model.ForChange
		return !m.Irreversible || (switches && m.Change.Version != m.Version)
	})
}

// newServersKeepVersion reports whether a new server gets the release of the other servers. Once one server has the new
// release, the data may need that release.
func (v *view) newServersKeepVersion() bool {
	lacksSnapshot := v.RolloutSnapshot != nil && !isAvailable(v.RolloutSnapshot)
	joinsOthers := v.Restore == nil && len(v.machines) > 0
	// Without a surge, checks may fail because the rollout has deleted a server, and each copy would be deleted again.
	lacksHealth := failsCheck(v.Observation) && v.ControlPlane.MaxSurge > 0
	mustWait := v.defersUpgrade() || lacksSnapshot || lacksHealth
	return joinsOthers && mustWait && v.noneIsUpgraded()
}

// deferringChange returns an action that does not bring a change which has to wait.
func (v *view) deferringChange(action model.Action) model.Action {
	switch a := action.(type) {
	case model.CreateMachine:
		if a.Purpose == model.Surge && v.renewalCopies != "" {
			a.Like = v.renewalCopies
			return a
		}
		if a.Purpose != model.First && (v.onlyRenews || v.newServersKeepVersion()) {
			a.Like = v.example()
			return a
		}
	case model.PrepareChange:
		if v.onlyRenews {
			a.Purpose = model.ForRenewal
			return a
		}
	}
	return action
}

// example returns the Machine that a new server copies: the newest one with a Node, empty for none. The newest one has
// the latest configuration that is known to work. A server that another tool has upgraded comes first.
func (v *view) example() string {
	var newest *model.Machine
	for _, m := range v.machines {
		isBetter := newest == nil || isBetterExample(m, newest)
		if isBetter && m.NodeName != "" && !m.Superseded {
			newest = m
		}
	}
	if newest == nil {
		return ""
	}
	return newest.Name
}

func isBetterExample(m, than *model.Machine) bool {
	if isUpgraded := m.Runs != ""; isUpgraded != (than.Runs != "") {
		return isUpgraded
	}
	return m.Created.After(than.Created)
}
