package rolloutlimit

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// UseOf returns what a control plane does after a decision.
func UseOf(o model.Observation, d model.Decision) Use {
	switch {
	case d.Rule == plan.WaitForRolloutSlot:
		return Waiting
	case hasBegun(o):
		return Busy
	default:
		return Idle
	}
}

// isHalfDone reports whether some servers of a control plane that waits already have the change.
func isHalfDone(cp *controlplanev1.RKE2ControlPlane) bool {
	return ptr.Deref(cp.Status.UpToDateReplicas, 0) > 0
}

// pendingSince returns since when a control plane has outdated servers, zero if unknown. Unlike the time in the queue,
// that time lasts through closed windows and restarts. The status decides only the order.
func pendingSince(cp *controlplanev1.RKE2ControlPlane) time.Time {
	c := meta.FindStatusCondition(cp.Status.Conditions, controlplanev1.RollingOutCondition)
	if c == nil || c.Status != metav1.ConditionTrue {
		return time.Time{}
	}
	return c.LastTransitionTime.Time
}

// hasBegun reports whether a change is under way on a server of a control plane that needs a slot and has none: the
// limit is new, the annotation was lost, or a repair has brought the change.
func hasBegun(o model.Observation) bool {
	if o.ControlPlane.Slot != model.SlotQueued && o.ControlPlane.Slot != model.SlotOffered {
		return false
	}
	return slices.ContainsFunc(o.Machines, func(m model.Machine) bool {
		if m.Change != nil {
			return m.Change.Step != model.StepPrepare
		}
		isUnsettled := len(o.Machines) > o.ControlPlane.Replicas || m.NodeName == "" || m.UnhealthyFor > 0
		return m.UpToDate() && isUnsettled
	})
}
