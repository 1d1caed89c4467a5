package upkeep

import (
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestKubeconfigFromValuesOfUsers(t *testing.T) {
	const parameters = "-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n"
	g, c, name := NewWithT(t), fake.NewFakeClient(), metav1.ObjectMeta{Namespace: "demo", Name: "demo"}
	s := &scope.Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{ObjectMeta: name}, Cluster: &clusterv1.Cluster{ObjectMeta: name}}
	s.Cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: "[fd00::10]", Port: 6443}
	var server []byte
	for _, purpose := range []secrets.Purpose{secrets.ClientCA, secrets.ServerCA} {
		pair, err := secrets.EnsureCA(t.Context(), c, c, s.ClusterKey(), purpose, metav1.OwnerReference{})
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(secrets.Replace(t.Context(), c, c, s.ClusterKey(), secrets.CAName("demo", purpose), metav1.OwnerReference{}, map[string][]byte{
			secrets.CertKey: slices.Concat([]byte("\uFEFF"), pair.Cert), secrets.PrivateKeyKey: slices.Concat([]byte(parameters), pair.Key),
		})).To(Succeed())
		server = pair.Cert
	}
	strict := &Upkeep{Client: clustertest.QuotingAdmission{Client: c}, Now: time.Now}
	g.Expect(strict.kubeconfig(t.Context(), s)).To(MatchError(And(ContainSubstring("status 403"), Not(ContainSubstring(clustertest.Quote)))))
	u := &Upkeep{Client: c, Now: time.Now}
	g.Expect(u.kubeconfig(t.Context(), s)).To(Succeed())
	g.Expect(u.kubeconfig(t.Context(), s)).To(Succeed())

	secret := &corev1.Secret{}
	g.Expect(c.Get(t.Context(), client.ObjectKey{Namespace: "demo", Name: "demo-kubeconfig"}, secret)).To(Succeed())
	g.Expect(secret.ResourceVersion).To(Equal("1"), "the kubeconfig was renewed")
	config, err := clientcmd.Load(secret.Data[secrets.ValueKey])
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(config.Clusters["demo"].Server).To(Equal("https://[fd00::10]:6443"))
	g.Expect(config.Clusters["demo"].CertificateAuthorityData).To(Equal(server))
}
