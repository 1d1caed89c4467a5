package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/workload/clustertest"
)

func TestDrainNeedsEvidence(t *testing.T) {
	const done, begun = corev1.ConditionTrue, corev1.ConditionFalse
	for name, test := range map[string]struct {
		drain, volumes corev1.ConditionStatus
		timeout        int32
		excluded       []string
		skipped        bool
	}{
		"never begun":                 {skipped: true},
		"never begun, with timeouts":  {timeout: 1, skipped: true},
		"drain given up":              {drain: begun, skipped: true},
		"volumes given up":            {drain: done, volumes: begun, skipped: true},
		"given up before the timeout": {drain: done, volumes: begun, timeout: 61, skipped: true},
		"only the drain is excluded":  {excluded: []string{clusterv1.ExcludeNodeDrainingAnnotation}, skipped: true},
		"completed":                   {drain: done, volumes: done},
		"timed out":                   {drain: begun, volumes: begun, timeout: 60},
		"excluded":                    {excluded: []string{clusterv1.ExcludeNodeDrainingAnnotation, clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation}},
	} {
		t.Run(name, func(t *testing.T) {
			g, w, end := NewWithT(t), clustertest.New(t, 0), metav1.Now()
			m := w.AddServer(0)
			for _, key := range test.excluded {
				m.Annotations[key] = ""
			}
			m.Spec.Deletion.NodeDrainTimeoutSeconds, m.Spec.Deletion.NodeVolumeDetachTimeoutSeconds = &test.timeout, &test.timeout
			g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
			step := func(kind clusterv1.ConditionType, status corev1.ConditionStatus) metav1.Time { //nolint:staticcheck // Cluster API writes these
				if status == "" {
					return metav1.Time{}
				}
				m.SetV1Beta1Conditions(append(m.GetV1Beta1Conditions(), clusterv1.Condition{Type: kind, Status: status})) //nolint:staticcheck // Cluster API writes these
				return metav1.NewTime(end.Add(-time.Minute))
			}
			m.Status.Deletion = &clusterv1.MachineDeletionStatus{
				NodeDrainStartTime:               step(clusterv1.DrainingSucceededV1Beta1Condition, test.drain),
				WaitForNodeVolumeDetachStartTime: step(clusterv1.VolumeDetachSucceededV1Beta1Condition, test.volumes),
				WaitForPreTerminateHookStartTime: end,
			}
			m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: clusterv1.MachineDeletingWaitingForPreTerminateHookReason}}
			g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
			g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
			g.Expect(look(t, w, observer(w, &network{})).Machines[0].DrainSkipped).To(Equal(test.skipped))
		})
	}
}
