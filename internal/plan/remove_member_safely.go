package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// RemoveMemberSafely is the name of the rule below.
const RemoveMemberSafely = "remove_member_safely"

// removeMemberSafely asks RKE2 to remove the member if the others keep quorum
// without it. RKE2 then also stops the API server, within 30 seconds. An API
// server without etcd accepts requests and does not answer them, and clients stay
// connected until the host is deleted. RKE2 stops and removes the member in any
// order: with two voters that race loses the quorum for good. There the member is
// removed through another voter first, and stops because it was removed.
var removeMemberSafely = Rule{
	Name:     RemoveMemberSafely,
	Activity: Removing,
	Patience: stepPatience,
	Runbook:  model.RunbookUnhealthyServers,
	Why:      "RKE2 stops a member during the removal. If the stop alone would cost the quorum, etcd must remove the member first.",
	Step:     MemberRemoval,
	Next:     "etcd's member list confirms the removal and the Machine is released; if RKE2 does not respond, the member is removed through another voter",
	Options:  []Option{noAction},
	decide: func(v *view) (model.Decision, bool) {
		m, member, ok := v.leavingMember()
		if !ok {
			return pass()
		}
		if other := v.removalOfAnother(m); other != nil {
			return wait(model.Wait{
				Cause:    model.CauseWork,
				Machine:  m.Name,
				Message:  fmt.Sprintf("Machine %s waits until RKE2 has removed the etcd member of Machine %s: one member is removed at a time", m.Name, other.Name),
				Blockers: []model.Blocker{v.removalBlocker(other)},
				Recheck:  soon,
			})
		}
		node := m.Node.Value
		if v.mayStop(m, member) && !node.RemovalRequested {
			return do(model.RequestMemberRemoval{Machine: m.Name, Member: member.ID})
		}
		if v.mayStop(m, member) && node.RemovalRequestedFor < RemovalTimeout {
			return wait(model.Wait{
				Cause:    model.CauseWork,
				Machine:  m.Name,
				Message:  fmt.Sprintf("Machine %s waits for RKE2 to remove etcd member %s; after %s the member is removed through another voter", m.Name, member.Label(), RemovalTimeout),
				Blockers: []model.Blocker{v.removalBlocker(m)},
				Recheck:  min(soon, RemovalTimeout-node.RemovalRequestedFor),
			})
		}
		return do(model.RemoveMember{Member: member.ID, Precondition: model.Drained, Name: member.Label(), Machine: m.Name})
	},
}

// mayStop reports whether RKE2 may stop the server before its member is removed:
// the others keep quorum, and a kubelet reports that can stop the static pods. The
// Node need not be Ready, which it is not without a network plugin.
func (v *view) mayStop(m *model.Machine, member model.Member) bool {
	return member.Voter() && m.KubeletReports().IsYes() && quorum.AfterLoss(v.Etcd.Members.Value, member.ID).OK
}
