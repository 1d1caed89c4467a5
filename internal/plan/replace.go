package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// makeSafe brings about that a Machine may leave: the others are enough and keep
// quorum without its member. The second result is false when that is so already.
func (v *view) makeSafe(m *model.Machine, member model.Member) (model.Decision, bool) {
	verdict := quorum.AfterRemoval(v.Etcd.Members.Value, member.ID)
	if !verdict.OK {
		return v.replace(m, verdict)
	}
	have, want := v.remainingAfter(m, v.votes), v.votersToKeep()
	voteIsLost := !v.mayVote(m, member) || v.removalIsUnderWay(m)
	if d, held := v.holdForInheritedNode(m, v.votes, want); held && !voteIsLost {
		return d, true
	}
	if have >= want || voteIsLost || v.isFull() {
		return v.keepLastHealthy(m)
	}
	if reason, unread := v.UnreadMember(m); unread {
		return wait(unreadMemberWait(m, reason))
	}
	verdict.Why = fmt.Sprintf("%d healthy voters would remain, %d are required", have, want)
	return v.replace(m, verdict)
}

// keepLastHealthy holds a healthy server until a staying server is healthy, too. A
// voter alone does not replace a server: its scheduler may crash.
func (v *view) keepLastHealthy(m *model.Machine) (model.Decision, bool) {
	if !v.mayBeLastHealthy(m) {
		return pass()
	}
	if w, unread := v.unreadWait(m); unread && !v.isLastHealthy(m) {
		return wait(w)
	}
	if reason, unread := v.UnreadHealth(m); unread && !v.isLastAPIServer(m, model.Truth.MayBe) {
		return wait(unreadLeaverWait(m, reason))
	}
	return v.replace(m, quorum.Verdict{Why: "no healthy server would remain"})
}

// isLastHealthy is isLast if all that could not be read of the other servers works.
func (v *view) isLastHealthy(m *model.Machine) bool { return v.isLast(m, model.Truth.MayBe) }

// mayBeLastHealthy is isLast if all that could not be read of the other servers has failed.
func (v *view) mayBeLastHealthy(m *model.Machine) bool { return v.isLast(m, model.Truth.IsYes) }

// isLast reports whether a leaving server is healthy, no staying server is, and too
// few deleted servers are; or whether the server has the last working API server. A
// removal that has begun continues. counts decides whether an unread server counts.
func (v *view) isLast(m *model.Machine, counts func(model.Truth) bool) bool {
	isFullServer := m.Node.Known && v.joined(m)
	if !isFullServer || v.isEnding(m) || v.stageOf(m) == released {
		return false
	}
	if v.IsUnhealthy(m) || v.hasUnhealthyMember(m) {
		return v.isLastAPIServer(m, counts)
	}
	healthy := func(other *model.Machine) bool { return counts(v.IsHealthy(other)) }
	return !slices.ContainsFunc(v.staying, healthy) && v.remainingAfter(m, healthy) < max(1, v.votersToKeep())
}

// isLastAPIServer reports whether the API server of a server may work, and that of no other server does.
func (v *view) isLastAPIServer(m *model.Machine, counts func(model.Truth) bool) bool {
	return m.ServesAPI().MayBe() && !slices.ContainsFunc(v.machines, func(other *model.Machine) bool {
		serves := other.ServesAPI()
		if serves.IsYes() && v.IsHealthy(other).IsUnread() {
			serves = model.Unread // the API server needs the member
		}
		return other != m && v.joined(other) && counts(serves)
	})
}

func runsButStaysUnhealthy(m *model.Machine) bool {
	return m.UnhealthyFor >= model.FailureAfter && m.ServesAPI().IsYes()
}

// anotherLeavesUnhealthy reports whether another deleted server is unhealthy.
func (v *view) anotherLeavesUnhealthy(than *model.Machine) bool {
	return slices.ContainsFunc(v.leaving, func(m *model.Machine) bool { return m != than && v.IsUnhealthy(m) })
}

// mayVote reports whether the quorum may rest on a member. A member is unreachable
// while its kubelet restarts or its host reboots. That is no reason to do without a
// replacement, until the server is proven to have failed. Nor is one unanswered request.
// A server without a Node has never served, and needs no replacement.
func (v *view) mayVote(m *model.Machine, member model.Member) bool {
	_, failed := v.HasFailed(m)
	_, unread := v.UnreadMember(m)
	// A server whose kubelet reports never counts as failed, so only the time of its member's silence ends the wait.
	mayRestart := member.Responds().IsUnread() && !m.KubeletReports().IsYes()
	unreachable := unread || mayRestart
	mayComeBack := member.Voter() && unreachable && !failed
	return m.NodeName != "" && (member.HealthyVoter() || mayComeBack)
}

// isFull reports whether no further replacement may be created while Machines
// are being deleted, and none is joining. Then a removal that keeps quorum makes
// room for the next replacement.
func (v *view) isFull() bool {
	_, joins := v.joining()
	return !joins && !v.hasRoom()
}

// hasRoom reports whether another Machine may exist: there are at most the
// desired replicas, the surge, and one more for a rescue. Paused Machines that
// are being deleted do not count.
func (v *view) hasRoom() bool {
	return len(v.staying)+len(v.leaving) < v.ControlPlane.Replicas+v.ControlPlane.MaxSurge+1
}

// allNeedADrain reports whether all Machines are being deleted and have a Node. A drain
// needs a Machine that stays, so none of them can make room for a replacement.
func (v *view) allNeedADrain() bool {
	return len(v.staying) == 0 && !slices.ContainsFunc(v.leaving, func(m *model.Machine) bool { return m.NodeName == "" })
}

// votersToKeep is how many healthy voters must stay when a server leaves.
func (v *view) votersToKeep() int {
	if v.ControlPlane.MaxSurge == 0 {
		return v.ControlPlane.Replicas - 1
	}
	return v.ControlPlane.Replicas
}

// replace creates the server that is missing for m to leave, although m is being
// deleted, or says what prevents the creation.
func (v *view) replace(m *model.Machine, why quorum.Verdict) (model.Decision, bool) {
	d, decided := v.stepToReplace(m, why)
	if d.Action == nil {
		return d, decided
	}
	// One unanswered request may be all that is missing.
	if w, unread := v.waitForUnread(m, "the state of the etcd member", v.UnreadMember); unread {
		return wait(w)
	}
	return d, decided
}

func (v *view) stepToReplace(m *model.Machine, why quorum.Verdict) (model.Decision, bool) {
	held := fmt.Sprintf("Machine %s can't leave (%s)", m.Name, why.Why)
	if joiner, ok := v.joining(); ok {
		if v.needNotJoin(joiner) {
			return v.deleteJoiner(joiner)
		}
		if d, ok := v.makeRoom(m, held); ok && !joiner.InfrastructureReady {
			return d, true
		}
		w := v.joinerWait(joiner, m.Name)
		w.Message = held + ": " + w.Message
		return wait(w)
	}
	mayGrow := v.hasRoom() || v.allNeedADrain()
	if len(v.staying) >= v.ControlPlane.Replicas || !mayGrow {
		return v.awaitStaying(m, held, why)
	}
	w, blocked := v.cannotCreate()
	if len(v.staying) == 0 && runsButStaysUnhealthy(m) && v.isSpare(m) {
		// The member of m may prevent the join, and the drain needs only the Machine.
		w, blocked = v.cannotReplace()
	}
	if blocked {
		w.Machine = m.Name
		w.Message = held + ", and no replacement can be created: " + w.Message
		return wait(w)
	}
	return do(model.CreateMachine{Purpose: model.Rescue, FailureDomain: v.nextFailureDomain()})
}

// makeRoom deletes a staying server that needs no repair, so that the replacement of m
// fits within the replicas and the surge, or gets its host.
func (v *view) makeRoom(m *model.Machine, held string) (model.Decision, bool) {
	next := v.nextToDelete()
	if next == nil || !v.isRepairedByChange(next) {
		return pass()
	}
	if waits := v.replacementHeld(); len(waits) > 0 {
		waits[0].Machine = m.Name
		waits[0].Message = held + ": " + waits[0].Message
		return wait(waits[0])
	}
	return v.deleteSurplus(next)
}

// awaitStaying is for a Machine that can't leave although no further server may be
// created: a staying server has to become healthy, or to make room.
func (v *view) awaitStaying(m *model.Machine, held string, why quorum.Verdict) (model.Decision, bool) {
	if d, ok := v.makeRoom(m, held); ok {
		return d, true
	}
	why = v.unhealthyStaying(why)
	if len(why.Members) > 0 {
		return wait(v.quorumBlocked(m.Name, fmt.Sprintf("Machine %s can't leave", m.Name), why))
	}
	for _, other := range v.staying {
		if w, unhealthy := v.unhealthyWait(other); unhealthy {
			w.Machine = m.Name
			w.Message = held + ": " + w.Message
			return wait(w)
		}
	}
	if idle := v.idleStaying(); len(idle) > 0 {
		return wait(model.Wait{
			Cause: model.CauseUnhealthy, Remedies: []model.WaitRemedy{model.RemedyRepairServer, model.RemedyDeleteMachine},
			Machine: m.Name, Message: held, Blockers: idle, Recheck: later,
		})
	}
	return wait(model.Wait{
		Cause:    model.CauseWork,
		Machine:  m.Name,
		Message:  fmt.Sprintf("%s, and there are already %d Machines", held, len(v.machines)),
		Blockers: []model.Blocker{machineBlocker(v.leaving[len(v.leaving)-1], "wait until a deleted Machine is gone")},
		Recheck:  later,
	})
}

// unhealthyStaying names the staying members that are not healthy, if the
// verdict itself names none.
func (v *view) unhealthyStaying(why quorum.Verdict) quorum.Verdict {
	if len(why.Members) > 0 {
		return why
	}
	for _, m := range v.staying {
		if member, ok := v.MemberOf(m.Name); ok && !member.HealthyVoter() {
			why.Members = append(why.Members, member)
		}
	}
	return why
}

// keepServing holds a healthy server, of a control plane without members to
// count, until the others can do without the server. As long as the Machine
// carries our pre-drain hook, nothing of the server has ended, also where the
// Machine controller has passed that hook because no server was to stay. Once
// the Node is drained, the server is held only as the last one that answers.
func (v *view) keepServing(m *model.Machine) (model.Decision, bool) {
	if !v.mayServe(m) || v.stage == released {
		return pass()
	}
	isReady := func(other *model.Machine) bool { return other.NodeReady().IsYes() }
	have, want := v.remainingAfter(m, isReady), 1
	if m.PreDrainHook {
		want = v.votersToKeep()
	}
	if d, held := v.holdForInheritedNode(m, isReady, want); held {
		return d, true
	}
	if have >= want || v.isFull() {
		return v.keepLastHealthy(m)
	}
	// In an outage that lasts, a new server may bring the API back.
	mayBeEnough := v.remainingAfter(m, v.mayServe) >= want && !v.outageLasts()
	if w, unread := v.unreadWait(m); unread && mayBeEnough {
		return wait(w)
	}
	return v.replace(m, quorum.Verdict{Why: fmt.Sprintf("%d healthy servers would remain, %d are required", have, want)})
}

// mayServe reports whether a server is healthy, or its state is unknown because
// no API server responds.
func (v *view) mayServe(m *model.Machine) bool {
	unknown := m.NodeName != "" && m.NodeReady().IsUnread() && !m.HostGone().IsYes()
	return m.NodeReady().IsYes() || unknown
}

// idleStaying are the Machines that stay and whose Nodes are not Ready.
func (v *view) idleStaying() []model.Blocker {
	var out []model.Blocker
	for _, m := range v.staying {
		if !m.NodeReady().IsYes() {
			out = append(out, machineBlocker(m, "wait until the Node is Ready again; if the server has failed, delete the Machine"))
		}
	}
	return out
}
