package desired

import (
	"math"
	"strconv"
	"strings"

	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// Hold returns why and with which setting the user holds rollouts. The reason is empty if rollouts are not held. Each
// of the field and the annotation holds rollouts alone, and an annotation does so with any value.
func Hold(cp *controlplanev1.RKE2ControlPlane) (reason string, by model.HoldSetting) {
	reason, byAnnotation := cp.Annotations[controlplanev1.HoldRolloutAnnotation]
	if byAnnotation && strings.TrimSpace(reason) == "" {
		reason = "no reason is given"
	}
	switch byField := ptr.Deref(cp.Spec.Rollout.Hold, false); {
	case byField && byAnnotation:
		return reason, model.HeldByBoth
	case byField:
		return "spec.rollout.hold is true", model.HeldByField
	default:
		return reason, model.HeldByAnnotation
	}
}

// HasSlot reports whether a control plane has taken a rollout slot.
func HasSlot(cp *controlplanev1.RKE2ControlPlane) bool {
	_, taken := cp.Annotations[controlplanev1.RolloutPlaceAnnotation]
	return taken
}

// HasOrder reports whether spec.rollout.order or its annotation is set.
func HasOrder(cp *controlplanev1.RKE2ControlPlane) bool {
	_, ok := orderText(cp)
	return ok
}

// IsUnlimited reports whether a control plane neither needs nor occupies a rollout slot, and belongs to no wave.
func IsUnlimited(cp *controlplanev1.RKE2ControlPlane) bool {
	text, _ := orderText(cp)
	return text == controlplanev1.RolloutOrderUnlimited
}

// Order returns the position in the queue for rollout slots, which is also the wave. The default is 0. A value that is
// not a 32-bit integer comes last.
func Order(cp *controlplanev1.RKE2ControlPlane) int64 {
	text, ok := orderText(cp)
	if !ok {
		return 0
	}
	order, err := strconv.ParseInt(text, 10, 32)
	if err != nil {
		return math.MaxInt64
	}
	return order
}

// orderText returns the order in effect. The annotation comes first: it is an operator's temporary override of a field
// that Git or a ClusterClass owns.
func orderText(cp *controlplanev1.RKE2ControlPlane) (string, bool) {
	if text, ok := cp.Annotations[controlplanev1.RolloutOrderAnnotation]; ok {
		return text, true
	}
	if order := cp.Spec.Rollout.Order; order != nil {
		return order.String(), true
	}
	return "", false
}
