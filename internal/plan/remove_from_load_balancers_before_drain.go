package plan

import "github.com/drover-project/drover/internal/model"

// RemoveFromLoadBalancersBeforeDrain is the name of the rule below.
const RemoveFromLoadBalancersBeforeDrain = "remove_from_load_balancers_before_drain"

// removeFromLoadBalancersBeforeDrain labels the Node so that external load
// balancers and VIPs stop sending clients to the server, and waits for them.
var removeFromLoadBalancersBeforeDrain = Rule{
	Name:     RemoveFromLoadBalancersBeforeDrain,
	Activity: Removing,
	Runbook:  model.RunbookUnreachable,
	Why:      "Clients must not be sent to an API server that is about to lose its etcd member.",
	Step:     LoadBalancers,
	Next:     "the pre-drain hook is released and the Machine controller drains the Node",
	Options:  []Option{skipExclusion},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if m == nil || !m.PreDrainHook || m.Phase != model.PhaseWaitingForPreDrain {
			return pass()
		}
		return v.removeFromLoadBalancers(m, "drained")
	},
}
