package plan

import "github.com/drover-project/drover/internal/model"

// RefuseImpossibleRotation is the name of the rule below.
const RefuseImpossibleRotation = "refuse_impossible_rotation"

// refuseImpossibleRotation ends a request that no wait can help. The cause can also appear later, until the first call.
var refuseImpossibleRotation = Rule{
	Name:           RefuseImpossibleRotation,
	Activity:       Rotating,
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "A request that can't work must not start unexpectedly when the cluster changes later.",
	Next:           "nothing is rotated",
	Options:        []Option{{text: "correct what the condition Completed of the RKE2Rotation names, and create an RKE2Rotation with another name"}},
	priority:       operating,
	decide: func(v *view) (model.Decision, bool) {
		if v.Rotation == nil || v.Rotation.Refusal == "" {
			return pass()
		}
		return do(model.RefuseRotation{Rotation: v.Rotation.Name, Why: v.Rotation.Refusal})
	},
}
