package plan

import "github.com/drover-project/drover/internal/model"

// MoveLeaderBeforeRestart is the name of the rule below.
const MoveLeaderBeforeRestart = "move_leader_before_restart"

// moveLeaderBeforeRestart is moveLeaderFirst for a server that stays.
var moveLeaderBeforeRestart = Rule{
	Name:     MoveLeaderBeforeRestart,
	Activity: Restarting,
	Patience: stepPatience,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "If the leader stops, every write waits for an election; a transfer takes a fraction of a second.",
	Next:     "RKE2 restarts",
	Options:  moveLeaderFirst.Options,
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		m := v.announced()
		if m == nil || v.isAlone() {
			return pass()
		}
		member, listed := v.MemberOf(m.Name)
		if !listed {
			return pass()
		}
		return v.moveLeader(m, member, "restart")
	},
}
