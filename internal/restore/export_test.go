package restore_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/plugin/export"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/builder"
)

// Another namespace stands for the new management cluster. The snapshot is from before a rotation of the token.
func TestExportedObjectsWaitForARestore(t *testing.T) {
	t.Parallel()
	lost := newWorld(t)
	lost.pause(true)
	lost.Expect(secrets.SetToken(t.Context(), api, api, lost.key("c"), "rotated", metav1.OwnerReference{})).To(Succeed())
	exported, err := export.Collect(t.Context(), api, lost.key("c"))
	lost.Expect(err).NotTo(HaveOccurred())

	w := &world{Gomega: lost.Gomega, t: t, namespace: apiserver.Namespace(t, api), cluster: &clusterv1.Cluster{}, s3: lost.s3}
	for _, object := range exported.Objects {
		w.create(object)
	}
	// The work of Cluster API and of the infrastructure provider.
	w.Expect(api.Get(t.Context(), w.key("c"), w.cluster)).To(Succeed())
	w.cluster.Status.Initialization.InfrastructureProvisioned = new(true)
	w.Expect(api.Status().Update(t.Context(), w.cluster)).To(Succeed())
	w.Eventually(func() error {
		cp := w.controlPlane()
		cp.OwnerReferences = builder.ControlledBy(w.cluster)
		return api.Update(t.Context(), cp)
	}).Should(Succeed())
	w.pause(false)

	waits := func() []controlplanev1.Wait {
		if len(w.machines()) > 0 {
			StopTrying("an empty cluster starts").Now()
		}
		return w.controlPlane().Status.Waits
	}
	w.Eventually(waits).Should(ContainElement(HaveField("Rule", "never_reinitialize_cluster")))
	w.request("drill", nightly, dryRun)
	w.Expect(w.await("drill", controlplanev1.RestoreDrillPassedReason).Status.Snapshot.OtherCluster).To(BeEmpty())
	w.Expect(w.machines()).To(BeEmpty())

	w.request("back", older, confirmation)
	w.await("back", isPending, "may be meant for an earlier Cluster")
	w.patch(&controlplanev1.RKE2Restore{}, "back", `{"spec":{"clusterUID":"`+string(w.cluster.UID)+`"}}`)
	w.complete("back")
	w.Expect(secrets.LookupToken(t.Context(), api, w.key("c"))).To(Equal(token))
	w.Expect(desired.SnapshotPrefix(w.controlPlane())).To(Equal(desired.NewSnapshotPrefix(w.controlPlane())), "the copy prunes no file of the original")
	w.Eventually(w.s3.Keys).Should(onlySnapshots)
	w.pause(true)
}
