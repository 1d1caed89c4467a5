package plan

import "github.com/drover-project/drover/internal/model"

// MoveLeaderFirst is the name of the rule below.
const MoveLeaderFirst = "move_leader_first"

// moveLeaderFirst moves the leadership to another voter before the leader's
// member is removed.
var moveLeaderFirst = Rule{
	Name:     MoveLeaderFirst,
	Activity: Removing,
	Patience: stepPatience,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "Removing the leader stops every write for about five seconds; a transfer takes a fraction of a second.",
	Step:     Leadership,
	Next:     "the member is removed",
	Options:  []Option{{text: "if no leader is elected within a minute, check the etcd logs of the other servers: kubectl -n kube-system logs etcd-NODE"}},
	decide: func(v *view) (model.Decision, bool) {
		m, member, ok := v.leavingMember()
		if !ok || !member.Voter() {
			return pass()
		}
		return v.moveLeader(m, member, "leave")
	},
}
