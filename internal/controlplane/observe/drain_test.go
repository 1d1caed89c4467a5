package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/test/support/clustertest"
)

// drainCase is a Machine that waits for the pre-terminate hook, one minute after its steps began.
type drainCase struct {
	drain, volumes corev1.ConditionStatus
	timeout        int32
	excluded       []string
	// endUnknown leaves out when the Machine reached the hook.
	endUnknown bool
	skipped    bool
}

func TestDrainNeedsEvidence(t *testing.T) {
	const done, begun = corev1.ConditionTrue, corev1.ConditionFalse
	volumesExcluded := []string{clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation}
	for name, test := range map[string]drainCase{
		"never begun":                       {skipped: true},
		"never begun, with timeouts":        {timeout: 1, skipped: true},
		"drain given up":                    {drain: begun, skipped: true},
		"volumes given up":                  {drain: done, volumes: begun, skipped: true},
		"given up before the timeout":       {drain: done, volumes: begun, timeout: 61, skipped: true},
		"only the drain is excluded":        {excluded: []string{clusterv1.ExcludeNodeDrainingAnnotation}, skipped: true},
		"completed":                         {drain: done, volumes: done},
		"timed out":                         {drain: begun, volumes: begun, timeout: 60},
		"excluded":                          {excluded: []string{clusterv1.ExcludeNodeDrainingAnnotation, clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation}},
		"drain given up before the timeout": {drain: begun, timeout: 3600, excluded: volumesExcluded, skipped: true},
		"drain timed out":                   {drain: begun, timeout: 60, excluded: volumesExcluded},
		"no recorded end":                   {drain: begun, timeout: 60, excluded: volumesExcluded, endUnknown: true, skipped: true},
	} {
		for release, hasEndField := range map[string]bool{"1.11 to 1.13": false, "1.14": true} {
			t.Run(name+", Cluster API "+release, func(t *testing.T) {
				w := clustertest.New(t, 0)
				test.addMachine(t, w, hasEndField)
				NewWithT(t).Expect(look(t, w, observer(w, &network{})).Machines[0].DrainSkipped).To(Equal(test.skipped))
			})
		}
	}
}

//nolint:staticcheck // Cluster API writes the deprecated conditions
func (c drainCase) addMachine(t *testing.T, w *clustertest.World, hasEndField bool) {
	t.Helper()
	// The clock of the Machine controller is a day behind.
	g, m, end := NewWithT(t), w.AddServer(0), metav1.NewTime(time.Now().AddDate(0, 0, -1))
	for _, key := range c.excluded {
		m.Annotations[key] = ""
	}
	m.Spec.Deletion.NodeDrainTimeoutSeconds, m.Spec.Deletion.NodeVolumeDetachTimeoutSeconds = &c.timeout, &c.timeout
	g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	step := func(kind clusterv1.ConditionType, status corev1.ConditionStatus, at time.Time) metav1.Time {
		if status == "" {
			return metav1.Time{}
		}
		m.SetV1Beta1Conditions(append(m.GetV1Beta1Conditions(), clusterv1.Condition{Type: kind, Status: status, LastTransitionTime: metav1.NewTime(at)}))
		return metav1.NewTime(at)
	}
	m.Status.Deletion = &clusterv1.MachineDeletionStatus{
		NodeDrainStartTime:               step(clusterv1.DrainingSucceededV1Beta1Condition, c.drain, end.Add(-time.Minute)),
		WaitForNodeVolumeDetachStartTime: step(clusterv1.VolumeDetachSucceededV1Beta1Condition, c.volumes, end.Add(-time.Minute)),
	}
	if !c.endUnknown {
		step(clusterv1.PreTerminateDeleteHookSucceededV1Beta1Condition, corev1.ConditionFalse, end.Time)
		if hasEndField {
			m.Status.Deletion.WaitForPreTerminateHookStartTime = end
		}
	}
	m.Status.Conditions = []metav1.Condition{{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: clusterv1.MachineDeletingWaitingForPreTerminateHookReason}}
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
}
