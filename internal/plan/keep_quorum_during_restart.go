package plan

import "github.com/drover-project/drover/internal/model"

// KeepQuorumDuringRestart is the name of the rule below.
const KeepQuorumDuringRestart = "keep_quorum_during_restart"

// keepQuorumDuringRestart checks after the drain what was true when the server was chosen.
var keepQuorumDuringRestart = Rule{
	Name:     KeepQuorumDuringRestart,
	Activity: Restarting,
	Patience: stepPatience,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "A server may stop only if the others keep quorum. Only a control plane with one server, or a rotation with acceptOutage, accepts an outage.",
	Next:     "another voter leads and RKE2 restarts",
	Options:  []Option{{text: "repair the servers with unhealthy members", deletion: ", or delete their Machines"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		if m := v.announced(); m != nil {
			if w, unsafe := v.cannotRestart(m); unsafe {
				return wait(w)
			}
		}
		return pass()
	},
}
