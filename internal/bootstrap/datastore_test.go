package bootstrap

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// If all servers are deleted and the data is in an external datastore, the next server starts with the datastore,
// independent of the registration method, because the endpoint has no servers. With embedded etcd, this server would
// start a second, empty cluster.
func TestServerThatNobodyIsLeftToJoin(t *testing.T) {
	for _, method := range []controlplanev1.RegistrationMethod{controlplanev1.RegistrationControlPlaneEndpoint, controlplanev1.RegistrationInternalFirst} {
		w := newWorld(t)
		datastore := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "datastore"}, StringData: map[string]string{"endpoint": "postgres://db"}}
		w.Expect(api.Create(w.ctx, datastore)).To(Succeed())
		key := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "key"}, StringData: map[string]string{"encryptionKey": strings.Repeat("k", 32)}}
		w.Expect(api.Create(w.ctx, key)).To(Succeed())
		w.updateControlPlane(func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.RegistrationMethod = method
			cp.Spec.ServerConfig.SecretsEncryption = &controlplanev1.SecretsEncryption{Provider: "secretbox", EncryptionKeySecret: &corev1.ObjectReference{Name: "key"}}
			cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Namespace: w.namespace, Name: "datastore"}
		})
		w.provision()
		w.secrets()
		w.initialize()
		w.server("cp-4", nil)
		secret := w.hasData("cp-4")
		w.Expect(nodeConfig(w, secret)).NotTo(HaveKey("server"))
		w.Expect(nodeConfig(w, secret)).To(HaveKeyWithValue("datastore-endpoint", "postgres://db"))
		w.Expect(filesOf(w, secret)).To(HaveKey("/var/lib/rancher/rke2/server/tls/server-ca.crt"), "the CAs are those in the datastore")
		w.Expect(filesOf(w, secret)).NotTo(HaveKey("/var/lib/rancher/rke2/server/cred/encryption-config.json"), "RKE2 would not start if the datastore has another file")
		w.Expect(nodeConfig(w, secret)).To(HaveKeyWithValue("secrets-encryption-provider", "secretbox"))
		w.Expect(apierrors.IsNotFound(api.Get(w.ctx, w.key("demo-lock"), &corev1.ConfigMap{}))).To(BeTrue(), "the lock is of clusters that are not initialized")
	}
}
