package plan

import "github.com/drover-project/drover/internal/model"

// NeverRepeatRevertedChange is the name of the rule that stops a rollout after a host has
// reverted the change.
const NeverRepeatRevertedChange = "never_repeat_reverted_change"

// neverRepeatRevertedChange stops the rollout until the spec changes. Missing and failed
// servers are still handled.
var neverRepeatRevertedChange = Rule{
	Name:           NeverRepeatRevertedChange,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookInPlaceFails,
	Why:            "A change with which RKE2 did not become healthy on one host would also stop the next server, or a replacement.",
	Next:           "the rollout goes on with the changed spec",
	Options: []Option{
		{text: "correct the spec, or set the spec back"},
		{text: "if RKE2 only needed more time, raise spec.rollout.inPlace.healthTimeoutSeconds: Drover then tries again"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if m := v.reverted(); m != nil {
			return wait(v.revertedWait(m))
		}
		return pass()
	},
}
