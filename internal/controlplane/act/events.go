package act

import (
	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// RefusedEvent reports that the precondition of an action no longer held. Drover decides again.
//
// Normal event on: RKE2ControlPlane.
const RefusedEvent = "ActionRefused"

// FailedActionEvent reports that an action failed for which no other reason exists. The note names the action and the
// cause.
//
// Warning event on: RKE2ControlPlane.
const FailedActionEvent = "ActionFailed"

// ChangeNoteEvent contains a remark about a successful step of a change in place, such as the name of a local snapshot.
//
// Normal event on: RKE2ControlPlane.
const ChangeNoteEvent = "ChangeNote"

// report records the event for the result of an action.
func (a *Actor) report(s *scope.Scope, action model.Action, err error) {
	kind, reason, note := corev1.EventTypeNormal, model.KindOf(action), action.Describe()
	series := note // repeated events form one series
	if err != nil {
		series += ": " + model.Cause(err.Error(), s.ControlPlane.Name)
	}
	switch {
	case IsRefused(err):
		reason = RefusedEvent
		note += ": " + err.Error()
	case err != nil:
		kind = corev1.EventTypeWarning
		reason = failure(action, s.ControlPlane)
		note += ": " + err.Error()
	}
	a.Recorder.Eventf(s.ControlPlane, nil, kind, reason, series, "%s", note)
	if _, requested := action.(model.RequestMemberRemoval); requested && err == nil {
		a.Recorder.Eventf(s.ControlPlane, nil, kind, previousRemovalEvent, series, "%s", note)
	}
}

// failure returns the event reason for a failed action. The reasons are those of
// the existing RKE2 provider, because alerts may depend on them.
func failure(action model.Action, cp *controlplanev1.RKE2ControlPlane) string {
	switch act := action.(type) {
	case model.CreateMachine:
		if act.Purpose == model.First {
			return controlplanev1.FailedInitializationEvent
		}
		return controlplanev1.FailedScaleUpEvent
	case model.DeleteMachine:
		if !cp.DeletionTimestamp.IsZero() {
			return controlplanev1.FailedDeleteEvent
		}
		return controlplanev1.FailedScaleDownEvent
	case model.DropHooks, model.FinishDeletion:
		return controlplanev1.FailedDeleteEvent
	default:
		return FailedActionEvent
	}
}
