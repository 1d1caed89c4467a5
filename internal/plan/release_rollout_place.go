package plan

import "github.com/drover-project/drover/internal/model"

// ReleaseRolloutSlot is the name of the rule below.
const ReleaseRolloutSlot = "release_rollout_place"

// releaseRolloutSlot gives up the slot of a rollout that is over, or that rests between two servers. No
// slot is taken in either state, so the slot is not taken again at once.
var releaseRolloutSlot = Rule{
	Name:     ReleaseRolloutSlot,
	Activity: RollingOut,
	Runbook:  model.RunbookRolloutSlots,
	Why: "Only healthy servers prove that a change works. A rollout that is stuck keeps its slot, so that the change reaches no further cluster. " +
		"A healthy rollout that is held, or whose window is closed, must not block other clusters.",
	Next:    "the next control plane in the queue takes the rollout slot",
	Options: []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		if !v.mayReleaseSlot() {
			return pass()
		}
		return do(model.ReleaseSlot{})
	},
}
