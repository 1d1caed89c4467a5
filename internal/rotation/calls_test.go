package rotation

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/collections"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/supervisor"
	"github.com/drover-project/drover/test/support/builder"
)

const firstToken = "first-" + hidden

// callWorld is a cluster whose supervisors run on the loopback interface.
type callWorld struct {
	Gomega
	t                    *testing.T
	caller               Caller
	scope                *scope.Scope
	r                    *record.Rotation
	management, workload client.Client
	apiServer            string

	// mu orders the handlers, which run only during a call of the test.
	mu      sync.Mutex
	servers map[string]*rke2Server
	// datastore contains the shared files by the token that opens them.
	datastore map[string]sharedFiles
	// inUse are the keys with which Secrets are encrypted.
	inUse map[string]bool
	// faults is how often a write fails.
	faults          map[string]int
	secretError     string
	added, requests int
}

func (w *callWorld) GetUncachedClient(context.Context, client.ObjectKey) (client.Client, error) {
	return w.workload, nil
}

func (w *callWorld) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return &rest.Config{Host: w.apiServer}, nil
}

// coreClient tracks no managed fields, which would take most of the time of these tests.
func coreClient() *fake.ClientBuilder {
	kinds := runtime.NewScheme()
	utilruntime.Must(errors.Join(corev1.AddToScheme(kinds), clusterv1.AddToScheme(kinds)))
	return fake.NewClientBuilder().WithScheme(kinds).WithObjectTracker(clienttesting.NewObjectTracker(kinds, serializer.NewCodecFactory(kinds).UniversalDecoder()))
}

// newCallWorld returns a cluster with the servers a, b, … and the key "first".
func newCallWorld(t *testing.T, servers int, provider string) *callWorld {
	t.Helper()
	files := sharedFiles{providers: []string{provider, identity}, keys: []string{"first"}, password: firstToken}
	files.stage = files.state("start")
	w := &callWorld{
		Gomega: NewWithT(t), t: t, servers: map[string]*rke2Server{}, datastore: map[string]sharedFiles{firstToken: files},
		inUse: map[string]bool{"first": true}, faults: map[string]int{}, secretError: `secrets "gone" not found`,
		management: coreClient().WithObjects(&corev1.Secret{
			ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "c-token"}, Data: map[string][]byte{secrets.ValueKey: []byte(firstToken)},
		}).Build(),
		workload: coreClient().WithIndex(&corev1.Event{}, "reason", func(o client.Object) []string { return []string{o.(*corev1.Event).Reason} }).Build(),
		scope: &scope.Scope{
			Cluster: &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "c"}}, Machines: collections.Machines{},
			ControlPlane: &controlplanev1.RKE2ControlPlane{Spec: controlplanev1.RKE2ControlPlaneSpec{Version: "v1.36.3+rke2r1"}},
		},
	}
	certificate, addresses := w.certificate(), map[string]string{}
	for _, name := range []string{"a", "b", "c"}[:servers] {
		m := &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Name: name}}
		m.Status.NodeRef.Name = name
		w.scope.Machines.Insert(m)
		w.addNode(name)
		w.servers[name] = &rke2Server{w: w, name: name}
		w.servers[name].restart()
		listener := httptest.NewUnstartedServer(w.servers[name])
		listener.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
		listener.StartTLS()
		t.Cleanup(listener.Close)
		addresses[name] = listener.Listener.Addr().String()
	}
	connector := &connect.Connector{Secrets: w.management, Clusters: workload.New(w), SupervisorRoutes: func(machine string) []supervisor.Route {
		route := func(ctx context.Context) (net.Conn, error) {
			if w.servers[machine].down {
				return nil, errors.New("connection refused")
			}
			return (&net.Dialer{}).DialContext(ctx, "tcp", addresses[machine])
		}
		// A port-forward to a closed port ends at the first read. The last route would show a repeated request.
		closed := func(context.Context) (net.Conn, error) { near, far := net.Pipe(); return near, far.Close() }
		return []supervisor.Route{closed, route, route}
	}}
	w.caller = Caller{Client: w.management, Live: w.management, Connector: connector, Now: time.Now}
	return w
}

// certificate creates the server CA, and returns a certificate of a supervisor.
func (w *callWorld) certificate() tls.Certificate {
	pair, err := secrets.EnsureCA(w.t.Context(), w.management, w.management, w.scope.ClusterKey(), secrets.ServerCA, metav1.OwnerReference{})
	w.Expect(err).NotTo(HaveOccurred())
	ca, err := tls.X509KeyPair(pair.Cert, pair.Key)
	w.Expect(err).NotTo(HaveOccurred())
	leaf := &x509.Certificate{DNSNames: []string{"kubernetes.default.svc"}, NotBefore: ca.Leaf.NotBefore, NotAfter: ca.Leaf.NotAfter}
	der, err := x509.CreateCertificate(rand.Reader, leaf, ca.Leaf, ca.Leaf.PublicKey, ca.PrivateKey)
	w.Expect(err).NotTo(HaveOccurred())
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: ca.PrivateKey}
}

func (w *callWorld) addNode(name string) {
	node := builder.Node(name)
	node.Labels = map[string]string{workload.ControlPlaneRoleLabel: "true"}
	w.Expect(w.workload.Create(w.t.Context(), node)).To(Succeed())
}

// public fails if a message has a secret.
func (w *callWorld) public(message string) string {
	w.t.Helper()
	w.Expect(message).NotTo(ContainSubstring(hidden))
	for _, s := range w.servers {
		w.Expect(message).NotTo(ContainSubstring(s.disk.password))
	}
	return message
}

func (w *callWorld) check(what model.RotationSubject) Plan {
	w.t.Helper()
	p := w.caller.Check(w.t.Context(), w.scope, what)
	w.public(p.Possible.Reason)
	return p
}

func (w *callWorld) begin(what model.RotationSubject) {
	w.t.Helper()
	p := w.check(what)
	w.Expect(p.Possible.Value).To(BeTrue(), p.Possible.Reason)
	w.r = &record.Rotation{What: what, Calls: p.Calls, Step: model.RotationCall}
	w.Expect(w.caller.Begin(w.t.Context(), w.scope, w.r)).To(Succeed())
	w.scope.Operation = &record.Operation{Kind: record.Rotations, Record: &record.Record{Kind: record.Rotations, Phase: record.Started, Rotation: w.r}}
}

// state returns "<state>: <message>".
func (w *callWorld) state() string {
	w.t.Helper()
	state, message, _ := w.caller.State(w.t.Context(), w.scope, w.r)
	return fmt.Sprint(state, ": ", w.public(message))
}

func (w *callWorld) call(machine string) {
	w.t.Helper()
	w.r.Attempt = record.Attempt{Machine: machine, Number: w.r.Attempt.Number + 1}
	answered, failure := w.caller.Call(w.t.Context(), w.scope, w.r, machine)
	w.r.Attempt.Answered, w.r.Attempt.Failure = answered, w.public(failure)
}

// settle calls as the planner does, until the state is Done or Unknown. Passes end after they were seen.
func (w *callWorld) settle() string {
	w.t.Helper()
	for range 12 {
		switch state := w.state(); {
		case strings.HasPrefix(state, "Running"):
			for _, s := range w.servers {
				_ = s.endPass()
			}
		case strings.HasPrefix(state, "Due"), strings.HasPrefix(state, "Failed"):
			next := 0
			if w.r.Call() == model.ReplaceToken {
				next = w.r.Attempt.Number % len(w.servers)
			}
			w.call(w.scope.Names()[next])
		default:
			return state
		}
	}
	return w.state()
}

// finishRounds completes rounds until the next one has the index.
func (w *callWorld) finishRounds(until int) {
	w.t.Helper()
	for w.r.Round < until {
		w.Expect(w.settle()).To(Equal("Done: "), "round %d", w.r.Round)
		w.Expect(w.caller.Finish(w.t.Context(), w.scope, w.r)).To(Succeed())
		w.Expect(w.stored().keys).To(ContainElements(slices.Collect(maps.Keys(w.inUse))), "the datastore has all keys that are in use")
		for _, s := range w.servers {
			s.restart()
		}
		w.r.Round, w.r.Attempt = w.r.Round+1, record.Attempt{}
	}
}

func TestCertificatesNeedNoSupervisor(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.servers["a"].down = true
	w.begin(model.Certificates)
	w.Expect(w.r.Calls).To(Equal([]model.Call{model.NoCall}))
	w.finishRounds(1)
	w.Expect(w.requests).To(BeZero())
}

func TestSupervisorWithAnotherCAGetsNoToken(t *testing.T) {
	w := newCallWorld(t, 1, aescbc)
	w.Expect(w.management.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "c-ca"}})).To(Succeed())
	w.certificate()
	w.Expect(w.check(model.Token).Possible).To(And(HaveField("Known", false), HaveField("Reason", ContainSubstring("unknown authority"))))
	w.Expect(w.requests).To(BeZero())
}
