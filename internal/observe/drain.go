package observe

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
)

// drainEnded reports whether the status of a Machine shows that the drain and the wait
// for volumes were completed, or waived by the user. The Machine controller also
// reaches the pre-terminate hook without both (ADR 22).
func drainEnded(m *clusterv1.Machine, infra scope.External) bool {
	if infra.Missing || infra.Object != nil && !infra.Object.GetDeletionTimestamp().IsZero() {
		return true // the Machine controller drains no Node whose host is being deleted
	}
	d, limits := cmp.Or(m.Status.Deletion, &clusterv1.MachineDeletionStatus{}), m.Spec.Deletion
	ended := func(exclusion string, condition clusterv1.ConditionType, began metav1.Time, timeout *int32) bool { //nolint:staticcheck // see below
		if _, excluded := m.Annotations[exclusion]; excluded {
			return true
		}
		// Only these deprecated conditions distinguish a completed step from one that was given up.
		conditions := m.GetV1Beta1Conditions()
		i := slices.IndexFunc(conditions, func(c clusterv1.Condition) bool { return c.Type == condition }) //nolint:staticcheck // see above
		if i < 0 {
			return !began.IsZero()
		}
		return conditions[i].Status == corev1.ConditionTrue || timedOut(began, d.WaitForPreTerminateHookStartTime, timeout)
	}
	return ended(clusterv1.ExcludeNodeDrainingAnnotation, clusterv1.DrainingSucceededV1Beta1Condition, d.NodeDrainStartTime, limits.NodeDrainTimeoutSeconds) &&
		ended(clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation, clusterv1.VolumeDetachSucceededV1Beta1Condition, d.WaitForNodeVolumeDetachStartTime, limits.NodeVolumeDetachTimeoutSeconds)
}

// timedOut reports whether a step has lasted for its timeout. Both times come from the
// Machine controller. Releases that record no end resume an interrupted step themselves.
func timedOut(began, end metav1.Time, seconds *int32) bool {
	if began.IsZero() || seconds == nil || *seconds <= 0 {
		return false
	}
	return end.IsZero() || end.Sub(began.Time) >= time.Duration(*seconds)*time.Second
}
