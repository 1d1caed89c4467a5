package desired

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// DeletedAt returns when a Machine was first deleted, also if a move to another management cluster has undone the
// deletion. The second result is false for never.
func DeletedAt(m *clusterv1.Machine) (time.Time, bool) {
	if at, err := time.Parse(time.RFC3339, m.Annotations[controlplanev1.DeletedAtAnnotation]); err == nil {
		return at, true
	}
	if m.DeletionTimestamp.IsZero() {
		return time.Time{}, false
	}
	return m.DeletionTimestamp.Time, true
}

// Stays reports whether a Machine was never deleted.
func Stays(m *clusterv1.Machine) bool {
	_, deleted := DeletedAt(m)
	return !deleted
}

// RecordDeletion adds the time of the deletion, if there is one, to the annotations of a Machine.
func RecordDeletion(m *clusterv1.Machine) {
	if at, deleted := DeletedAt(m); deleted {
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.DeletedAtAnnotation, at.UTC().Format(time.RFC3339))
	}
}

// PreTerminateSince returns when the Machine controller began to wait for pre-terminate hooks, by the clock of the
// Machine controller. The result is zero if the status does not show that. Before Cluster API 1.14, only a deprecated
// condition has the time.
func PreTerminateSince(m *clusterv1.Machine) time.Time {
	if d := m.Status.Deletion; d != nil && !d.WaitForPreTerminateHookStartTime.IsZero() {
		return d.WaitForPreTerminateHookStartTime.Time
	}
	conditions := m.GetV1Beta1Conditions()
	if i := slices.IndexFunc(conditions, waitsForPreTerminate); i >= 0 {
		return conditions[i].LastTransitionTime.Time
	}
	return time.Time{}
}

// RestartDeletion removes from the status that the Machine controller has reached the pre-terminate hook. Cluster API
// 1.14 would skip the drain, and no release records the time twice. The start times of the drain and of the wait for
// volumes are removed too, so that the wait for a replacement does not use up the timeouts.
func RestartDeletion(status *clusterv1.MachineStatus) {
	d := status.Deletion
	status.Deletion = nil
	if d != nil && !d.WaitForPreDrainHookStartTime.IsZero() {
		status.Deletion = &clusterv1.MachineDeletionStatus{WaitForPreDrainHookStartTime: d.WaitForPreDrainHookStartTime}
	}
	if old := status.Deprecated; old != nil && old.V1Beta1 != nil { //nolint:staticcheck // see PreTerminateSince
		old.V1Beta1.Conditions = slices.DeleteFunc(old.V1Beta1.Conditions, waitsForPreTerminate) //nolint:staticcheck // see PreTerminateSince
	}
}

func waitsForPreTerminate(c clusterv1.Condition) bool { //nolint:staticcheck // see PreTerminateSince
	return c.Type == clusterv1.PreTerminateDeleteHookSucceededV1Beta1Condition && c.Status == corev1.ConditionFalse
}

// HasStepsOfDeletion reports whether the deprecated conditions of a Machine show a deletion. Drover reads no others.
func HasStepsOfDeletion(m *clusterv1.Machine) bool {
	return slices.ContainsFunc(m.GetV1Beta1Conditions(), func(c clusterv1.Condition) bool { //nolint:staticcheck // see PreTerminateSince
		return c.Type == clusterv1.DrainingSucceededV1Beta1Condition || c.Type == clusterv1.VolumeDetachSucceededV1Beta1Condition ||
			c.Type == clusterv1.PreTerminateDeleteHookSucceededV1Beta1Condition
	})
}
