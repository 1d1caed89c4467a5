package plan

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// KeepQuorum is the name of the rule below.
const KeepQuorum = "keep_quorum"

// keepQuorum checks after the drain what was true before the drain. A drain takes
// minutes, and another server may have failed meanwhile. The last voter stays as
// long as the control plane does.
var keepQuorum = Rule{
	Name:     KeepQuorum,
	Activity: Removing,
	Runbook:  model.RunbookSeveralDeleted,
	Why:      "A member may leave only if the others keep quorum. If the last voter left, all data of the cluster would be lost.",
	Step:     Quorum,
	Next:     "another voter leads and the member is removed",
	Options: []Option{
		{text: "repair the servers with unhealthy members", deletion: ", or delete their Machines if they are not deleted yet"},
		{text: "without a quorum no member can be removed: bring the servers back, or see " + model.RunbookQuorumLost},
	},
	decide: func(v *view) (model.Decision, bool) {
		m, member, ok := v.leavingMember()
		costsNoVote := member.Learner && quorum.Has(v.Etcd.Members.Value).OK
		if !ok || costsNoVote {
			return pass()
		}
		return v.makeSafe(m, member)
	},
}
