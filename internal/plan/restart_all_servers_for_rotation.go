package plan

import "github.com/drover-project/drover/internal/model"

// RestartAllServersForRotation is the name of the rule below.
const RestartAllServersForRotation = "restart_all_servers_for_rotation"

// restartAllServersForRotation ends a round. Earlier rules restart the servers, and replace those that have failed.
var restartAllServersForRotation = Rule{
	Name:           RestartAllServersForRotation,
	Activity:       Rotating,
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "A server keeps its certificates, keys and token until RKE2 restarts.",
	Next:           "the next round begins, or the workers restart",
	Options:        []Option{{text: "repair the server that the message names", deletion: ", or delete its Machine"}},
	priority:       operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationRestart) {
			return pass()
		}
		r := v.Rotation
		for _, m := range v.machines {
			if m.IsDue(model.ForRotation) {
				return wait(v.notRestarted(m))
			}
		}
		if r.Round+1 < len(r.Calls) {
			return v.advance(model.RotationPrepare, r.Round+1)
		}
		return v.advance(model.RotationWorkers, r.Round)
	},
}

// notRestarted is the wait for a server that is due, and that no rule restarts.
func (v *view) notRestarted(m *model.Machine) model.Wait {
	w := v.waitForServer(m, "Machine %s can't restart for rotation %s", m.Name, v.Rotation.Name)
	w.Machine = m.Name
	switch {
	case m.Paused:
		w.Blockers[0].Unblock = unpause
		return forOperator(w, model.CauseHold, model.RemedyResume)
	case w.NeedsOperator:
		advice, remedies := v.wayOutOfRotation(m)
		w.Blockers[0].Unblock = advice
		return forOperator(w, model.CauseUnhealthy, remedies...)
	default:
		return w
	}
}
