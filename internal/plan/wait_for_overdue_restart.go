package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// WaitForOverdueRestart is the name of the rule below.
const WaitForOverdueRestart = "wait_for_overdue_restart"

// waitForOverdueRestart ends the protection of a server whose restart takes too long. A
// task reports through the API server of its own host, so a bad change can prevent every
// result. The rules for failed and marked servers come before this rule.
var waitForOverdueRestart = Rule{
	Name:           WaitForOverdueRestart,
	Activity:       Restarting,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "A host whose API server does not start can't report. The server needs a repair or a replacement, and no other server may restart.",
	Next:           "the change ends when the host reports, or when the Machine is deleted",
	Options: []Option{
		{text: "check RKE2 on the host: journalctl -u rke2-server (" + model.Manual + "operate/in-place-fails.md)"},
		{deletion: "if the other servers have quorum, delete the Machine"},
		{text: "if the change is the cause, set the spec back first: with the mode Prefer, Drover then replaces the server"},
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		if m := v.restarting; m != nil && skipsRemediationTooLong(m.Change) && !m.Paused {
			return do(model.AllowRemediation{Machine: m.Name})
		}
		m := v.switching()
		if m == nil || !m.Change.Overdue {
			return pass()
		}
		if isRefused(m) && v.IsHealthy(m).MayBe() {
			return wait(v.refusedWait(m))
		}
		if !m.Change.Purpose.Traits().MayBeRemediated {
			return wait(v.hasNotReturned(m))
		}
		advice, remedies := v.wayOut(m)
		w := forOperator(v.changeWait(m, fmt.Sprintf("the host of Machine %s has not reported the result of its restart in time%s", m.Name, hostSays(m)), advice),
			model.CauseOverdue, remedies...)
		mayBeDeleted := !m.Change.Desired && !m.Paused && !m.Deleting
		if !mayBeDeleted || v.IsHealthy(m).MayBe() || !v.isSpare(m) {
			return wait(w)
		}
		if held := v.replacementHeld(); len(held) > 0 {
			return wait(w, held[0])
		}
		return do(model.DeleteMachine{Machine: m.Name, Why: "the server has not come back from a change that is no longer desired"})
	},
}

func skipsRemediationTooLong(c *model.Change) bool {
	return c.Overdue && c.SkipsRemediation && c.Purpose.Traits().MayBeRemediated
}
