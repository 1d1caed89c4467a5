package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// WaitForRestart is the name of the rule that waits for the result of a restart.
const WaitForRestart = "wait_for_restart"

// waitForRestart lets no server join or leave until the host has reported. The rule comes
// before all rules that need etcd or the workload API, which the only server takes along.
var waitForRestart = Rule{
	Name:           WaitForRestart,
	Activity:       Restarting,
	AwaitsRestart:  true,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "Until its host reports, a restarting server can go down at any moment. A join or a removal at that time can cost the quorum.",
	Next:           "the change ends when the host has reported and the server is healthy",
	Options:        []Option{{text: "a restart that has begun can't be canceled; check the host if it does not report within spec.rollout.inPlace.healthTimeoutSeconds"}},
	priority:       essential,
	decide: func(v *view) (model.Decision, bool) {
		m := v.switching()
		if m == nil || m.Change.Overdue {
			return pass()
		}
		if isRefused(m) {
			return wait(v.refusedWait(m))
		}
		t := m.Change.Purpose.Traits()
		if m.Change.Late && !t.MayBeRemediated {
			return wait(v.hasNotReturned(m))
		}
		if m.Change.Late {
			return wait(forOperator(v.changeWait(m, fmt.Sprintf("the host of Machine %s has not reported, although its time for a healthy RKE2 has passed%s", m.Name, hostSays(m)),
				"check the host: journalctl -u drover-task -u rke2-server ("+model.Manual+"operate/in-place-fails.md)"), model.CauseOverdue, model.RemedyRepairServer))
		}
		message := fmt.Sprintf("Machine %s applies the change and restarts RKE2", m.Name)
		if m.Change.Purpose.ComesAfterChanges() {
			message = fmt.Sprintf("the host of Machine %s %s", m.Name, t.Verb)
		}
		if v.isAlone() {
			message += "; the server is the only one, so the workload API is unreachable for a while"
		} else {
			message += hostSays(m)
		}
		return wait(v.changeWait(m, message, "wait until the host reports the result"))
	},
}
