package controlplane

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/keys"
	"github.com/drover-project/drover/internal/webhook/admission/finding"
)

var (
	holdPath  = field.NewPath("metadata", "annotations").Key(controlplanev1.HoldRolloutAnnotation)
	orderPath = field.NewPath("metadata", "annotations").Key(controlplanev1.RolloutOrderAnnotation)
)

// annotations validates the labels and annotations of a control plane.
func annotations(l *finding.List, cp *controlplanev1.RKE2ControlPlane) {
	found := keys.OfControlPlane(cp)
	if order, ok := cp.Annotations[controlplanev1.RolloutOrderAnnotation]; ok && !keys.IsOrder(order) {
		l.Refuse(field.Invalid(orderPath, order, keys.OrderAdvice))
		found = slices.DeleteFunc(found, func(f keys.Finding) bool { return f.Path.String() == orderPath.String() })
	}
	l.WarnAboutKeys(found)
}

// changeOfMetadata warns about a write that does not do what it seems to do. stored is empty for a new object.
func changeOfMetadata(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	l.WarnAboutKeys(keys.EditedRecords(stored, object, keys.ControlPlane))
	changeOfHold(l, stored, object)
	changeOfOrder(l, stored, object)
}

// changeOfHold warns if a write ends one form of the hold, and the other form remains.
func changeOfHold(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	was, is := stored.Spec.Rollout.Hold, object.Spec.Rollout.Hold
	isAnnotated := metav1.HasAnnotation(object.ObjectMeta, controlplanev1.HoldRolloutAnnotation)
	removesAnnotation := !isAnnotated && metav1.HasAnnotation(stored.ObjectMeta, controlplanev1.HoldRolloutAnnotation)
	switch byField := ptr.Deref(is, false); {
	case byField && ptr.Deref(was, false) && removesAnnotation:
		l.Warn(holdPath, "is removed, but rollouts are still held: also set spec.rollout.hold to false")
	case !byField && !ptr.Equal(was, is) && isAnnotated:
		l.Warn(specPath.Child("rollout", "hold"), "does not hold rollouts, but the annotation %s still does: also remove the annotation", controlplanev1.HoldRolloutAnnotation)
	}
}

// changeOfOrder warns if a write sets an order that does not count, overrides the field, or leaves no order under waves.
func changeOfOrder(l *finding.List, stored, object *controlplanev1.RKE2ControlPlane) {
	const key = controlplanev1.RolloutOrderAnnotation
	if stored.Annotations[key] == object.Annotations[key] && ptr.Equal(stored.Spec.Rollout.Order, object.Spec.Rollout.Order) {
		return
	}
	byField := &controlplanev1.RKE2ControlPlane{Spec: object.Spec}
	switch {
	case desired.HasOrder(byField) && desired.Order(byField) != desired.Order(object):
		l.Warn(orderPath, "%.20q overrides spec.rollout.order, which is %s: remove the annotation to use the field", object.Annotations[key], object.Spec.Rollout.Order.String())
	case !desired.HasOrder(object) && stored.Status.Wave != nil:
		l.Warn(specPath.Child("rollout", "order"), "is not set, so the control plane is now in wave 0: set the field")
	}
}
