package connect

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/loopback"
)

// ca signs serving certificates.
type ca struct {
	key  *ecdsa.PrivateKey
	cert *x509.Certificate
}

func newCA(t *testing.T) ca {
	t.Helper()
	a := ca{}
	a.key, a.cert = a.issue(t, &x509.Certificate{IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign, NotAfter: time.Now().AddDate(10, 0, 0)})
	return a
}

func (a ca) pem() []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.cert.Raw})
}

func (a ca) issue(t *testing.T, template *x509.Certificate) (*ecdsa.PrivateKey, *x509.Certificate) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template.SerialNumber, template.NotBefore = big.NewInt(1), time.Now().AddDate(-2, 0, 0)
	template.Subject = pkix.Name{CommonName: "rke2-server-ca@1"}
	parent, signer := a.cert, a.key
	if parent == nil {
		parent, signer = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), signer)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return key, cert
}

// serve shakes hands at the other end of the returned connection, with a
// certificate that ends at the given time.
func (a ca) serve(t *testing.T, end time.Time) net.Conn {
	t.Helper()
	key, cert := a.issue(t, &x509.Certificate{NotAfter: end, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}, DNSNames: []string{"kubernetes"}})
	near, far := net.Pipe()
	t.Cleanup(func() { _ = near.Close(); _ = far.Close() })
	go func() {
		_ = tls.Server(far, &tls.Config{
			MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{{Certificate: [][]byte{cert.Raw}, PrivateKey: key}},
		}).Handshake()
	}()
	return near
}

func TestServingExpiry(t *testing.T) {
	ours, other := newCA(t), newCA(t)
	later, past := time.Now().AddDate(0, 3, 0).Truncate(time.Second), time.Now().AddDate(0, -3, 0).Truncate(time.Second)
	for name, c := range map[string]struct {
		by   ca
		end  time.Time
		good bool
	}{
		"valid":         {ours, later, true},
		"expired":       {ours, past, true},
		"of another CA": {other, later, false},
	} {
		got, err := servingExpiry(t.Context(), c.by.serve(t, c.end), ours.pem())
		if (err == nil) != c.good || (c.good && !got.Equal(c.end)) {
			t.Errorf("%s: %s, %v", name, got, err)
		}
	}
	if _, err := servingExpiry(t.Context(), ours.serve(t, later), []byte("no PEM")); err == nil {
		t.Error("without a CA any certificate will do")
	}
}

// A server that takes the connection and says nothing must not hold anything up
// for longer than the deadline.
func TestSilentServer(t *testing.T) {
	near, far := net.Pipe()
	defer func() { _ = far.Close() }()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := servingExpiry(ctx, near, newCA(t).pem()); err == nil {
		t.Error("a certificate of nobody")
	}
}

// listenAsAPIServer serves a certificate that the CA of a cluster has signed. The result is the port.
func listenAsAPIServer(t *testing.T, c *Connector, s *scope.Scope, address string) int {
	t.Helper()
	g := NewWithT(t)
	serverCA, err := secrets.LookupCA(t.Context(), c.Secrets, s.ClusterKey(), secrets.ServerCA)
	g.Expect(err).NotTo(HaveOccurred())
	pair, err := tls.X509KeyPair(serverCA.Cert, serverCA.Key)
	g.Expect(err).NotTo(HaveOccurred())
	listener, err := net.Listen("tcp", address)
	g.Expect(err).NotTo(HaveOccurred())
	apiServer := &httptest.Server{
		Listener: listener, Config: &http.Server{ReadHeaderTimeout: time.Minute},
		TLS: &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}},
	}
	apiServer.StartTLS()
	t.Cleanup(apiServer.Close)
	return listener.Addr().(*net.TCPAddr).Port
}

func TestAPIServerRespondsThroughAPortForward(t *testing.T) {
	g, s, h := NewWithT(t), serversAt(), &host{}
	c := &Connector{Secrets: withSecrets(t), Clusters: workload.New(h)}
	h.port = listenAsAPIServer(t, c, s, "127.0.0.1:0")
	routes := http.NewServeMux()
	routes.HandleFunc("/api/v1/namespaces/kube-system/pods/kube-apiserver-n/portforward", func(w http.ResponseWriter, req *http.Request) {
		portforward.ServePortForward(w, req, h, "pod", "", &portforward.V4Options{Ports: []int32{apiServerPort}}, time.Minute, time.Minute, nil)
	})
	endpoint := httptest.NewServer(routes)
	t.Cleanup(endpoint.Close)
	h.url = endpoint.URL

	g.Expect(c.ServesAPI(t.Context(), s, "n", nil)).To(BeTrue())
	g.Expect(c.ServesAPI(t.Context(), s, "other", nil)).To(BeFalse(), "only another node has an API server")
}

func TestAPIServerRespondsWithoutAPortForward(t *testing.T) {
	g, at := NewWithT(t), loopback.Address().Addr().String()
	withoutPods := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(withoutPods.Close)
	c := &Connector{Secrets: withSecrets(t), Clusters: workload.New(&host{url: withoutPods.URL})}
	s := serversAt(at)
	addresses := s.Machines["m-"+at].Status.Addresses
	serves := func(c *Connector, addresses []clusterv1.MachineAddress) bool {
		return c.ServesAPI(t.Context(), s, "n-"+at, addresses)
	}
	g.Expect(serves(c, addresses)).To(BeFalse(), "nothing listens")

	listenAsAPIServer(t, c, s, net.JoinHostPort(at, strconv.Itoa(apiServerPort)))
	g.Expect(serves(c, addresses)).To(BeTrue())
	g.Expect(serves(c, nil)).To(BeFalse(), "the addresses of the Machine are not asked")
	g.Expect(serves(&Connector{Secrets: withSecrets(t), Clusters: c.Clusters}, addresses)).To(BeFalse(), "another cluster has the address")
}
