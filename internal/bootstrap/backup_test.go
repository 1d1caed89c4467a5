package bootstrap

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/render"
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

// With OwnerReferencesPermissionEnforcement, the Secret of a backup stays without an owner.
func TestDataOfAPoolAreRenewedWithoutAnOwner(t *testing.T) {
	g := NewWithT(t)
	meta := metav1.ObjectMeta{Namespace: "shop", Name: "pool"}
	lost := bootstrapdata.Secret(client.ObjectKey{Namespace: "shop", Name: "pool"}, "demo", &render.Output{Format: "cloud-config", Data: []byte("old")})
	c := fake.NewClientBuilder().WithObjects(lost).Build()
	r, pool := &Reconciler{Client: c, APIReader: c}, &target{}
	pool.Config, pool.Cluster = &bootstrapv1.RKE2Config{ObjectMeta: meta}, &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}}

	g.Expect(r.saveData(t.Context(), pool, &render.Output{Format: "cloud-config", Data: []byte("new")}, nil)).To(BeFalse())
	g.Expect(r.currentData(t.Context(), pool)).To(And(
		HaveField("Data", HaveKeyWithValue("value", []byte("new"))), HaveField("OwnerReferences", BeEmpty())))
}
