package upkeep

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/test/support/clustertest"
)

// The additional server of a rollout has failed and is gone, so there are enough servers.
func TestAFailedServerOfARolloutStaysOnRecordWithItsSlot(t *testing.T) {
	for _, slot := range []bool{true, false} {
		g, w := NewWithT(t), clustertest.New(t, 0)
		for i := range 3 {
			w.AddServer(i)
		}
		cp := w.Scope().ControlPlane
		record := desired.RemediationRecord(controlplanev1.LastRemediationStatus{Machine: "m3", Timestamp: metav1.Now()})
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RemediationInProgressAnnotation, record)
		if slot {
			cp.Annotations[controlplanev1.RolloutPlaceAnnotation] = "taken"
		}
		g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
		g.Expect((&Upkeep{Client: w.Management}).remediationFinished(t.Context(), w.Scope())).To(Succeed())
		g.Expect(recorded(w.Scope().ControlPlane, controlplanev1.RemediationInProgressAnnotation)).To(Equal(slot))
	}
}
