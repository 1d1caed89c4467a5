package connect

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"io"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/cri-streaming/pkg/streaming/portforward"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/drover-project/drover/internal/workload"
)

// listenAsKubelet serves a certificate, and asks for that of the client as a kubelet does. The result is the port.
func (a ca) listenAsKubelet(t *testing.T, name string, end time.Time) int {
	t.Helper()
	g := NewWithT(t)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	g.Expect(err).NotTo(HaveOccurred())
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{
		SerialNumber: big.NewInt(2), Subject: pkix.Name{CommonName: name}, NotBefore: end.AddDate(-1, 0, 0), NotAfter: end,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}, a.cert, key.Public(), a.key)
	g.Expect(err).NotTo(HaveOccurred())
	listener, err := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{
		MinVersion: tls.VersionTLS12, ClientAuth: tls.RequestClientCert, Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
	})
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
	}()
	return listener.Addr().(*net.TCPAddr).Port
}

// host is a workload cluster with one Node.
type host struct {
	client client.Client
	url    string
	port   int
}

func (h *host) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	return h.client, nil
}

func (h *host) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return &rest.Config{Host: h.url}, nil
}

// PortForward implements portforward.PortForwarder.
func (h *host) PortForward(_ context.Context, _, _ string, _ int32, stream io.ReadWriteCloser) error {
	target, err := net.Dial("tcp", "127.0.0.1:"+strconv.Itoa(h.port))
	if err != nil {
		return err
	}
	defer func() { _ = target.Close() }()
	go func() { _, _ = io.Copy(target, stream); _ = target.Close() }()
	_, _ = io.Copy(stream, target)
	return nil
}

// clusterWith forwards the kubelet's port only through one pod. The value "frozen" answers no port-forward.
func clusterWith(t *testing.T, port int, forwards string) *workload.Cluster {
	t.Helper()
	h := &host{port: port}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		switch {
		case forwards == "frozen":
			<-req.Context().Done()
		case strings.HasSuffix(req.URL.Path, "/pods/"+forwards+"/portforward") && req.URL.Query().Get("ports") == strconv.Itoa(port):
			portforward.ServePortForward(w, req, h, forwards, "", &portforward.V4Options{Ports: []int32{int32(port)}}, time.Minute, time.Minute, nil)
		default:
			http.NotFound(w, req)
		}
	}))
	t.Cleanup(func() { server.CloseClientConnections(); server.Close() })
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "w"}}
	node.Status.DaemonEndpoints.KubeletEndpoint.Port = int32(port)
	pod := func(name, node string, hostNetwork bool, phase corev1.PodPhase) *corev1.Pod {
		return &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: name},
			Spec:       corev1.PodSpec{NodeName: node, HostNetwork: hostNetwork}, Status: corev1.PodStatus{Phase: phase},
		}
	}
	h.url = server.URL
	h.client = fake.NewClientBuilder().
		WithIndex(&corev1.Pod{}, "spec.nodeName", func(o client.Object) []string { return []string{o.(*corev1.Pod).Spec.NodeName} }).
		WithObjects(node, pod("app", "w", false, corev1.PodRunning), pod("away", "other", true, corev1.PodRunning),
			pod("batch", "w", true, corev1.PodSucceeded), pod("cni", "w", true, corev1.PodRunning)).Build()
	cluster, err := workload.New(h).Connect(t.Context(), client.ObjectKey{Name: "c"})
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return cluster
}

func TestKubeletExpiry(t *testing.T) {
	ours, other := newCA(t), newCA(t)
	later, past := time.Now().AddDate(0, 0, 5).Truncate(time.Second), time.Now().AddDate(0, 0, -5).Truncate(time.Second)
	direct := []string{"127.0.0.1"}
	for name, c := range map[string]struct {
		by             ca
		name, forwards string
		end            time.Time
		addresses      []string
		problem        string
	}{
		"through kube-proxy":       {ours, "w", "kube-proxy-w", later, nil, ""},
		"through another pod":      {ours, "w", "cni", later, nil, ""},
		"directly":                 {ours, "w", "none", later, direct, ""},
		"expired":                  {ours, "w", "none", past, direct, ""},
		"pod with its own network": {ours, "w", "app", later, nil, "the Machine has no IP address"},
		"pod of another Node":      {ours, "w", "away", later, nil, "the Machine has no IP address"},
		"pod that has ended":       {ours, "w", "batch", later, nil, "the Machine has no IP address"},
		"another host":             {ours, "other", "none", later, direct, `has the name "other"`},
		"requested by the kubelet": {ours, "system:node:w", "kube-proxy-w", later, nil, "is not RKE2's certificate"},
		"another CA":               {other, "w", "kube-proxy-w", later, direct, "unknown authority"},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			cluster := clusterWith(t, c.by.listenAsKubelet(t, c.name, c.end), c.forwards)
			got, err := kubelet{cluster: cluster, node: "w", addresses: c.addresses, ca: ours.pem()}.expiry(t.Context())
			if c.problem != "" {
				g.Expect(err).To(MatchError(ContainSubstring(c.problem)))
				return
			}
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(got).To(BeTemporally("==", c.end))
		})
	}
}

func TestFrozenPortForwardEnds(t *testing.T) {
	ours := newCA(t)
	ctx := workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: 50 * time.Millisecond, Call: time.Minute})
	cluster := clusterWith(t, ours.listenAsKubelet(t, "w", time.Now()), "frozen")
	_, err := kubelet{cluster: cluster, node: "w", ca: ours.pem()}.expiry(ctx)
	NewWithT(t).Expect(err).To(MatchError(ContainSubstring("the Machine has no IP address")), "the second route is tried")
}
