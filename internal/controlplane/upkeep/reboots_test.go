package upkeep

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestOnlyAnEarlierReleaseAssumesReboots(t *testing.T) {
	at := time.Date(2026, 3, 9, 9, 0, 0, 0, time.UTC)
	for _, seenBefore := range []bool{false, true} {
		g, w := NewWithT(t), clustertest.New(t, 0)
		m, u := w.AddServer(0), &Upkeep{Client: w.Management, Live: w.Management, Now: time.Now}
		metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.CreatedAtAnnotation, at.Add(time.Hour).Format(time.RFC3339))
		g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
		if seenBefore {
			g.Expect(u.assumedReboots(t.Context(), w.Scope())).To(Succeed())
		}
		cp := w.Scope().ControlPlane
		g.Expect(cp.Annotations).NotTo(HaveKey(controlplanev1.RebootAssumedUntilAnnotation))
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.InitializedAnnotation, "true")
		cp.Spec.Rollout.RebootAfter = metav1.NewTime(at)
		g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
		for range 2 {
			g.Expect(u.assumedReboots(t.Context(), w.Scope())).To(Succeed())
			s := w.Scope()
			g.Expect(desired.IsRebootDue(s.ControlPlane, s.Machines[m.Name], at.AddDate(0, 0, 1))).To(Equal(seenBefore))
		}
	}
}
