package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// RemoveFromLoadBalancersBeforeRestart is the name of the rule below.
const RemoveFromLoadBalancersBeforeRestart = "remove_from_load_balancers_before_restart"

// removeFromLoadBalancersBeforeRestart is removeFromLoadBalancersBeforeDrain for a server
// that stays. The clients of the only server have no other server to go to.
var removeFromLoadBalancersBeforeRestart = Rule{
	Name:     RemoveFromLoadBalancersBeforeRestart,
	Activity: Restarting,
	Runbook:  model.RunbookInPlaceFails,
	Why:      "Clients must not be sent to an API server that is about to stop.",
	Next:     "the Node is drained if the minor version changes, then RKE2 restarts",
	Options:  removeFromLoadBalancersBeforeDrain.Options,
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		m := v.announced()
		anotherStays := slices.ContainsFunc(v.staying, func(other *model.Machine) bool { return other != m })
		if m == nil || !anotherStays {
			return pass()
		}
		return v.removeFromLoadBalancers(m, "restarted")
	},
}
