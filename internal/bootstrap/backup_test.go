package bootstrap

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
)

func TestDataOfABackupGetTheirOwnerBack(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	w.server("cp-1", nil)
	before := w.hasData("cp-1")

	lost := before.DeepCopy()
	w.patch(lost, func() { lost.OwnerReferences = nil })
	config := w.config("cp-1")
	w.patchStatus(config, func() { config.Status = bootstrapv1.RKE2ConfigStatus{} })
	w.patch(config, func() { metav1.SetMetaDataLabel(&config.ObjectMeta, "velero.io/restore-name", "nightly") })

	w.eventually(func(g Gomega) {
		after := &corev1.Secret{}
		w.get("cp-1", after)
		g.Expect(after.OwnerReferences).To(Equal(before.OwnerReferences))
		g.Expect(after.Data).To(Equal(before.Data))
	})
}
