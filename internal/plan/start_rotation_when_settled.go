package plan

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// StartRotationWhenSettled is the name of the rule that a pending rotation waits for.
const StartRotationWhenSettled = "start_rotation_when_settled"

// startRotationWhenSettled begins a rotation, also between two servers of a rollout. A rotation that can't
// begin restricts nothing, so its wait is added to the decision of another rule.
var startRotationWhenSettled = Rule{
	Name:           StartRotationWhenSettled,
	Activity:       Rotating,
	Phrase:         "a rotation is requested",
	SubjectRunbook: model.RunbookRotationStuck,
	Why:            "A rotation restarts every server, and can't be canceled after its start. In a cluster that already has a problem, a restart can cause an outage.",
	Next:           "all hosts prepare the restart",
	Options: []Option{
		{text: "correct what the message names: the rotation then starts by itself"},
		{text: "to cancel the rotation, delete the RKE2Rotation: nothing has changed"},
	},
	priority: operating,
	decide: func(v *view) (model.Decision, bool) {
		if !v.inStep(model.RotationPending) || len(v.rotationHeld()) > 0 {
			return pass()
		}
		return v.advance(model.RotationPrepare, 0)
	},
}

// rotationHeld returns why a pending rotation does not begin.
func (v *view) rotationHeld() []model.Wait {
	if !v.inStep(model.RotationPending) || v.wholeIsDeleted() {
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
