package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// WaitForEndpoint is the name of the rule below.
const WaitForEndpoint = "wait_for_endpoint"

// waitForEndpoint begins no drain and no further change while Drover reads the cluster at the address of a server. A
// replacement, the move of a virtual IP and the release of a drained server go on: each may bring the endpoint back.
var waitForEndpoint = Rule{
	Name:     WaitForEndpoint,
	Activity: Removing,
	Runbook:  model.RunbookEndpointDown,
	Why:      "The Machine controller drains through the control-plane endpoint. Without the endpoint, the timeout of a drain passes, and no pod is evicted.",
	Step:     LoadBalancers,
	Next:     "the Machine controller drains the Node",
	Options: []Option{
		{text: "check that the load balancer has a healthy server whose Machine is not being deleted (" + model.Manual + "operate/unreachable.md)"},
		{text: "if a virtual IP is on a server whose API server does not work, stop the process that keeps the address there"},
	},
	decide: func(v *view) (model.Decision, bool) {
		outage, m := v.Cluster.EndpointOutage, v.leaver
		if outage == nil || outage.Through == "" {
			return pass()
		}
		// The server may itself be the cause, and only the timeout of its drain then ends the outage.
		mayBeCause := v.stage == beforeDrain && m.ServesAPI().IsNo()
		allArePaused := m == nil && len(v.staying) == 0 // the rule for missing servers creates the replacement
		if v.stage == drained || mayBeCause || allArePaused {
			return pass()
		}
		mayServeAPI := func(other *model.Machine) bool { return other.ServesAPI().MayBe() }
		if m != nil && !slices.ContainsFunc(v.staying, mayServeAPI) {
			return v.replace(m, quorum.Verdict{Why: "the control-plane endpoint does not respond, and no working server stays"})
		}
		w := model.Wait{
			Cause: model.CauseEndpoint, Remedies: []model.WaitRemedy{model.RemedyReconnect},
			Message: "nothing is changed", NeedsOperator: v.outageLasts(), Recheck: shortly,
		}
		if m != nil {
			w.Machine = m.Name
			w.Message = "Machine " + m.Name + " is not drained"
		}
		w.Message += fmt.Sprintf(": the control-plane endpoint %s does not respond, and Drover reads the cluster through a server", v.Cluster.Endpoint)
		w.Blockers = []model.Blocker{v.endpointBlocker("wait until the endpoint leads to a healthy server, or repair the load balancer")}
		return wait(w)
	},
}
