package plan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// leavingMember returns the member of the Machine that is drained and waits for
// us, false when there is no such Machine or etcd lists no member of it.
func (v *view) leavingMember() (*model.Machine, model.Member, bool) {
	if v.stage != drained {
		return nil, model.Member{}, false
	}
	member, listed := v.MemberOf(v.leaver.Name)
	return v.leaver, member, listed && v.ControlPlane.HasMembers()
}

// cannotRestart returns a wait unless the other servers can do without m for a while.
func (v *view) cannotRestart(m *model.Machine) (model.Wait, bool) {
	what := fmt.Sprintf("Machine %s can't restart", m.Name)
	if v.membersAreUnknown() {
		return v.unknownMembers(m.Name, what), true
	}
	if other := v.removalOfAnother(nil); other != nil {
		return model.Wait{
			Cause:   model.CauseWork,
			Machine: m.Name, Message: fmt.Sprintf("%s while RKE2 removes the etcd member of Machine %s", what, other.Name),
			Blockers: []model.Blocker{v.removalBlocker(other)}, Recheck: soon,
		}, true
	}
	verdict := quorum.Verdict{OK: true}
	switch {
	case v.isAlone():
	case v.ControlPlane.HasMembers():
		member, _ := v.MemberOf(m.Name)
		verdict = quorum.AfterLoss(v.Etcd.Members.Value, member.ID)
	case v.ControlPlane.Datastore == model.Inaccessible:
		verdict = quorum.Verdict{Why: "Drover has no access to etcd, and another server exists"}
	default:
		verdict = quorum.Verdict{OK: v.anotherIsReady(m) || len(v.staying) == 1, Why: "no other server is healthy"}
	}
	if verdict.OK {
		return model.Wait{}, false
	}
	if v.allowed.worksOn == model.ForRotation && v.onlyOutageHelps(m) {
		message := fmt.Sprintf("%s for rotation %s without a short outage: %s", what, v.Rotation.Name, verdict.Why)
		return forOperator(v.rotationWait(message, "repair the other servers, or "+acceptOutage), model.CauseConfirmation, model.RemedyRepairServer, model.RemedyAcceptOutage), !v.Rotation.OutageAccepted
	}
	for _, member := range v.Etcd.Members.Value {
		if member.Machine != m.Name && member.Voter() && !member.Healthy() {
			verdict.Members = append(verdict.Members, member)
		}
	}
	return v.quorumBlocked(m.Name, what, verdict), true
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
	if member.Leader && member.IsBrieflySilent() && !m.HostGone().IsYes() {
		reason := member.Answers.Reason
		w := unreadMemberWait(m, reason)
		w.Message = fmt.Sprintf("Machine %s can't %s yet: its etcd member leads, and is unreachable (%s)", m.Name, next, reason)
		w.Blockers[0].Unblock = fmt.Sprintf("wait until the member can hand over, or has been unreachable for %s", model.FailureAfter)
		return wait(w)
	}
	// A leader that stays unreachable can't hand over. The others elect a new leader when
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

// mayRemoveMemberOf reports whether neither a pause nor another removal comes first.
func (v *view) mayRemoveMemberOf(m *model.Machine) bool {
	return !m.Paused && v.removalOfAnother(m) == nil
}

// RemovalTimeout is how long RKE2 has to remove a member after the request. RKE2
// usually needs less than a second. RKE2 does not remove the member for up to 45
// seconds if the leaving server runs the removal controller and stops etcd first,
// or if the server that ran the controller has just left.
const RemovalTimeout = time.Second

// UnmatchedGrace is how long Drover must have found no Machine for a member
// before the member is removed. A server that Drover did not name, because an older
// release or another provider made it, is matched by its Node. On a slow network
// the images of the kube-apiserver take minutes between the start of the member and
// that Node.
const UnmatchedGrace = 5 * time.Minute
