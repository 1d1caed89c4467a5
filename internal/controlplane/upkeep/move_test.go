package upkeep

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestDeletionIsRecordedOnce(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	g.Expect(w.Management.Delete(t.Context(), w.AddServer(1))).To(Succeed())
	u := &Upkeep{Client: w.Management, Live: w.Management}
	s := w.Scope()
	meanwhile := s.Machines["m1"].DeepCopy()
	meanwhile.Labels["by"] = "another-controller"
	g.Expect(w.Management.Update(t.Context(), meanwhile)).To(Succeed())
	g.Expect(u.deletions(t.Context(), s)).To(Succeed())
	stays, leaves := w.Scope().Machines["m0"], w.Scope().Machines["m1"]
	g.Expect(stays.Annotations).NotTo(HaveKey(controlplanev1.DeletedAtAnnotation))
	g.Expect(leaves.Labels).To(HaveKey("by"))
	g.Expect(leaves.Annotations).To(HaveKeyWithValue(controlplanev1.DeletedAtAnnotation, leaves.DeletionTimestamp.UTC().Format(time.RFC3339)))

	w.Calls = func(verb string, obj client.Object) error {
		t.Errorf("%s %s although nothing is missing", verb, obj.GetName())
		return nil
	}
	g.Expect(u.deletions(t.Context(), w.Scope())).To(Succeed())
}

// The record has the number of retries. After a move, the unhealthy Machine is neither marked nor being deleted.
func TestRemediationStaysOnRecordInAMove(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	for i := range 3 {
		w.AddServer(i)
	}
	s := w.Scope()
	s.Machines["m1"].Annotations[controlplanev1.DeletedAtAnnotation] = "2026-01-01T00:00:00Z"
	record := desired.RemediationRecord(controlplanev1.LastRemediationStatus{Machine: "m1", Timestamp: metav1.Now(), RetryCount: 2})
	metav1.SetMetaDataAnnotation(&s.ControlPlane.ObjectMeta, controlplanev1.RemediationInProgressAnnotation, record)
	g.Expect((&Upkeep{Client: w.Management}).remediationFinished(t.Context(), s)).To(Succeed())
	g.Expect(s.ControlPlane.Annotations).To(HaveKey(controlplanev1.RemediationInProgressAnnotation))
}

// The Machine is from an earlier release, or adopted. The spec can't set the records.
func TestCreationIsRecordedOnce(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	m, s := w.AddServer(0), w.Scope()
	s.ControlPlane.Spec.MachineTemplate.ObjectMeta.Annotations = map[string]string{
		controlplanev1.CreatedAtAnnotation: "2000-01-01T00:00:00Z", controlplanev1.DeletedAtAnnotation: "2000-01-01T00:00:00Z", controlplanev1.SequenceAnnotation: "9",
	}
	m.CreationTimestamp = metav1.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	m.Annotations = desired.UpdatedMachine(s.ControlPlane, s.Cluster, m).Annotations
	g.Expect(m.Annotations).NotTo(Or(HaveKey(controlplanev1.DeletedAtAnnotation), HaveKey(controlplanev1.SequenceAnnotation)))

	m.CreationTimestamp, m.Annotations[controlplanev1.SequenceAnnotation] = metav1.Now(), "4"
	g.Expect(desired.UpdatedMachine(s.ControlPlane, s.Cluster, m).Annotations).To(And(
		HaveKeyWithValue(controlplanev1.CreatedAtAnnotation, "2026-01-01T00:00:00Z"), HaveKeyWithValue(controlplanev1.SequenceAnnotation, "4"),
	))
}
