package upkeep

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/keyutil"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/certs"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/clustertest"
)

const oldHost, newHost = "127.0.0.1", "127.0.0.2"

// moving is a cluster with one server, whose API server verifies clients and responds at two endpoints.
type moving struct {
	*WithT
	*Upkeep
	t          *testing.T
	s          *scope.Scope
	serverCA   ca
	clients    *x509.CertPool
	serving    atomic.Pointer[tls.Certificate]
	requests   atomic.Int32
	old, fresh *httptest.Server
}

func newMoving(t *testing.T) *moving {
	t.Helper()
	w := clustertest.New(t, 0)
	m := &moving{WithT: NewWithT(t), t: t, clients: x509.NewCertPool()}
	m.Upkeep = &Upkeep{Client: w.Management, Nodes: clustertest.Unreachable{}, Kubeconfigs: workload.Kubeconfigs{}, Now: time.Now}
	w.Cluster.Spec.ControlPlaneEndpoint.Host = oldHost
	w.AddServer(0)
	m.s = w.Scope()
	m.s.ControlPlane.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true"}
	m.serverCA = m.replaceCA(secrets.ServerCA)
	m.clients.AddCert(m.replaceCA(secrets.ClientCA).certificate)
	m.certify(oldHost)
	m.old, m.fresh = m.serve(oldHost), m.serve(newHost)
	m.moveTo(m.old)
	m.Expect(m.Client.Delete(t.Context(), m.secret())).To(Succeed())
	m.Expect(m.kubeconfig(t.Context(), m.s)).To(Succeed())
	return m
}

func (m *moving) replaceCA(purpose secrets.Purpose) ca {
	ca, cert := newCA(m.t, string(purpose))
	key, err := keyutil.MarshalPrivateKeyToPEM(ca.key)
	m.Expect(err).NotTo(HaveOccurred())
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: secrets.CAName("c", purpose)}}
	m.Expect(client.IgnoreNotFound(m.Client.Delete(m.t.Context(), secret))).To(Succeed())
	secret.Data = map[string][]byte{secrets.CertKey: cert, secrets.PrivateKeyKey: key}
	m.Expect(m.Client.Create(m.t.Context(), secret)).To(Succeed())
	return ca
}

// certify gives the API server a certificate with these addresses.
func (m *moving) certify(hosts ...string) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	m.Expect(err).NotTo(HaveOccurred())
	template := &x509.Certificate{SerialNumber: big.NewInt(2), NotAfter: time.Now().Add(time.Hour), DNSNames: []string{"kubernetes.default.svc"}}
	for _, host := range hosts {
		template.IPAddresses = append(template.IPAddresses, net.ParseIP(host))
	}
	der, err := x509.CreateCertificate(rand.Reader, template, m.serverCA.certificate, key.Public(), m.serverCA.key)
	m.Expect(err).NotTo(HaveOccurred())
	m.serving.Store(&tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key})
}

func (m *moving) serve(host string) *httptest.Server {
	listener, err := (&net.ListenConfig{}).Listen(m.t.Context(), "tcp", host+":0")
	m.Expect(err).NotTo(HaveOccurred())
	handler := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		m.requests.Add(1)
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion":"v1","kind":"Namespace"}`)
	})
	server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ErrorLog: log.New(io.Discard, "", 0), ReadHeaderTimeout: time.Minute}}
	server.TLS = &tls.Config{MinVersion: tls.VersionTLS12, GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{
			MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{*m.serving.Load()}, ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: m.clients,
		}, nil
	}}
	server.StartTLS()
	m.t.Cleanup(server.Close)
	return server
}

func (m *moving) moveTo(server *httptest.Server) {
	at := server.Listener.Addr().(*net.TCPAddr).AddrPort()
	m.s.Cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{Host: at.Addr().Unmap().String(), Port: int32(at.Port())}
}

// rollOut brings the new host to the server.
func (m *moving) rollOut() {
	m.certify(oldHost, newHost)
	desired.RecordEndpoints(m.s.Machines["m0"], newHost)
}

func (m *moving) secret() *corev1.Secret {
	secret := &corev1.Secret{}
	m.Expect(m.Client.Get(m.t.Context(), client.ObjectKey{Namespace: clustertest.Namespace, Name: "c-kubeconfig"}, secret)).To(Succeed())
	return secret
}

func (m *moving) value() []byte { return m.secret().Data[secrets.ValueKey] }

// expect runs the upkeep, and checks that the kubeconfig works and has a route. problem is empty for no error.
func (m *moving) expect(want route, problem string) {
	m.t.Helper()
	for range 2 {
		err := m.kubeconfig(m.t.Context(), m.s)
		if problem == "" {
			m.Expect(err).NotTo(HaveOccurred())
		} else {
			m.Expect(err).To(MatchError(ContainSubstring(problem)))
		}
		m.Expect(routeOf(m.value())).To(Equal(want))
	}
	m.Expect(m.Kubeconfigs.Try(m.t.Context(), m.value())).To(Succeed())
}

func TestKubeconfigMovesAfterTheCertificates(t *testing.T) {
	m := newMoving(t)
	before := m.value()
	m.moveTo(m.fresh)
	m.expect(route{url: m.old.URL}, "")
	// The load balancer may have chosen the only server that has the name.
	m.certify(oldHost, newHost)
	m.expect(route{url: m.old.URL}, "")
	m.Expect(m.value()).To(Equal(before))
	m.rollOut()
	m.expect(route{url: m.fresh.URL}, "")
	m.moveTo(m.old)
	m.expect(route{url: m.old.URL}, "")
}

func TestKubeconfigStaysWhileTheNewPortIsClosed(t *testing.T) {
	m := newMoving(t)
	closed := m.serve(oldHost)
	closed.Close()
	m.moveTo(closed)
	m.expect(route{url: m.old.URL}, "or set the field back")
	m.moveTo(m.old)
	m.expect(route{url: m.old.URL}, "")
}

func TestKubeconfigWithoutThePreviousEndpoint(t *testing.T) {
	for name, lose := range map[string]func(*moving){
		"the endpoint is gone": func(m *moving) { m.old.Close() },
		"the Secret is gone":   func(m *moving) { m.Expect(m.Client.Delete(m.t.Context(), m.secret())).To(Succeed()) },
	} {
		t.Run(name, func(t *testing.T) {
			m := newMoving(t)
			m.moveTo(m.fresh)
			lose(m)
			m.expect(route{m.fresh.URL, builtInName}, "")
			m.rollOut()
			m.expect(route{url: m.fresh.URL}, "")
		})
	}
}

func TestKubeconfigStaysWhileNoneWorks(t *testing.T) {
	m := newMoving(t)
	before := m.value()
	m.moveTo(m.fresh)
	m.old.Close()
	m.fresh.Close()
	m.Expect(m.kubeconfig(t.Context(), m.s)).To(MatchError(ContainSubstring(m.fresh.URL + " does not work yet")))
	m.Expect(m.value()).To(Equal(before))
}

func TestKubeconfigKeepsTheCAsThatWork(t *testing.T) {
	for _, purpose := range []secrets.Purpose{secrets.ServerCA, secrets.ClientCA} {
		m := newMoving(t)
		m.replaceCA(purpose)
		m.expect(route{url: m.old.URL}, "the Secrets of the CAs")
	}
}

func TestKubeconfigIsRenewedAtThePreviousEndpoint(t *testing.T) {
	m := newMoving(t)
	serial := func() string {
		config, err := clientcmd.RESTConfigFromKubeConfig(m.value())
		m.Expect(err).NotTo(HaveOccurred())
		certificate, err := certs.DecodeCertPEM(config.CertData)
		m.Expect(err).NotTo(HaveOccurred())
		return certificate.SerialNumber.String()
	}
	before := serial()
	m.moveTo(m.fresh)
	m.Now = func() time.Time { return time.Now().AddDate(0, 7, 0) }
	m.expect(route{url: m.old.URL}, "")
	m.Expect(serial()).NotTo(Equal(before))
}

// An earlier release wrote the new endpoint at once, and the record of the Machine is from after that.
func TestKubeconfigEndsALockOut(t *testing.T) {
	m := newMoving(t)
	m.moveTo(m.fresh)
	m.Kubeconfigs = nil
	m.Expect(m.kubeconfig(t.Context(), m.s)).To(Succeed())
	m.Kubeconfigs = workload.Kubeconfigs{}
	desired.RecordEndpoints(m.s.Machines["m0"], newHost)
	m.expect(route{m.fresh.URL, builtInName}, "add "+newHost+" to spec.serverConfig.tlsSan")

	m.s.ControlPlane.Spec.ServerConfig.TLSSan = []string{newHost}
	m.certify(oldHost, newHost)
	m.expect(route{m.fresh.URL, builtInName}, "")
	m.s.Machines["m0"].Annotations[controlplanev1.ServerConfigurationAnnotation] = `{"tlsSan":["` + newHost + `"]}`
	m.expect(route{url: m.fresh.URL}, "")
}

func TestCurrentKubeconfigOfAConnectedClusterIsNotTried(t *testing.T) {
	m := newMoving(t)
	m.Nodes = clustertest.New(t, 0).Connections()
	before := m.requests.Load()
	m.Expect(m.kubeconfig(t.Context(), m.s)).To(Succeed())
	m.Expect(m.requests.Load()).To(Equal(before))
}

// silentClusters reach no server.
type silentClusters struct{}

func (silentClusters) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	return nil, workload.ErrNoAnswer
}

func TestCurrentKubeconfigOfASilentClusterIsNotTried(t *testing.T) {
	m := newMoving(t)
	m.Nodes = silentClusters{}
	m.lockOutTries.next = nil
	before := m.requests.Load()
	m.Expect(m.kubeconfig(t.Context(), m.s)).To(Succeed())
	m.Expect(m.requests.Load()).To(Equal(before))
}

func TestAnEndpointThatIsNoHostChangesNothing(t *testing.T) {
	for _, host := range []string{newHost + " ", newHost + ":6443", newHost + "," + oldHost, "https://" + newHost} {
		m := newMoving(t)
		m.s.Cluster.Spec.ControlPlaneEndpoint.Host = host
		m.Expect(desired.RecordedEndpoints(m.s.Machines["m0"])).To(ConsistOf(oldHost))
		m.Expect(desired.EndpointDifferences(m.s.Cluster, m.s.Machines["m0"], m.s.Configs["m0"])).To(BeEmpty())
		m.expect(route{url: m.old.URL}, "use a host name or an address")
	}
}

func TestKubeconfigOutlivesItsNameInTheCertificate(t *testing.T) {
	m := newMoving(t)
	m.moveTo(m.fresh)
	m.fresh.Close()
	m.rollOut()
	m.certify(newHost)
	m.expect(route{m.old.URL, builtInName}, "does not work yet")
}

func TestAnEndpointFromTLSSanIsRecorded(t *testing.T) {
	m := newMoving(t)
	m.moveTo(m.fresh)
	server := m.s.Machines["m0"]
	recorded := func() []string {
		want := desired.UpdatedMachine(m.s.ControlPlane, m.s.Cluster, server)
		desired.KeepCertifiedEndpoint(want, m.s.Cluster, server, nil)
		return desired.RecordedEndpoints(want)
	}
	m.Expect(recorded()).To(ConsistOf(oldHost))
	server.Annotations[controlplanev1.ServerConfigurationAnnotation] = `{"tlsSan":["` + newHost + `"]}`
	m.Expect(recorded()).To(ConsistOf(oldHost, newHost))
}

func TestKubeconfigKeepsItsRouteWithoutAServer(t *testing.T) {
	m := newMoving(t)
	m.moveTo(m.fresh)
	m.s.Machines = nil
	m.expect(route{url: m.old.URL}, "")
}

func TestAFirstServerWithoutTheEndpointIsReached(t *testing.T) {
	m := newMoving(t)
	m.s.ControlPlane.Annotations, m.s.ControlPlane.Status = nil, controlplanev1.RKE2ControlPlaneStatus{ObservedGeneration: 1}
	m.s.Cluster.Status = clusterv1.ClusterStatus{}
	m.lockOutTries.next = nil
	m.certify(newHost)
	m.Expect(m.kubeconfig(t.Context(), m.s)).To(Succeed())
	m.Now = func() time.Time { return time.Now().Add(lockOutInterval) }
	m.expect(route{m.old.URL, builtInName}, "any tls-san that replaces this field")
}

// restarting fails the first attempts, as a server that restarts meanwhile.
type restarting struct {
	Kubeconfigs
	failures int
}

func (r *restarting) Try(ctx context.Context, kubeconfig []byte) error {
	r.failures--
	if r.failures >= 0 {
		return io.EOF
	}
	return r.Kubeconfigs.Try(ctx, kubeconfig)
}

func TestKubeconfigStaysDuringARestart(t *testing.T) {
	m := newMoving(t)
	m.moveTo(m.fresh)
	m.fresh.Close()
	m.rollOut()
	m.Kubeconfigs = &restarting{m.Kubeconfigs, 2}
	m.expect(route{url: m.old.URL}, "does not work yet")
}
