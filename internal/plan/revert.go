package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// isUndesired reports whether the spec asks for the deletion of a staying Machine, or
// of any one Machine. No rule waits for the repair of such a server, so that setting
// the spec back ends a bad rollout.
func (v *view) isUndesired(m *model.Machine) bool {
	most := v.ControlPlane.Replicas
	if !m.DeletionPriority && slices.ContainsFunc(v.staying, v.mayNeedSurge) {
		most += v.ControlPlane.MaxSurge
	}
	isSurplus := len(v.staying) > most && (m.DeletionPriority || !v.replacesMarked(m))
	needsChange := !m.UpToDate() && !v.mustKeepVersion(m)
	return !m.Paused && (needsChange || isSurplus)
}

// mayNeedSurge reports whether one more server than desired may be the replacement of m.
func (v *view) mayNeedSurge(m *model.Machine) bool {
	mayBeReplaced := !m.UpToDate() && v.ControlPlane.InPlace != model.InPlaceRequire
	return mayBeReplaced && (!v.allowsInPlace(m) || !v.IsHealthy(m).IsYes())
}

// needNotJoin reports whether a joining server is deleted instead of awaited. Its
// member, if there is one, leaves like every other. Without access to etcd that is
// not possible, so a server that is only surplus joins first.
func (v *view) needNotJoin(m *model.Machine) bool {
	if !m.NodeAbsent || !v.isUndesired(m) || v.isOnlyVoter(m) {
		return false
	}
	if m.UpToDate() && v.ControlPlane.Datastore == model.Inaccessible {
		return false
	}
	if _, lower := v.downgrade(); lower {
		return false
	}
	// The next server would have the same version.
	if !m.Superseded && len(v.staying) <= v.ControlPlane.Replicas && v.newServersKeepVersion() {
		return false
	}
	if _, forbidden := v.replacesNone(); forbidden && len(v.staying) <= v.ControlPlane.Replicas {
		return false
	}
	// A Node that only lacks its provider ID may run pods, so its replacement is a rollout.
	member, _ := v.MemberOf(m.Name)
	return member.Node == "" || len(v.replacementHeld()) == 0
}

// replacementHeld returns what prevents the deletion of an outdated server. Nothing
// prevents the deletion of a surplus server.
func (v *view) replacementHeld() []model.Wait {
	if len(v.staying) > v.ControlPlane.Replicas {
		return nil
	}
	waits := v.rolloutHeld()
	if w, forbidden := v.replacesNone(); forbidden {
		waits = append(waits, w)
	}
	if w, blocked := v.cannotReplace(); blocked {
		waits = append(waits, w)
	}
	return waits
}

// isOnlyVoter reports whether a server has the only copy of the data.
func (v *view) isOnlyVoter(m *model.Machine) bool {
	if v.ControlPlane.Datastore == model.Inaccessible {
		return len(v.machines) == 1
	}
	voters := quorum.Voters(v.Etcd.Members.Value)
	return len(voters) == 1 && voters[0].Machine == m.Name
}

func (v *view) deleteJoiner(m *model.Machine) (model.Decision, bool) {
	if m.UpToDate() {
		return v.deleteSurplus(m)
	}
	return do(model.DeleteMachine{Machine: m.Name, Why: "the server has not joined and differs from the spec: " + strings.Join(m.Outdated, ", ")})
}

// isRepairedByChange reports whether an unhealthy server is the next to leave or to restart instead of
// blocking a change. The server must report its problem: for silence, see
// Observation.HasFailed. The problem must last, unless the server is the next anyway and
// its member shows that the host runs.
func (v *view) isRepairedByChange(m *model.Machine) bool {
	if m.MayBeDownForRestart() {
		return false
	}
	if (m.Superseded || m.DeletionPriority) && runsButStaysUnhealthy(m) {
		// A bad change can also cut the path to the member of a running server.
		if member, listed := v.MemberOf(m.Name); listed && !member.Answers.Known {
			return v.isUndesired(m) && v.isSpare(m)
		}
	}
	if !v.IsUnhealthy(m) || !v.isUndesired(m) || v.Unreachable(m).MayBe() {
		return false
	}
	if v.hasProblemOfAll(m) {
		return false
	}
	if m.UnhealthyFor >= model.FailureAfter || m.DeletionPriority {
		return true
	}
	// A short problem is no reason to begin a server without a window or a slot.
	mayBegin := !v.lacksWindowOrSlot() || m.Superseded || v.serversComeOrGo()
	return mayBegin && v.ControlPlane.HasMembers() && v.isReplacedNext(m)
}

// hasProblemOfAll reports whether an unhealthy member may show a problem of the whole cluster, such as an election or an alarm.
func (v *view) hasProblemOfAll(m *model.Machine) bool {
	member, _ := v.MemberOf(m.Name)
	if !v.ControlPlane.HasMembers() || member.Healthy() {
		return false
	}
	return !member.Answers.Known || len(member.Alarms) > 0 || !v.isSpare(m)
}

// isReplacedNext reports whether m needs a replacement, beside other servers that are all up-to-date and healthy.
func (v *view) isReplacedNext(m *model.Machine) bool {
	if m.UpToDate() || v.allowsInPlace(m) || len(v.staying) <= 1 {
		return false
	}
	return !slices.ContainsFunc(v.staying, func(other *model.Machine) bool {
		return other != m && (!other.UpToDate() || v.IsUnhealthy(other))
	})
}

// reverted returns a Machine whose host has reverted the change to the current spec, nil for none.
func (v *view) reverted() *model.Machine {
	for _, m := range v.staying {
		revertedDesired := m.Change != nil && m.Change.Step == model.StepEnded && m.Change.Desired
		renewsAfterRevert := m.Change != nil && m.Change.AfterRevert
		hasReverted := renewsAfterRevert || (revertedDesired && traitsOf(m).MayBeReverted)
		if hasReverted && v.ControlPlane.InPlace != model.InPlaceNever {
			return m
		}
	}
	return nil
}

func (v *view) revertedWait(m *model.Machine) model.Wait {
	cause := hostSays(m)
	if m.Change.AfterRevert && m.Change.Step != model.StepEnded {
		cause = "" // the message is about the renewal
	}
	return model.Wait{
		Cause: model.CauseFailed, Remedies: []model.WaitRemedy{model.RemedyChangeSpec},
		Machine:       m.Name,
		Message:       fmt.Sprintf("the host of Machine %s has reverted the change, and no server gets this change%s", m.Name, cause),
		Blockers:      []model.Blocker{v.controlPlaneBlocker("correct the spec, or set the spec back")},
		NeedsOperator: true,
	}
}
