package controlplane

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestDetailsAreWrittenLater(t *testing.T) {
	condition := func(status metav1.ConditionStatus, message string) metav1.Condition {
		return metav1.Condition{Type: "MachinesReady", Status: status, Reason: "Test", Message: message}
	}
	wait := controlplanev1.Wait{Rule: "drain_before_member_removal", Message: "not begun"}
	drained := wait
	drained.Message = "draining"
	first := controlplanev1.RKE2ControlPlaneStatus{
		Replicas: ptr.To[int32](3), Conditions: []metav1.Condition{condition(metav1.ConditionUnknown, "")}, Waits: []controlplanev1.Wait{wait},
	}
	for name, c := range map[string]struct {
		change func(*controlplanev1.RKE2ControlPlaneStatus)
		late   bool
	}{
		"nothing":   {change: func(*controlplanev1.RKE2ControlPlaneStatus) {}},
		"a message": {late: true, change: func(s *controlplanev1.RKE2ControlPlaneStatus) { s.Waits[0] = drained }},
		"a condition that is not true": {late: true, change: func(s *controlplanev1.RKE2ControlPlaneStatus) {
			s.Conditions[0] = condition(metav1.ConditionFalse, "no Node")
		}},
		"a condition becomes true": {change: func(s *controlplanev1.RKE2ControlPlaneStatus) { s.Conditions[0] = condition(metav1.ConditionTrue, "") }},
		"a number":                 {change: func(s *controlplanev1.RKE2ControlPlaneStatus) { s.Replicas = ptr.To[int32](4) }},
		"another wait":             {change: func(s *controlplanev1.RKE2ControlPlaneStatus) { s.Waits[0].Rule = "wait_for_host_deletion" }},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			r := &Reconciler{Client: w.Management, DetailInterval: time.Hour}
			publish := func(status controlplanev1.RKE2ControlPlaneStatus) bool {
				later, err := r.publish(t.Context(), w.Scope(), report.Report{Status: status})
				g.Expect(err).NotTo(HaveOccurred())
				return later > 0
			}
			g.Expect(publish(first)).To(BeFalse())
			second := *first.DeepCopy()
			c.change(&second)
			g.Expect(publish(second)).To(Equal(c.late))
			written := w.Scope().ControlPlane.Status
			if c.late {
				g.Expect(written).To(Equal(first))
			} else {
				g.Expect(written).To(Equal(second))
			}
		})
	}
}

func TestStepsThatLastOnlyMomentsAreWrittenLater(t *testing.T) {
	status := func(state controlplanev1.VerdictState, rule string) controlplanev1.RKE2ControlPlaneStatus {
		return controlplanev1.RKE2ControlPlaneStatus{Verdict: &controlplanev1.Verdict{State: state}, Waits: []controlplanev1.Wait{{Rule: rule}}}
	}
	g, w := NewWithT(t), clustertest.New(t, 0)
	r := &Reconciler{Client: w.Management, DetailInterval: time.Hour}
	publish := func(status controlplanev1.RKE2ControlPlaneStatus) (time.Duration, string) {
		later, err := r.publish(t.Context(), w.Scope(), report.Report{Status: status})
		g.Expect(err).NotTo(HaveOccurred())
		return later, w.Scope().ControlPlane.Status.Waits[0].Rule
	}
	publish(status(controlplanev1.VerdictProgressing, "first"))
	later, rule := publish(status(controlplanev1.VerdictProgressing, "second"))
	g.Expect(rule).To(Equal("first"))
	g.Expect(later).To(And(BeNumerically(">", 0), BeNumerically("<=", time.Hour/stepsPerDetail)))

	r.memory.update(client.ObjectKeyFromObject(w.ControlPlane), func(m *reported) { m.published = m.published.Add(-time.Hour / stepsPerDetail) })
	_, rule = publish(status(controlplanev1.VerdictProgressing, "second"))
	g.Expect(rule).To(Equal("second"))
	_, rule = publish(status(controlplanev1.VerdictNeedsOperator, "third"))
	g.Expect(rule).To(Equal("third"))
}

func TestOnlyAWorkingMachineNeedsItsGenerationInTheConditions(t *testing.T) {
	g := NewWithT(t)
	m := &clusterv1.Machine{}
	m.Status.Conditions = []metav1.Condition{{Type: "UpToDate", Status: metav1.ConditionTrue, ObservedGeneration: 1}}
	later := []metav1.Condition{{Type: "UpToDate", Status: metav1.ConditionTrue, ObservedGeneration: 2}}
	g.Expect(needsConditions(m, later)).To(BeFalse())
	g.Expect(needsConditions(m, []metav1.Condition{{Type: "UpToDate", Status: metav1.ConditionFalse, ObservedGeneration: 1}})).To(BeTrue())
	m.Status.NodeRef.Name = "node"
	g.Expect(needsConditions(m, later)).To(BeTrue(), "kubectl wait ignores a condition of an earlier generation")
	m.DeletionTimestamp = ptr.To(metav1.Now())
	g.Expect(needsConditions(m, later)).To(BeFalse())
}
