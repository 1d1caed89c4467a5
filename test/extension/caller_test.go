package extension

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/drover-project/drover/internal/manager"
	"github.com/drover-project/drover/test/support/apiserver"
	"github.com/drover-project/drover/test/support/need"
)

const (
	hooks    = "/hooks.runtime.cluster.x-k8s.io/v1alpha1/"
	patience = 3 * time.Minute
)

type world struct {
	*WithT
	server *apiserver.Server
}

func (w *world) must(err error) { w.Expect(err).NotTo(HaveOccurred()) }

// issue returns a certificate with the chain of its issuer. Without an issuer, the certificate signs itself. Without a
// usage, it is a CA.
func (w *world) issue(issuer *tls.Certificate, validity time.Duration, usage ...x509.ExtKeyUsage) *tls.Certificate {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	w.must(err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: rand.Text()}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(validity),
		ExtKeyUsage: usage, IsCA: len(usage) == 0, BasicConstraintsValid: true,
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: private}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, public, issuer.PrivateKey)
	w.must(err)
	leaf, err := x509.ParseCertificate(der)
	w.must(err)
	return &tls.Certificate{Certificate: append([][]byte{der}, issuer.Certificate...), PrivateKey: private, Leaf: leaf}
}

// statusFor sends an empty request to the manager, as a caller with the certificate, and returns the status.
func (w *world) statusFor(certificate *tls.Certificate, path string) (status int) {
	webhooks, roots := w.server.Webhooks, x509.NewCertPool()
	roots.AppendCertsFromPEM(webhooks.LocalServingCAData)
	address := "https://" + net.JoinHostPort(webhooks.LocalServingHost, strconv.Itoa(webhooks.LocalServingPort))
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}
	defer transport.CloseIdleConnections()
	transport.TLSClientConfig.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return certificate, nil }
	w.Eventually(func() error {
		r, err := (&http.Client{Timeout: patience, Transport: transport}).Post(address+path, "application/json", strings.NewReader("{}"))
		if err != nil {
			return err
		}
		status = r.StatusCode
		return r.Body.Close()
	}, patience).Should(Succeed())
	return status
}

func TestClientCAGuardsOnlyTheHooks(t *testing.T) {
	need.Time(t)
	w := &world{NewWithT(t), apiserver.Start(t, apiserver.Options{Kinds: []apiserver.Kinds{apiserver.Drover, apiserver.ClusterAPI}})}
	file := filepath.Join(t.TempDir(), "ca.crt")
	trust := func(ca *tls.Certificate) {
		w.must(os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: ca.Leaf.Raw}), 0o600))
	}
	ca, otherCA := w.issue(nil, time.Hour), w.issue(nil, time.Hour)
	trust(ca)
	options := manager.Options{
		ControlPlane: true, RuntimeExtension: true, SyncPeriod: time.Hour, ScratchDir: t.TempDir(), Metrics: metricsserver.Options{BindAddress: "0"},
		Webhooks: manager.Webhooks{Port: w.server.Webhooks.LocalServingPort, CertDir: w.server.Webhooks.LocalServingCertDir, ExtensionClientCA: file},
	}
	mgr, err := manager.New(context.WithoutCancel(t.Context()), w.server.Config, options)
	w.must(err)
	w.server.Go(mgr.Start)

	clusterAPI, other := w.issue(ca, time.Hour, x509.ExtKeyUsageClientAuth), w.issue(otherCA, time.Hour, x509.ExtKeyUsageClientAuth)
	for name, c := range map[string]struct {
		certificate *tls.Certificate
		want        int
	}{
		"of the CA":          {clusterAPI, http.StatusOK},
		"of an intermediate": {w.issue(w.issue(ca, time.Hour), time.Hour, x509.ExtKeyUsageClientAuth), http.StatusOK},
		"none":               {&tls.Certificate{}, http.StatusUnauthorized},
		"of another CA":      {other, http.StatusUnauthorized},
		"expired":            {w.issue(ca, -time.Minute, x509.ExtKeyUsageClientAuth), http.StatusUnauthorized},
		"of a server":        {w.issue(ca, time.Hour, x509.ExtKeyUsageServerAuth), http.StatusUnauthorized},
	} {
		for _, hook := range []string{"discovery", "canupdatemachineset/can-update-machine-set", "updatemachine/update-machine"} {
			w.Expect(w.statusFor(c.certificate, hooks+hook)).To(Equal(c.want), "%s with the certificate: %s", hook, name)
		}
		const admission = "/validate-controlplane-cluster-x-k8s-io-v1beta2-rke2controlplane"
		w.Expect(w.statusFor(c.certificate, admission)).To(Equal(http.StatusOK), "admission with the certificate: %s", name)
	}

	trust(otherCA)
	w.Expect(w.statusFor(other, hooks+"discovery")).To(Equal(http.StatusOK))
	w.Expect(w.statusFor(clusterAPI, hooks+"discovery")).To(Equal(http.StatusUnauthorized))
	w.must(os.WriteFile(file, nil, 0o600))
	w.Expect(w.statusFor(other, hooks+"discovery")).To(Equal(http.StatusInternalServerError))
	_, err = manager.New(t.Context(), w.server.Config, options)
	w.Expect(err).To(MatchError(ContainSubstring("failed to read --runtime-extension-client-ca-file")))
}
