package observe

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/model"
)

// The Machine controller does not update the conditions of a paused Machine.
func TestADeletionIsNoOlderThanItsTimestamp(t *testing.T) {
	deleted := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{DeletionTimestamp: new(metav1.NewTime(deleted))}}
	m.Status.Conditions = []metav1.Condition{{
		Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionFalse, Reason: clusterv1.MachineNotDeletingReason,
		LastTransitionTime: metav1.NewTime(deleted.Add(-time.Hour)),
	}}
	var seen model.Machine
	deletion(m, &seen)
	if got := seen.LastProgress(); !got.Equal(deleted) {
		t.Errorf("the last progress is at %s, want %s", got, deleted)
	}
}
