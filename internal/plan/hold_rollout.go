package plan

import "github.com/drover-project/drover/internal/model"

// HoldRollout is the name of the rule below.
const HoldRollout = "hold_rollout"

// holdRollout blocks the replacement of healthy outdated servers while an
// operator holds rollouts, or while the spec has an error. The rule comes right
// before the rule that begins a replacement: a replacement that has begun
// continues, and missing, surplus and failed servers are still handled.
var holdRollout = Rule{
	Name:     HoldRollout,
	Activity: RollingOut,
	Runbook:  model.RunbookHold,
	Why: "Two changes in a row would replace each server twice. " +
		"You can also hold a rollout to check first what a change would do.",
	Next:    "outdated servers are replaced or changed in place, one after the other, and the workers follow",
	Options: []Option{endHold, correctSpec, awaitTopology},
	decide: func(v *view) (model.Decision, bool) {
		if !v.hasRolloutWork() || v.workerHasBegun() {
			return pass()
		}
		if held := v.rolloutHeld(); len(held) > 0 {
			return wait(held...)
		}
		return pass()
	},
}
