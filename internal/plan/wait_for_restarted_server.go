package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// WaitForRestartedServer is the name of the rule below.
const WaitForRestartedServer = "wait_for_restarted_server"

// waitForRestartedServer begins no further change before a restart has ended. The server
// does not go down any more, so servers leave, and missing servers are created.
var waitForRestartedServer = Rule{
	Name:           WaitForRestartedServer,
	Activity:       Restarting,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "Only a healthy server proves that a change works. Without that proof, a bad change would reach all servers.",
	Next:           "the change ends, and the next server restarts",
	NextAlone:      "the change ends",
	Options: []Option{
		{text: "if the change is the cause, correct the spec or set the spec back; for a minor version, read the way back first (" + model.Manual + "operate/in-place-fails.md)"},
		{text: "repair the server (" + model.Manual + "operate/in-place-fails.md)", deletion: ", or delete its Machine if the other servers have quorum"},
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		m := v.restarting
		if m == nil || m.Change.Step != model.StepSwitch {
			return pass()
		}
		if v.createsMissing() && v.allowed.permits(model.ClassJoin) {
			return pass()
		}
		c, t := m.Change, m.Change.Purpose.Traits()
		problem := ""
		if w, unhealthy := v.unhealthyWait(m); unhealthy {
			problem = ": " + w.Message
		}
		wayOut, remedies := v.wayOut(m)
		if c.Purpose.ComesAfterChanges() {
			wayOut += "; " + t.Withdrawal
		} else if !m.IsDue(model.ForRotation) {
			wayOut = "correct the spec, or " + wayOut
		}
		switch {
		case m.Paused:
			return wait(v.changeWait(m, fmt.Sprintf("Machine %s is paused, and its change can't end", m.Name), unpause))
		case c.State == model.ChangeCanceled && isRefused(m):
			return wait(v.refusedWait(m))
		case c.State == model.ChangeCanceled:
			return wait(v.changeWait(m, fmt.Sprintf("the restart of Machine %s has not begun, and nothing has changed%s", m.Name, hostSays(m)),
				fmt.Sprintf("Drover prepares the change again after %s; if the message names a cause, correct the cause or hold the rollout", CanceledRetry)).
				Because(model.CauseFailing, model.RemedyCorrectBlocker))
		case c.State == model.ChangeReverted:
			return wait(v.changeWait(m, fmt.Sprintf("the host of Machine %s has reverted the change%s", m.Name, hostSays(m)), "wait until the server is back"))
		case c.State == model.ChangeFailed && c.Purpose.ComesAfterChanges():
			return wait(forOperator(v.changeWait(m, fmt.Sprintf("%s of Machine %s has failed, and no other host %s%s", t.Subject, m.Name, t.Verb, hostSays(m)), wayOut),
				model.CauseFailed, remedies...))
		case c.State == model.ChangeFailed && v.IsHealthy(m).IsYes():
			return wait(forOperator(v.changeWait(m, fmt.Sprintf("the host of Machine %s has reported the change as failed, and has not found RKE2 healthy since%s", m.Name, hostSays(m)),
				"Drover asks the host again every minute; repair what the message names, correct the spec, or repeat the restart ("+model.Manual+"operate/in-place-fails.md)"),
				model.CauseFailed, model.RemedyRepairServer, model.RemedyChangeSpec))
		case c.State == model.ChangeFailed:
			return wait(forOperator(v.changeWait(m, fmt.Sprintf("Machine %s is not healthy after the change, and its host has not reverted the change%s", m.Name, hostSays(m)), wayOut),
				model.CauseFailed, remedies...))
		case c.Overdue:
			return wait(forOperator(v.changeWait(m, fmt.Sprintf("Machine %s is not healthy after its restart%s", m.Name, problem), wayOut),
				model.CauseOverdue, remedies...))
		default:
			return wait(v.changeWait(m, fmt.Sprintf("Machine %s has restarted and is not healthy yet%s", m.Name, problem), "wait until the server is healthy"))
		}
	},
}
