package plan

import "github.com/drover-project/drover/internal/model"

// StartRotationWhenSettled is the name of the rule that a pending rotation waits for.
const StartRotationWhenSettled = "start_rotation_when_settled"

// startRotationWhenSettled begins a rotation, also between two servers of a rollout. A rotation that can't
// begin restricts nothing, so its wait is added to the decision of another rule.
var startRotationWhenSettled = Rule{
	Name:           StartRotationWhenSettled,
	Activity:       Rotating,
	Phrase:         "a rotation is requested",
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "A rotation restarts every server, and can't be canceled after its start. In a cluster that already has a problem, a restart can cause an outage.",
	Next:           "all hosts prepare the restart",
	Options: []Option{
		{text: "correct what the message names: the rotation then starts by itself"},
		{text: "to cancel the rotation, delete the RKE2Rotation: nothing has changed"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationPending) || len(v.rotationHeld()) > 0 {
			return pass()
		}
		return v.advance(model.RotationPrepare, 0)
	},
}
