package record

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

func rotationRequest(r *controlplanev1.RKE2Rotation) Request {
	out := Request{Kind: Rotations, Object: r, Cluster: r.Spec.ClusterName, Source: string(r.Spec.What)}
	out.shown = &Record{Kind: Rotations, Cluster: out.Cluster, Source: out.Source, Request: r.UID}
	switch c := cmp.Or(conditions.Get(r, controlplanev1.RotationCompletedCondition), &metav1.Condition{}); {
	case c.Status == metav1.ConditionTrue:
		out.shown.Phase = Completed
	case c.Reason == controlplanev1.RotationRefusedReason:
		out.shown.Phase = Refused
		out.shown.Why = c.Message
	case c.Reason == controlplanev1.RotationSupersededReason:
		out.shown.Phase = Superseded
		out.shown.Why = c.Message
	case c.Reason == controlplanev1.RotationInProgressReason:
		out.shown.Phase = Started
		out.shown.Rotation = shownRotation(r)
	case r.Status.Step == string(model.RotationPrepare):
		out.shown.Phase = Verified
		out.shown.Rotation = shownRotation(r)
	default:
		out.shown = nil
	}
	return out
}

// shownRotation returns the progress as far as the status shows it, for users who may not read the record. The ID is empty.
func shownRotation(r *controlplanev1.RKE2Rotation) *Rotation {
	out := &Rotation{
		What: model.RotationSubject(r.Spec.What), Step: model.RotationStep(r.Status.Step), Round: max(0, int(r.Status.Round)-1), Snapshot: r.Status.Snapshot,
	}
	switch {
	case out.What == model.Token:
		out.Calls = []model.Call{model.ReplaceToken}
	case out.What == model.Certificates:
		out.Calls = []model.Call{model.NoCall}
	case r.Status.Rounds == 1:
		out.Calls = []model.Call{model.ReplaceKey}
	default:
		// Up to three rounds come first if they end a previous rotation. The status does not show their calls.
		out.Calls = append(make([]model.Call, min(max(r.Status.Rounds-3, 0), 3)), model.AddKey, model.UseKey, model.Reencrypt)
	}
	return out
}

// unstartedRotation is resolve for a rotation that has neither started nor ended. A restore outdates the record, because
// the restored data bring their own token and keys. A paused object is pending again.
func (s Subject) unstartedRotation(o *Operation) *Operation {
	stored := o.Stored
	if !o.Request.owns(stored) || stored.Phase != Verified || annotations.HasPaused(o.Request.Object) {
		return o
	}
	// A record that comes from the status does not name the restore.
	if stored.secret != nil && stored.Rotation.AfterRestore != s.ControlPlane.Annotations[controlplanev1.RestoreAnnotation] {
		return o
	}
	return o.in(Verified, stored)
}

// hasLostRotation reports, for an operation without a valid record, whether the control plane, a Machine or the
// status of the request shows a rotation that has started and not ended.
func (s Subject) hasLostRotation(o *Operation) bool {
	_, ended := o.Kind.endingOf(s.ControlPlane, o.Name)
	if !o.Is(Rotations) || ended {
		return false
	}
	statusShowsStart := o.Request.shown != nil && o.Request.shown.Phase == Started
	return s.hasBegun(o) || statusShowsStart
}
