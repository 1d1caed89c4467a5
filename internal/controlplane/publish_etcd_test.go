package controlplane

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
)

func TestStatusHasMembersAndExpiry(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.awaitCondition(controlplanev1.AvailableCondition, metav1.ConditionTrue)
	m := w.machines()[0]
	w.g.Expect(w.get().Status.Etcd).To(And(HaveField("FailureTolerance", HaveValue(BeZero())), HaveField("Members", ConsistOf(HaveField("Machine", m.Name)))))

	before, expiry := m.DeepCopy(), time.Now().AddDate(1, 0, 0).Truncate(time.Second)
	m.Status.CertificatesExpiryDate = metav1.NewTime(expiry)
	w.g.Expect(api.Status().Patch(w.Context(), &m, client.MergeFrom(before))).To(Succeed())
	w.g.Eventually(w.get).WithTimeout(patience).Should(HaveField("Status.CertificatesExpireAt.Time", BeTemporally("==", expiry)))

	for _, after := range []time.Duration{time.Hour, time.Hour + 2*report.ContactGrace} {
		seen.show(w.namespace, func(s *model.Observation) {
			s.Now = s.Now.Add(after)
			s.Cluster.Certificates = model.Unknown[bool](after.String(), s.Now)
		})
		w.poke(after.String())
		w.awaitCondition(controlplanev1.CertificatesAvailableCondition, metav1.ConditionUnknown, after.String())
	}
	w.g.Expect(w.get().Status.Etcd).To(Equal(&controlplanev1.EtcdStatus{}))
}
