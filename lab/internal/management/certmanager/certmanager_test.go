package certmanager

import (
	"bytes"
	"crypto/tls"
	"fmt"
	"testing"
	"time"

	"github.com/go-logr/logr"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	certutil "k8s.io/client-go/util/cert"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/drover-project/drover/test/support/need"
)

// newAPI runs an API server with the stand-in on it.
func newAPI(t *testing.T) client.Client {
	t.Helper()
	environment := &envtest.Environment{BinaryAssetsDirectory: need.Envtest(t)}
	config, err := environment.Start()
	if err != nil {
		t.Fatalf("start an API server: %v", err)
	}
	t.Cleanup(func() { _ = environment.Stop() })
	cert, key, err := certutil.GenerateSelfSignedCertKey("hook.default.svc", nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	issue := func(...string) ([]byte, []byte, error) { return cert, key, nil }
	if err := Start(t.Context(), config, cert, issue, logr.Discard()); err != nil {
		t.Fatal(err)
	}
	c, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func made(kind schema.GroupVersionKind, name string, spec map[string]any) *unstructured.Unstructured {
	o := object(kind)
	o.SetNamespace("default")
	o.SetName(name)
	o.Object["spec"] = spec
	return o
}

func certificate(name, issuer string) *unstructured.Unstructured {
	return made(certificateKind, name, map[string]any{
		"secretName": name + "-tls", "dnsNames": []any{"hook.default.svc"}, "issuerRef": map[string]any{"name": issuer},
	})
}

func TestCertificates(t *testing.T) {
	g := NewWithT(t)
	g.SetDefaultEventuallyTimeout(3 * time.Minute)
	c := newAPI(t)
	configuration := &admissionv1.ValidatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "hooks", Annotations: map[string]string{injectAnnotation: "default/good"}},
		Webhooks: []admissionv1.ValidatingWebhook{{
			Name: "a.example.com", AdmissionReviewVersions: []string{"v1"}, SideEffects: ptr.To(admissionv1.SideEffectClassNone),
			ClientConfig: admissionv1.WebhookClientConfig{Service: &admissionv1.ServiceReference{Namespace: "default", Name: "hook"}},
		}},
	}
	for _, o := range []client.Object{
		configuration,
		made(issuerKind, "self", map[string]any{"selfSigned": map[string]any{}}), made(issuerKind, "acme", map[string]any{"acme": map[string]any{}}),
		certificate("good", "self"), certificate("bad", "acme"),
	} {
		g.Expect(c.Create(t.Context(), o)).To(Succeed())
	}

	secret := &corev1.Secret{}
	g.Eventually(func() error {
		return c.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "good-tls"}, secret)
	}).Should(Succeed())
	_, err := tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])
	g.Expect(err).NotTo(HaveOccurred())
	g.Eventually(func() bool {
		return c.Get(t.Context(), client.ObjectKeyFromObject(configuration), configuration) == nil &&
			bytes.Equal(configuration.Webhooks[0].ClientConfig.CABundle, secret.Data["ca.crt"])
	}).Should(BeTrue(), "the CA is in the webhook configuration")

	bad := certificate("bad", "")
	g.Eventually(func() string {
		return fmt.Sprint(c.Get(t.Context(), client.ObjectKeyFromObject(bad), bad), bad.Object["status"])
	}).Should(ContainSubstring("self-signed certificates only"))
	g.Expect(c.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "bad-tls"}, secret)).NotTo(Succeed())
}
