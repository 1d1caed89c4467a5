package operation_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/operation"
)

// Without its Cluster, no controller writes the status of a snapshot.
func TestReport(t *testing.T) {
	w := newWorld(t, kinds["RKE2Snapshot"])
	s := w.object.(*controlplanev1.RKE2Snapshot)
	w.create(s)
	report := func(s *controlplanev1.RKE2Snapshot, message string) error {
		return operation.Report(t.Context(), api, s, func(s *controlplanev1.RKE2Snapshot) { s.Status.SizeBytes = 4 },
			metav1.Condition{Type: "Available", Status: metav1.ConditionFalse, Reason: "Pending", Message: message})
	}
	long := strings.Repeat("é", 40000)
	w.Expect(report(s, long)).To(Succeed())
	w.Expect(s.Status.SizeBytes).To(Equal(int64(4)))
	initial := HaveField("Reason", controlplanev1.WaitingForControllerReason)
	w.Expect(s.Status.Conditions).To(ConsistOf(initial, And(HaveField("ObservedGeneration", int64(1)), HaveField("Message", And(HaveLen(4095), Satisfy(utf8.ValidString))))))
	w.Expect(operation.Report(t.Context(), nil, s, nil, *conditions.Get(s, "Available"))).To(Succeed(), "no change needs no client")

	t.Log("work for an earlier spec is reported as such")
	edited := s.DeepCopy()
	w.patch(edited, func() { edited.Spec.DeletionPolicy = controlplanev1.SnapshotRetain })
	w.Expect(report(s, "first")).To(Succeed())
	w.Expect(report(s, "second")).To(Succeed())
	w.Expect(api.Get(t.Context(), client.ObjectKeyFromObject(s), edited)).To(Succeed())
	w.Expect(edited.Status.Conditions).To(ConsistOf(initial, And(HaveField("ObservedGeneration", int64(1)), HaveField("Message", "second"))))

	t.Log("a new object of the same name gets nothing")
	w.Expect(api.Delete(t.Context(), edited)).To(Succeed())
	w.Expect(report(s, "gone")).To(Succeed())
	again := kinds["RKE2Snapshot"].object(w).(*controlplanev1.RKE2Snapshot)
	w.create(again)
	w.Expect(report(s, "former")).NotTo(Succeed())
	w.Expect(api.Get(t.Context(), client.ObjectKeyFromObject(s), again)).To(Succeed())
	w.Expect(again.Status.SizeBytes).To(BeZero())
	w.Expect(again.Status.Conditions).To(ConsistOf(initial))
	w.Expect(operation.Lifecycle{Live: api}.Paused(t.Context(), s, operation.Target{})).To(BeTrue())
	w.Expect(operation.Lifecycle{Live: api}.Paused(t.Context(), again, operation.Target{})).To(BeFalse())
}
