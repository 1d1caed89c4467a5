package fleet

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	bootstrapv1 "sigs.k8s.io/cluster-api/api/bootstrap/kubeadm/v1beta2"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/controlplane/kubeadm/pkg/etcd"
	"sigs.k8s.io/cluster-api/controlplane/kubeadm/pkg/proxy"
	"sigs.k8s.io/cluster-api/util/secret"
)

// startCluster returns a cluster with two RKE2 servers, a and b.
func startCluster(t *testing.T) (*Fleet, *rest.Config) {
	t.Helper()
	g := NewWithT(t)
	listener, err := net.Listen("tcp4", ":0")
	g.Expect(err).NotTo(HaveOccurred())
	var asked atomic.Int32
	discovery := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = fmt.Fprintf(w, "%s as %s, reply %d", r.URL.Path, r.Header.Get("Accept"), asked.Add(1))
	}))
	t.Cleanup(discovery.Close)
	f, err := New(t.Context(), Options{Latency: time.Millisecond, Discovery: &repeater{client: discovery.Client(), server: discovery.URL}}, listener)
	g.Expect(err).NotTo(HaveOccurred())
	ca := &secret.Certificate{Purpose: secret.ClusterCA, KeyEncryptionAlgorithm: bootstrapv1.EncryptionAlgorithmECDSAP256}
	g.Expect(ca.Generate()).To(Succeed())
	for _, name := range []string{"a", "b"} {
		machine := &clusterv1.Machine{
			ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{clusterv1.MachineControlPlaneLabel: ""}},
			Spec:       clusterv1.MachineSpec{ClusterName: "c", Version: "v1.36.3+rke2r1"},
		}
		_, err := f.Boot(t.Context(), machine, CAs{Server: ca.KeyPair, Client: ca.KeyPair, Etcd: ca.KeyPair})
		g.Expect(err).NotTo(HaveOccurred())
	}
	return f, &rest.Config{
		Host:            fmt.Sprintf("https://%s:%d", f.Endpoint("c"), listener.Addr().(*net.TCPAddr).Port),
		TLSClientConfig: rest.TLSClientConfig{CAData: ca.KeyPair.Cert},
	}
}

func membersThrough(t *testing.T, config *rest.Config, node string) ([]string, error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	client, err := etcd.NewClient(ctx, etcd.ClientConfiguration{
		Endpoint: "etcd-" + node, Proxy: proxy.Proxy{Kind: "pods", Namespace: metav1.NamespaceSystem, KubeConfig: rest.CopyConfig(config), Port: 2379},
		TLSConfig: &tls.Config{InsecureSkipVerify: true}, DialTimeout: time.Minute, CallTimeout: time.Minute,
	})
	if err != nil {
		return nil, err
	}
	defer func() { _ = client.Close() }()
	members, err := client.Members(ctx)
	var names []string
	for _, m := range members {
		names = append(names, m.Name)
	}
	return names, err
}

func TestRKE2RemovesMembersOnRequest(t *testing.T) {
	g := NewWithT(t)
	f, config := startCluster(t)
	g.Expect(membersThrough(t, config, "b")).To(ConsistOf(HavePrefix("a-"), HavePrefix("b-")))

	nodes := kubernetes.NewForConfigOrDie(config).CoreV1().Nodes()
	_, err := nodes.Patch(t.Context(), "a", types.MergePatchType, []byte(`{"metadata":{"annotations":{"`+removeMember+`":"true"}}}`), metav1.PatchOptions{})
	g.Expect(err).NotTo(HaveOccurred())
	g.Eventually(func() (map[string]string, error) {
		node, err := nodes.Get(t.Context(), "a", metav1.GetOptions{})
		return node.Annotations, err
	}).WithTimeout(time.Minute).Should(And(HaveKey(removedMember), Not(HaveKey(removeMember))))
	g.Expect(membersThrough(t, config, "b")).To(ConsistOf(HavePrefix("b-")))

	g.Expect(f.PowerOff(t.Context(), "a")).To(Succeed())
	list, err := nodes.List(t.Context(), metav1.ListOptions{})
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(list.Items).To(HaveLen(1))
}

func TestDiscoveryIsThatOfAnotherServer(t *testing.T) {
	g := NewWithT(t)
	_, config := startCluster(t)
	get := func(path, accept string) ([]byte, error) {
		return kubernetes.NewForConfigOrDie(config).RESTClient().Get().AbsPath(path).SetHeader("Accept", accept).DoRaw(t.Context())
	}
	g.Expect(get("/apis", "a/b")).To(BeEquivalentTo("/apis as a/b, reply 1"))
	g.Expect(get("/apis", "c/d")).To(BeEquivalentTo("/apis as c/d, reply 2"))
	g.Expect(get("/", "a/b")).To(BeEquivalentTo("/ as a/b, reply 3"))
	g.Expect(get("/apis", "a/b")).To(BeEquivalentTo("/apis as a/b, reply 1"))
}

// KubeadmControlPlane uses SPDY in a WebSocket.
func TestPortForwardByWebSocket(t *testing.T) {
	g := NewWithT(t)
	f, config := startCluster(t)
	target := kubernetes.NewForConfigOrDie(config).CoreV1().RESTClient().Post().Resource("pods").Namespace(metav1.NamespaceSystem).Name("etcd-a").SubResource("portforward").URL()
	dialer, err := portforward.NewSPDYOverWebsocketDialer(target, config)
	g.Expect(err).NotTo(HaveOccurred())
	connection, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(connection.Close()).To(Succeed())
	_, requests := f.Requests()
	g.Expect(requests).To(Equal(map[string]int{"port-forward": 1}), "a port-forward is a request")
}

func TestUnreachableClusterDoesNotRespond(t *testing.T) {
	g := NewWithT(t)
	f, config := startCluster(t)
	nodes := kubernetes.NewForConfigOrDie(config).CoreV1().Nodes()
	g.Expect(f.Reach("c", false)).To(Succeed())
	member, err := net.Dial("tcp", netip.AddrPortFrom(f.Endpoint("c").Next(), etcdPort).String())
	g.Expect(err).NotTo(HaveOccurred(), "a refused connection would cost a client no time")
	g.Expect(member.Close()).To(Succeed())
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err = nodes.List(ctx, metav1.ListOptions{})
	g.Expect(err).To(MatchError(context.DeadlineExceeded))
	g.Expect(f.Reach("c", true)).To(Succeed())
	_, err = nodes.List(t.Context(), metav1.ListOptions{})
	g.Expect(err).NotTo(HaveOccurred())
}

func TestAnOutageKeepsNoAbandonedConnection(t *testing.T) {
	g := NewWithT(t)
	f, config := startCluster(t)
	g.Expect(f.Reach("c", false)).To(Succeed())
	defer func() { g.Expect(f.Reach("c", true)).To(Succeed()) }()
	conn, err := net.Dial("tcp", strings.TrimPrefix(config.Host, "https://"))
	g.Expect(err).NotTo(HaveOccurred())
	defer func() { _ = conn.Close() }()
	g.Expect(conn.(*net.TCPConn).CloseWrite()).To(Succeed())
	g.Expect(conn.SetDeadline(time.Now().Add(time.Minute))).To(Succeed())
	g.Expect(io.ReadAll(conn)).To(BeEmpty())
}

// The clock of this test is simulated.
func TestLatencyIsAddedOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := NewWithT(t)
		near, far := net.Pipe()
		conn, began := withLatency(near, time.Second), time.Now()
		for _, part := range []string{"a", "b", "c"} {
			g.Expect(io.WriteString(conn, part)).To(Equal(1))
		}
		g.Expect(conn.Close()).To(Succeed())
		g.Expect(io.ReadAll(far)).To(BeEquivalentTo("abc"))
		g.Expect(time.Since(began)).To(Equal(time.Second))
	})
}
