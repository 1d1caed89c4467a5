package takeover_test

import (
	"sync"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterctlv1 "sigs.k8s.io/cluster-api/cmd/clusterctl/api/v1alpha3"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/caprke2"
)

// cas are shared by all clusters, because creating RSA keys takes long.
var cas = sync.OnceValues(caprke2.NewCAs)

// putSecrets creates the Secrets of the cluster. first is the RKE2Config of the first server.
func (in *adopted) putSecrets(first *bootstrapv1.RKE2Config) {
	in.Helper()
	cas, err := cas()
	in.Expect(err).NotTo(HaveOccurred())
	secrets := in.CASecrets(cas)
	if _, legacy := in.ControlPlane.Annotations[controlplanev1.LegacyAnnotation]; legacy {
		secrets = secrets[:2] // without the CAs of etcd
	}
	if in.release.casOfConfig {
		for _, s := range secrets {
			s.OwnerReferences = []metav1.OwnerReference{in.ControlledByConfig(first)}
		}
	}
	kubeconfig, err := in.KubeconfigSecret(cas)
	in.Expect(err).NotTo(HaveOccurred())
	secrets = append(secrets, in.TokenSecret("0123456789abcdef0123456789abcdef"), kubeconfig, &corev1.Secret{
		// Users label the Secrets that their specs name, so that clusterctl moves the Secrets.
		ObjectMeta: in.meta("registry", map[string]string{clusterctlv1.ClusterctlMoveLabel: ""}),
		StringData: map[string]string{"username": "u", "password": "p"},
	})
	in.Expect(caprke2.Create(in.ctx, api, secrets...)).To(Succeed())
}
