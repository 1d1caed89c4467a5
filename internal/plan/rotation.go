package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// inStep reports whether a rotation is in a step.
func (v *view) inStep(step model.RotationStep) bool {
	return v.Rotation != nil && v.Rotation.Step == step
}

// isLost reports whether a rotation does not wait for a server to come back.
func (v *view) isLost(m *model.Machine) bool {
	_, failed := v.HasFailed(m)
	removed := m.Deleting && v.ControlPlane.HasMembers() && v.hasNoMember(m)
	outOfEtcd := removed || v.HasLeft(m)
	staysUnreachable := m.UnreachableFor >= model.FailureAfter && !m.MayBeDownForRestart()
	return failed || outOfEtcd || staysUnreachable
}

// isCritical reports whether no server may join. Until a server has restarted after ReplaceToken, a new
// server is refused, or becomes a voter and stops. After ReplaceKey, servers can't read Secrets.
func (v *view) isCritical() bool {
	if !v.restartsAreUrgent() {
		return v.inStep(model.RotationCall)
	}
	hasRestarted := func(m *model.Machine) bool { return !m.IsDue(model.ForRotation) }
	return slices.ContainsFunc(v.machines, v.isDue) || !slices.ContainsFunc(v.machines, hasRestarted)
}

func (v *view) restartsAreUrgent() bool {
	return v.inStep(model.RotationRestart) && (v.Rotation.Call() == model.ReplaceToken || v.Rotation.Call() == model.ReplaceKey)
}

// isUrgent reports whether no replacement could join before the restart of a server.
func (v *view) isUrgent(m *model.Machine) bool {
	return m.IsDue(model.ForRotation) && (v.inStep(model.RotationCall) || v.restartsAreUrgent())
}

// restartsWhileDeleted reports whether a deleted server restarts before the server leaves.
func (v *view) restartsWhileDeleted(m *model.Machine) bool {
	return v.isUrgent(m) && v.stageOf(m) == beforeDrain
}

// isDue reports whether a rotation restarts a server. A host runs no tasks while its kubelet does not report, and
// such a server must not hold the others.
func (v *view) isDue(m *model.Machine) bool {
	if !m.IsDue(model.ForRotation) {
		return false
	}
	stays := !m.Deleting || v.restartsWhileDeleted(m)
	mayRunTasks := !m.Node.Known || m.KubeletReports().IsYes() || m.MayBeDownForRestart()
	return stays && mayRunTasks && !v.isLost(m)
}

// due returns the servers that a rotation restarts in this round and that are not paused. In urgent restarts, prepared
// servers do not wait for the others.
func (v *view) due() []*model.Machine {
	due := slices.DeleteFunc(slices.Clone(v.machines), func(m *model.Machine) bool { return m.Paused || !v.isDue(m) })
	if v.restartsAreUrgent() && slices.ContainsFunc(due, isPrepared) {
		return slices.DeleteFunc(due, func(m *model.Machine) bool { return !isPrepared(m) })
	}
	return due
}

func isPrepared(m *model.Machine) bool {
	return m.Restarting() || changeIs(m, model.StepPrepare, model.ChangeSucceeded)
}

// finishesJoinOrRemoval reports whether a join or a drain has begun, or a deleted server is lost and needs no
// replacement to leave.
func (v *view) finishesJoinOrRemoval() bool {
	if _, joins := v.joining(); joins {
		return true
	}
	return v.leaver != nil && (v.stage != beforeDrain || v.isLost(v.leaver))
}

// restartByHand is the way out for a host that runs no task.
var restartByHand = "run systemctl restart rke2-server on the host (" + model.Manual + "operate/rotation-stuck.md)"

// unsettled returns a wait unless exactly the desired servers exist, and all of them can restart.
func (v *view) unsettled() (model.Wait, bool) {
	waitFor := func(m *model.Machine, state, unblock string) (model.Wait, bool) {
		return model.Wait{Cause: model.CauseWork, Message: fmt.Sprintf("Machine %s %s", m.Name, state), Blockers: []model.Blocker{machineBlocker(m, unblock)}, Recheck: later}, true
	}
	for _, m := range v.machines {
		switch {
		case m.Paused:
			w, _ := waitFor(m, "is paused", unpause)
			return forOperator(w, model.CauseHold, model.RemedyResume), true
		case m.Deleting, m.Unhealthy != nil:
			return waitFor(m, "is being deleted, or is marked as unhealthy", "wait until the server is replaced or healthy")
		case m.Restarting():
			return waitFor(m, "restarts for a change", "wait until the change has ended")
		case !v.joined(m) && !v.HasLeft(m):
			return waitFor(m, "is not known to be a full server", "wait until the server has joined, and responds")
		}
		if w, unhealthy := v.unhealthyWait(m); unhealthy {
			return w, true
		}
	}
	if m := v.reverted(); m != nil {
		return v.revertedWait(m), true
	}
	if len(v.machines) != v.ControlPlane.Replicas {
		return model.Wait{
			Cause:    model.CauseWork,
			Message:  fmt.Sprintf("the control plane has %d of %d servers", len(v.machines), v.ControlPlane.Replicas),
			Blockers: []model.Blocker{v.controlPlaneBlocker("wait until the desired servers exist")},
		}, true
	}
	return v.foreignServers()
}

// foreignServers returns a wait if a server may run that Drover can't restart.
func (v *view) foreignServers() (model.Wait, bool) {
	const unblock = "remove the server, or make it a Machine of the control plane"
	var blockers []model.Blocker
	for _, name := range v.ControlPlane.ForeignMachines {
		blockers = append(blockers, model.Blocker{Kind: "Machine", Name: name, Unblock: unblock})
	}
	matched := func(m model.Member) bool { return m.Machine != "" }
	blockers = append(blockers, memberBlockers(slices.DeleteFunc(slices.Clone(v.Etcd.Members.Value), matched), unblock)...)
	if len(blockers) == 0 {
		return model.Wait{}, false
	}
	message := fmt.Sprintf("%s %s does not belong to the control plane, so Drover can't restart that server", blockers[0].Kind, blockers[0].Name)
	return forOperator(model.Wait{Message: message, Blockers: blockers}, model.CausePrerequisite, model.RemedyCorrectBlocker), true
}

// rotationWait is a wait whose blocker is the RKE2Rotation.
func (v *view) rotationWait(message, unblock string) model.Wait {
	return model.Wait{
		Cause:   model.CauseWork,
		Message: message, Recheck: shortly,
		Blockers: []model.Blocker{{Kind: string(model.RotationOperation), Name: v.Rotation.Name, Unblock: unblock}},
	}
}

const acceptOutage = "set spec.acceptOutage of the RKE2Rotation to true"

// onlyOutageHelps reports whether a restart that the other servers can't cover is the only way on. As long as
// an unhealthy server may come back, Drover waits.
func (v *view) onlyOutageHelps(restarts *model.Machine) bool {
	for _, member := range v.Etcd.Members.Value {
		if member.Machine == "" && member.Voter() && !member.Healthy() {
			return false
		}
	}
	return !slices.ContainsFunc(v.machines, func(m *model.Machine) bool {
		if m == restarts || v.IsHealthy(m).IsYes() {
			return false
		}
		mayRegainVote := !v.isLost(m) && !v.votes(m)
		return mayRegainVote || v.allowed.permits(model.ClassJoin)
	})
}

// advance is the decision to begin another step of the rotation.
func (v *view) advance(step model.RotationStep, round int) (model.Decision, bool) {
	return do(model.AdvanceRotation{Rotation: v.Rotation.Name, Step: step, Round: round})
}

// wayOutOfRotation says what ends the wait for a server that does not restart or come back. In a critical step, only a
// server that is unreachable can leave without a replacement.
func (v *view) wayOutOfRotation(m *model.Machine) (string, []model.WaitRemedy) {
	if v.isSpare(m) && (v.allowed.permits(model.ClassJoin) || v.Unreachable(m).IsYes()) {
		return restartByHand + ", or delete the Machine: Drover replaces the server", []model.WaitRemedy{model.RemedyRestartServer, model.RemedyDeleteMachine}
	}
	return restartByHand + "; do not delete the Machine, because no replacement could join; " + lastResort,
		[]model.WaitRemedy{model.RemedyRestartServer, model.RemedyRestore}
}

// rotationHeld returns why a pending rotation does not begin.
func (v *view) rotationHeld() []model.Wait {
	if !v.inStep(model.RotationPending) || v.IsDeleted() || v.Backup != nil {
		return nil
	}
	if r := v.Rotation; r.Started { // the record is lost
		w := forOperator(v.rotationWait(r.Possible.Reason, "create the record again, or end the rotation ("+model.Manual+"operate/rotation-stuck.md)"),
			model.CauseFailed, model.RemedyCorrectBlocker)
		w.Rule = StartRotationWhenSettled
		w.Recheck = later
		return []model.Wait{w}
	}
	w, held := v.unsettled()
	if !held {
		w, held = v.cannotBeginRound()
	}
	if !held && v.Rotation.FollowsWindows && v.ControlPlane.ClosedWindow != nil {
		w = v.rotationWindowWait()
		held = true
	}
	if !held {
		return nil
	}
	return []model.Wait{v.notStarted(w)}
}

// cannotBeginRound returns what else a round needs in a settled control plane.
func (v *view) cannotBeginRound() (model.Wait, bool) {
	switch possible := v.Rotation.Possible; {
	case v.Rotation.Active() && v.Rotation.Started:
		return v.lacksConfirmation()
	case !possible.Known:
		w := v.rotationWait(possible.Reason, "wait until the cluster responds")
		w.Recheck = later
		return w.Because(model.CauseUnreachable, model.RemedyReconnect), true
	case !possible.Value:
		return forOperator(v.rotationWait(possible.Reason, "correct the cause, or delete the RKE2Rotation"),
			model.CausePrerequisite, model.RemedyCorrectBlocker), true
	default:
		return v.lacksConfirmation()
	}
}

// notStarted returns a wait as the reason for which a rotation has not started.
func (v *view) notStarted(w model.Wait) model.Wait {
	w.Rule = StartRotationWhenSettled
	w.Machine = ""
	w.Message = fmt.Sprintf("rotation %s has not started: %s", v.Rotation.Name, w.Message)
	return w
}

// lacksConfirmation returns a wait if a settled control plane would have an outage that the user has not accepted.
func (v *view) lacksConfirmation() (model.Wait, bool) {
	var outage string
	switch {
	case v.Rotation.OutageAccepted, len(v.machines) == 1:
	case slices.Contains(v.Rotation.Calls, model.ReplaceKey):
		outage = "with the provider secretbox, all servers but one can't read Secrets until they have restarted, which takes about a minute for each server; " +
			"all writes of Secrets are refused meanwhile, so that none is lost"
	case v.ControlPlane.Datastore == model.Inaccessible:
		outage = "Drover has no access to etcd, and can't check the quorum before a restart"
	case len(v.machines) == 2 && v.ControlPlane.HasMembers():
		outage = "the restart of one of two etcd members can interrupt the quorum"
	}
	unblock := acceptOutage
	if !v.Rotation.Started {
		unblock += ", or delete the RKE2Rotation"
	}
	return forOperator(v.rotationWait(outage, unblock), model.CauseConfirmation, model.RemedyAcceptOutage), outage != ""
}
