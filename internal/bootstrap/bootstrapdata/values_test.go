package bootstrapdata

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/render"
)

// contentsOf resolves a spec in which all references to Secrets lead to the same values.
func contentsOf(t *testing.T, values map[string]string) (render.Contents, error) {
	t.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "own", Name: "a"}, Data: map[string][]byte{
		"endpoint": []byte("a"), "ca.pem": nil, "ca.crt": []byte("a"), "encryptionKey": nil, "audit-policy.yaml": nil,
	}}
	for key, value := range values {
		secret.Data[key] = []byte(value)
	}
	ref, in := corev1.ObjectReference{Name: "a"}, render.Input{Role: render.FirstServer}
	in.Server.ExternalDatastoreSecret, in.Server.AuditPolicySecret = &ref, &ref
	in.Server.SecretsEncryption = &controlplanev1.SecretsEncryption{EncryptionKeySecret: &ref}
	in.Server.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{EndpointCASecret: &ref}
	in.Config.PrivateRegistriesConfig.Configs = map[string]bootstrapv1.RegistryConfig{"r": {TLS: bootstrapv1.TLSConfig{TLSConfigSecret: ref}}}
	resolver := resolver{namespace: "own", reader: fake.NewFakeClient(secret)}
	return resolver.contents(t.Context(), &in, &controlplanev1.RKE2ControlPlane{})
}

func TestCertificatesAsPeopleSaveThem(t *testing.T) {
	g, c := NewWithT(t), fake.NewFakeClient()
	pair, err := secrets.EnsureCA(t.Context(), c, c, client.ObjectKey{Namespace: "own", Name: "a"}, secrets.ServerCA, metav1.OwnerReference{})
	g.Expect(err).NotTo(HaveOccurred())
	saved := func(text []byte) string {
		return "\uFEFF" + strings.ReplaceAll(strings.TrimSpace(string(text)), "\n", "\r\n")
	}
	cert, key := saved(pair.Cert), saved(pair.Key)
	got, err := contentsOf(t, map[string]string{
		"ca.pem": cert + cert, "ca.crt": cert + cert, "cert.pem": cert, "tls.crt": key + cert, "key.pem": key, "tls.key": key + cert,
		"audit-policy.yaml": "\uFEFFkind: Policy\r\n",
	})
	g.Expect(err).NotTo(HaveOccurred())
	registry := got.Registries["r"]
	g.Expect([][]byte{got.S3.CA, got.Datastore.CA, registry.CA}).To(HaveEach(BeEquivalentTo(strings.Repeat(string(pair.Cert), 2))))
	g.Expect([][]byte{got.Datastore.Cert, registry.Cert}).To(HaveEach(pair.Cert))
	g.Expect([][]byte{got.Datastore.Key, registry.Key}).To(HaveEach(pair.Key))
	g.Expect(string(got.AuditPolicy)).To(Equal("kind: Policy\n"))

	for certName, keyName := range map[string]string{"cert.pem": "key.pem", "tls.crt": "tls.key"} {
		_, err := contentsOf(t, map[string]string{certName: cert, keyName: strings.ReplaceAll(key, "EC PRIVATE", "ENCRYPTED PRIVATE")})
		g.Expect(err).To(BeAssignableToTypeOf(&Wait{}))
		g.Expect(err).To(MatchError(And(ContainSubstring("Secret a: "), ContainSubstring(keyName+" is encrypted"))))
	}
}

func TestEncryptionKeyOfTheRightSizeKeepsEachByte(t *testing.T) {
	encoded, looksLikeText := strings.Repeat("A", 43)+"=", "\uFEFF"+strings.Repeat("x", 27)+"\r\n"
	for value, want := range map[string]string{
		"\uFEFF" + encoded + "\r\n": encoded, looksLikeText: looksLikeText, strings.Repeat("\xff", 32) + "\n": strings.Repeat("\xff", 32),
	} {
		if got, err := contentsOf(t, map[string]string{"encryptionKey": value}); err != nil || string(got.EncryptionKey) != want {
			t.Errorf("%q: got %q, %v", value, got.EncryptionKey, err)
		}
	}
}
