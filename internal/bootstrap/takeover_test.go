package bootstrap

import (
	"context"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
)

// After a move, the status of the Cluster is empty for a while. A server that is created in this time joins, and does
// not start a second cluster.
func TestServerMadeRightAfterAMove(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	w.server("cp-1", func(m *clusterv1.Machine) { m.Spec.Bootstrap.DataSecretName = ptr.To("earlier") })
	w.server("cp-2", nil)
	w.waits("cp-2", bootstrapv1.WaitingForControlPlaneInitializedReason, "Machine cp-1 has its bootstrap data already")
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
	})
	w.Expect(nodeConfig(w, w.hasData("cp-2"))).To(HaveKeyWithValue("server", "https://10.0.0.1:9345"))
}

func TestDataOfAnotherProviderAreKept(t *testing.T) {
	w := newWorld(t)
	data := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: w.namespace, Name: "cp-1-x7k2p", Labels: map[string]string{clusterv1.ClusterNameLabel: "demo"},
			OwnerReferences: []metav1.OwnerReference{{
				APIVersion: bootstrapv1.GroupVersion.Group + "/v1beta1", Kind: configKind, Name: "cp-1", UID: "of-another-time", Controller: ptr.To(true),
			}},
		},
		Type: secrets.Type, Data: map[string][]byte{"value": []byte("#cloud-config"), "format": []byte("cloud-config")},
	}
	w.Expect(api.Create(w.ctx, data)).To(Succeed())
	w.server("cp-1", func(m *clusterv1.Machine) { m.Spec.Bootstrap.DataSecretName = ptr.To("cp-1-x7k2p") })
	w.eventually(func(g Gomega) {
		found := &corev1.Secret{}
		g.Expect(api.Get(w.ctx, w.key("cp-1-x7k2p"), found)).To(Succeed())
		g.Expect(found.OwnerReferences).To(Equal([]metav1.OwnerReference{
			*metav1.NewControllerRef(w.config("cp-1"), bootstrapv1.GroupVersion.WithKind(configKind)),
		}))
		g.Expect(found.Data).To(Equal(data.Data))
	})
}

// lateCache contains Secrets as they were before their last change.
type lateCache struct{ client.Client }

func (c lateCache) Get(ctx context.Context, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
	err := c.Client.Get(ctx, key, obj, opts...)
	if secret, ok := obj.(*metav1.PartialObjectMetadata); ok && err == nil {
		secret.ResourceVersion = "1"
		secret.OwnerReferences[0].UID = "of-another-time"
	}
	return err
}

// The manager may correct the owner of the data twice, because its cache is late.
func TestConflictIsNoFailure(t *testing.T) {
	w := newWorld(t)
	w.provision()
	w.secrets()
	w.server("cp-1", nil)
	w.hasData("cp-1")
	before := w.config("cp-1")
	late := &Reconciler{Client: lateCache{api}, APIReader: api}
	result, err := late.Reconcile(w.ctx, ctrl.Request{NamespacedName: w.key("cp-1")})
	w.Expect(err).NotTo(HaveOccurred())
	w.Expect(result.RequeueAfter).To(Equal(conflictRetry))
	w.Expect(w.config("cp-1").Status).To(Equal(before.Status))
}

// A legacy cluster has no etcd CAs in Secrets. Its first server needs none.
func TestFirstServerOfALegacyCluster(t *testing.T) {
	w := newWorld(t)
	w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations = map[string]string{controlplanev1.LegacyAnnotation: ""}
	})
	w.provision()
	for _, purpose := range secrets.Purposes(true) {
		_, err := secrets.EnsureCA(w.ctx, api, api, w.key("demo"), purpose, w.owner())
		w.Expect(err).NotTo(HaveOccurred())
	}
	_, err := secrets.EnsureToken(w.ctx, api, api, w.key("demo"), w.owner())
	w.Expect(err).NotTo(HaveOccurred())
	w.server("cp-1", nil)
	files := filesOf(w, w.hasData("cp-1"))
	w.Expect(files).To(HaveKey("/var/lib/rancher/rke2/server/tls/server-ca.crt"))
	w.Expect(files).NotTo(HaveKey("/var/lib/rancher/rke2/server/tls/etcd/server-ca.crt"))
}

// In adopted clusters, the certificates of S3 endpoints were verified only on request.
func TestVerificationOfS3(t *testing.T) {
	for by, skip := range map[string]bool{"": true, controlplanev1.FirstServerByDrover: false} {
		w := newWorld(t)
		w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Annotations = map[string]string{controlplanev1.FirstServerByAnnotation: by}
			cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Endpoint: "s3.example.org"}
		})
		w.provision()
		w.secrets()
		w.initialize()
		w.server("cp-1", nil)
		config := nodeConfig(w, w.hasData("cp-1"))
		w.Expect(config).To(HaveKeyWithValue("etcd-s3-endpoint", "s3.example.org"))
		w.Expect(config["etcd-s3-skip-ssl-verify"] == true).To(Equal(skip), "first server by %q", by)
	}
}
