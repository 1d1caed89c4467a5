package plan

import (
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// RemoveFailedMemberFirst is the name of the rule below.
const RemoveFailedMemberFirst = "remove_failed_member_first"

// removeFailedMemberFirst removes the member of a failed server, even if another rule would wait. An unreachable server
// counts as failed only if its Machine is being deleted, because a server that stays may come back.
var removeFailedMemberFirst = Rule{
	Name:     RemoveFailedMemberFirst,
	Activity: Repairing,
	Runbook:  model.RunbookHostGone,
	Why:      "etcd accepts no new member while a voter is down: the member of a failed server blocks every replacement.",
	Step:     MemberRemoval,
	Next:     "a replacement can join as soon as etcd no longer lists the failed member",
	Options:  []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.machines {
			member, listed := v.MemberOf(m.Name)
			mayComeBack := !m.Deleting && !m.HostGone().IsYes()
			if !listed || mayComeBack || !v.mayRemoveMemberOf(m) {
				continue
			}
			evidence, failed := v.HasFailed(m)
			if failed && quorum.AfterRemoval(v.Etcd.Members.Value, member.ID).OK {
				return do(model.RemoveMember{Member: member.ID, Precondition: model.HostFailed, Why: evidence, Name: member.Label(), Machine: m.Name})
			}
		}
		return pass()
	},
}
