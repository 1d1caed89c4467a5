package plan

import "github.com/drover-project/drover/internal/model"

// EndChangeAfterRestart is the name of the rule below.
const EndChangeAfterRestart = "end_change_after_restart"

// endChangeAfterRestart records what the host has done. A desired change ends only when
// the host and Drover both find the server healthy. After a change of the spec, the Machine must show what its host runs, so
// that the next change begins from there.
var endChangeAfterRestart = Rule{
	Name:      EndChangeAfterRestart,
	Activity:  Restarting,
	Runbook:   model.RunbookInPlaceFails,
	Why:       "The Machine must show what its host runs, and the server must get clients and pods again before the next server restarts.",
	Next:      "the next server restarts, unless the host has reverted the change",
	NextAlone: "the change ends",
	Options:   []Option{noAction},
	priority:  essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.machines {
			if !canEnd(m) || m.Change.Step != model.StepSwitch {
				continue
			}
			if outcome, ended := v.outcomeOf(m); ended {
				return do(model.EndChange{Machine: m.Name, Outcome: outcome})
			}
		}
		return pass()
	},
}

// outcomeOf returns how a restart ends, and whether the restart ends now.
func (v *view) outcomeOf(m *model.Machine) (model.Outcome, bool) {
	c := m.Change
	responds := m.ServesAPI().IsYes() || (c.State == model.ChangeFailed && m.Node.Value.Ready != model.ConditionUnknown)
	// Until the server is back, MachineHealthChecks and other rules would take the restart for a failure.
	back := m.Deleting || c.Overdue || responds
	switch c.State {
	case model.ChangeSucceeded, model.ChangeFailed:
		_, listed := v.MemberOf(m.Name)
		healthy := v.IsHealthy(m).IsYes() && (listed || !v.ControlPlane.HasMembers())
		stillNeeded := c.Desired && !m.Deleting
		if stillNeeded && c.State == model.ChangeFailed && m.IsDue(model.ForRotation) {
			// Health does not prove that the server has the new key, so the restart is repeated.
			return model.Reverted, healthy
		}
		if stillNeeded {
			return model.Applied, healthy && c.State == model.ChangeSucceeded
		}
		return model.Applied, healthy || back
	case model.ChangeReverted:
		if m.Deleting {
			return model.Dropped, true
		}
		return model.Reverted, back
	default:
		return "", false
	}
}
