package plan

import "github.com/drover-project/drover/internal/model"

// DeleteSurplusServer is the name of the rule below.
const DeleteSurplusServer = "delete_surplus_server"

// deleteSurplusServer deletes what is more than desired, the outdated servers
// first. That is also the second half of each replacement.
var deleteSurplusServer = Rule{
	Name:     DeleteSurplusServer,
	Activity: Removing,
	Runbook:  model.RunbookActionFails,
	Why:      "After a replacement has joined, and after replicas is lowered, the control plane has more servers than desired.",
	Next:     "load balancers stop sending clients to the server, then its Node is drained and the server leaves",
	Options:  []Option{{text: "to choose another server: kubectl annotate machine NAME cluster.x-k8s.io/delete-machine=yes"}},
	decide: func(v *view) (model.Decision, bool) {
		m := v.nextToDelete()
		if m == nil || len(v.staying) <= v.ControlPlane.Replicas {
			return pass()
		}
		if v.chartsHold(m) {
			return wait(v.chartWait())
		}
		return v.deleteSurplus(m)
	},
}
