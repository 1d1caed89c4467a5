package plan

import "github.com/drover-project/drover/internal/model"

// ReplaceUnhealthyServer is the name of the rule that handles the requests of a
// MachineHealthCheck, and of the waits for such requests.
const ReplaceUnhealthyServer = "replace_unhealthy_server"

// replaceUnhealthyServer deletes a server that a MachineHealthCheck marked for
// replacement. A server with an unhealthy member is deleted even while other
// servers leave or join, because they may wait for exactly this. A server with a
// healthy member leaves like any other server: its replacement joins first, and
// one server leaves at a time.
var replaceUnhealthyServer = Rule{
	Name:     ReplaceUnhealthyServer,
	Activity: Repairing,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "An unhealthy server reduces the failure tolerance until the server is replaced, and its failed voter blocks every join.",
	Next:     "the Machine is deleted; if the etcd member is healthy, a replacement joins before the server leaves, otherwise after the member is removed",
	Options: []Option{
		{text: "repair the server: the MachineHealthCheck removes the mark when the server is healthy again"},
		{deletion: "delete the Machine: the limits of spec.remediation do not apply, but the Machine still leaves only if etcd keeps quorum"},
		{text: "check spec.remediation of the control plane and the MachineHealthCheck"},
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.unhealthy() {
			if _, held := v.remediationHeld(m); held {
				continue
			}
			retry, _ := v.retry(m)
			if v.isReplacedFirst(m) {
				return do(model.CreateMachine{Purpose: model.Remedy, FailureDomain: v.nextFailureDomain(), Replaces: m.Name, Retry: retry})
			}
			why := "its health check failed"
			if m.Unhealthy.Why != "" {
				why += ": " + m.Unhealthy.Why
			}
			return do(model.DeleteMachine{Machine: m.Name, Why: why, Remediate: true, Retry: retry})
		}
		return pass()
	},
}
