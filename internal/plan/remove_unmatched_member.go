package plan

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// RemoveUnmatchedMember is the name of the rule below.
const RemoveUnmatchedMember = "remove_unmatched_member"

// removeUnmatchedMember removes members without a Machine that give no sign of
// life, because their hosts were deleted without a removal from etcd. If a
// member responds, if it is the leader (otherwise the others would have elected
// a new leader) or if its Node is Ready, a user runs the server manually. RKE2
// itself removes learners that never start.
var removeUnmatchedMember = Rule{
	Name:     RemoveUnmatchedMember,
	Activity: Repairing,
	Runbook:  model.RunbookUnmatchedMembers,
	Why:      "A voter without a server permanently counts against the quorum and blocks every later join.",
	Next:     "servers can join and leave again as soon as etcd no longer lists the unmatched member",
	Options:  []Option{{text: "no action is needed; a member that responds, leads or has a Ready Node is never removed"}},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		if v.removalOfAnother(nil) != nil {
			return pass()
		}
		for i := range v.Etcd.Members.Value {
			member := &v.Etcd.Members.Value[i]
			if isLeftBehind(member) && quorum.AfterRemoval(v.Etcd.Members.Value, member.ID).OK {
				return do(model.RemoveMember{Member: member.ID, Precondition: model.NoMachine, Name: member.Label()})
			}
		}
		return pass()
	},
}

// isLeftBehind reports whether a deleted host left the member in etcd.
func isLeftBehind(m *model.Member) bool {
	mayRun := m.Leader || m.Responds().IsYes() || m.NodeReady != model.ConditionFalse
	staysUnmatched := m.Machine == "" && m.UnmatchedFor >= UnmatchedGrace
	return staysUnmatched && m.Started() && !mayRun
}
