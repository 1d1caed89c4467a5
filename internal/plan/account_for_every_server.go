package plan

import "github.com/drover-project/drover/internal/model"

// AccountForEveryServer is the name of the rule that waits for servers without a Machine.
const AccountForEveryServer = "account_for_every_server"

// accountForEveryServer comes before all rules that create or remove a server, except those of a restore, which ask
// cannotCreateRestored. A restart that has begun ends first.
var accountForEveryServer = Rule{
	Name:           AccountForEveryServer,
	Activity:       Repairing,
	Patience:       UnmatchedGrace + model.FailureAfter,
	SubjectRunbook: model.RunbookUnknownServer,
	Why:            "A server without a Machine may have the only current data, and may be the very server that seems to be missing.",
	Next:           "missing, failed and outdated servers are handled again",
	Options: []Option{
		{text: "if the management cluster was restored, restore the Machines and infrastructure machines from a newer backup"},
		{text: "to let Drover go on beside the server, add its name to the annotation rke2.controlplane.cluster.x-k8s.io/unmanaged-servers of the control plane"},
	},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		servers := v.unaccounted(v.runningServers())
		if len(servers) == 0 {
			return pass()
		}
		return wait(unknownServersWait(servers, "no server is created or removed"))
	},
}
