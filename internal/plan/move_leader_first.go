package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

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

// moveLeader passes when another voter leads. The argument next is what the server does
// afterwards, for messages.
func (v *view) moveLeader(m *model.Machine, member model.Member, next string) (model.Decision, bool) {
	if !slices.ContainsFunc(v.Etcd.Members.Value, func(m model.Member) bool { return m.Leader }) {
		return wait(model.Wait{
			Cause: model.CauseWork, Remedies: []model.WaitRemedy{model.RemedyRepairServer},
			Machine:  m.Name,
			Message:  fmt.Sprintf("Machine %s can't %s yet: etcd reports no leader", m.Name, next),
			Blockers: memberBlockers(v.Etcd.Members.Value, "wait until the voters have elected a leader"),
			Recheck:  soon,
		})
	}
	// An unreachable leader can't hand over. The others elect a new leader when
	// the member is removed.
	if !member.Leader || !member.Healthy() {
		return pass()
	}
	to, found := v.nextLeader(member)
	if !found {
		return wait(v.quorumBlocked(m.Name, fmt.Sprintf("Machine %s can't %s: no other healthy voter can lead", m.Name, next), quorum.Has(v.Etcd.Members.Value)))
	}
	return do(model.MoveLeader{From: member.ID, To: to.ID, FromName: member.Label(), ToName: to.Label()})
}

// nextLeader picks the voter that leads next: healthy, its Machine not being
// deleted, up-to-date before outdated so that leadership moves once, then the
// least behind. The ID breaks ties.
func (v *view) nextLeader(from model.Member) (model.Member, bool) {
	candidates := slices.DeleteFunc(slices.Clone(v.Etcd.Members.Value), func(m model.Member) bool {
		return m.ID == from.ID || !m.HealthyVoter()
	})
	if len(candidates) == 0 {
		return model.Member{}, false
	}
	return slices.MinFunc(candidates, func(a, b model.Member) int {
		return cmp.Or(
			cmp.Compare(v.leaderRank(a), v.leaderRank(b)),
			cmp.Compare(a.Lag, b.Lag),
			cmp.Compare(a.ID, b.ID),
		)
	}), true
}

func (v *view) leaderRank(m model.Member) int {
	machine, ok := v.MachineByName(m.Machine)
	if !ok {
		return 2
	}
	return v.heirRank(&machine)
}

// heirRank is lowest for the server that can keep a role the longest.
func (v *view) heirRank(m *model.Machine) int {
	switch {
	case m.Deleting:
		return 3
	case v.IsUnhealthy(m):
		return 2
	case !m.UpToDate():
		return 1
	default:
		return 0
	}
}
