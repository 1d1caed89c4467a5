package plan

import "github.com/drover-project/drover/internal/model"

// ReplacementBeforeDrain is the name of the rule below.
const ReplacementBeforeDrain = "replacement_before_drain"

// replacementBeforeDrain holds a Machine before its drain until the others can do
// without the server: with maxSurge 1 the full number of healthy voters stays,
// with maxSurge 0 one fewer. That holds for every deletion, also by a user, and
// for healthy servers where there are no members to count.
var replacementBeforeDrain = Rule{
	Name:     ReplacementBeforeDrain,
	Activity: Removing,
	Runbook:  model.RunbookNoJoin,
	Why:      "If a server is drained before its replacement votes, the next failure stops the cluster.",
	Step:     ReplacementVotes,
	Next:     "load balancers stop sending clients to the server, then its Node is drained",
	Options: []Option{
		{text: "check the joining Machine: the bootstrap log (/run/cluster-api/bootstrap.log, journalctl -u rke2-server) and port 9345 of the registration address"},
		useNoSurge,
		{text: "repair an unhealthy member", deletion: ", or delete its Machine: an unhealthy server may leave first"},
	},
	decide: func(v *view) (model.Decision, bool) {
		m := v.leaver
		if m != nil && !v.ControlPlane.HasMembers() {
			d, decided := v.keepServing(m)
			if d.Action == nil && decided && v.Cluster.EndpointOutage != nil {
				return wait(v.withoutRoute(d.Waits[0]))
			}
			return d, decided
		}
		if v.stage != beforeDrain || v.neverBecameAServer(m) {
			return pass()
		}
		if !v.Etcd.Members.Known {
			return wait(v.unknownMembers(m.Name, "Machine "+m.Name+" is not drained"))
		}
		// An unhealthy member needs no replacement, but the others must have their
		// quorum: while they elect a leader, none of them seems to be healthy.
		member, listed := v.MemberOf(m.Name)
		if !listed {
			return pass()
		}
		return v.makeSafe(m, member)
	},
}
