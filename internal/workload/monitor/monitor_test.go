package monitor

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	"github.com/prometheus/client_golang/prometheus/testutil"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/test/support/builder"
)

var key = client.ObjectKey{Namespace: "team", Name: "c"}

// world is a Monitor with one cluster, on a simulated clock.
type world struct {
	*WithT
	*Monitor
	client.Reader
	t       *testing.T
	cluster *clusterv1.Cluster
	// host is the address in the kubeconfig, and refusal what reading the kubeconfig returns.
	host    string
	refusal error
	events  chan event.GenericEvent
	// recoveries counts the calls of Recovered.
	recoveries int
	// wait is the time until the next reconcile.
	wait time.Duration

	// isSilent is true while each request lasts until its timeout.
	isSilent atomic.Bool

	lock sync.Mutex
	// status is the reply to probes by host, 200 for others.
	status map[string]int
	// watches counts the open watches by host.
	watches map[string]int
}

func inWorld(t *testing.T, test func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := &world{WithT: NewWithT(t), t: t, cluster: builder.Cluster(key.Namespace, key.Name, "cp"), host: "a", status: map[string]int{}, watches: map[string]int{}}
		w.cluster.Status.Initialization.InfrastructureProvisioned = ptr.To(true)
		w.events = make(chan event.GenericEvent, 100)
		w.Monitor = &Monitor{
			Clusters: w, Kubeconfigs: kubeconfigs{w}, Grace: 2 * time.Minute, sources: []chan event.GenericEvent{w.events}, queue: workqueue.NewTyped[ctrl.Request](),
			connecting: make(chan struct{}, 1),
			Changed:    func(context.Context, client.ObjectKey) {}, Recovered: func(context.Context, client.ObjectKey) { w.recoveries++ },
		}
		defer w.queue.ShutDown()
		defer w.forget(key)
		test(w)
	})
}

func (w *world) Get(_ context.Context, name client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	w.cluster.DeepCopyInto(into.(*clusterv1.Cluster))
	into.SetName(name.Name)
	return nil
}

type kubeconfigs struct{ *world }

func (k kubeconfigs) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	return &rest.Config{Host: "http://" + k.host, Transport: k.world, BearerToken: "of-the-team"}, k.refusal
}

// RoundTrip is the API server of all hosts.
func (w *world) RoundTrip(r *http.Request) (*http.Response, error) {
	if w.isSilent.Load() {
		<-r.Context().Done()
		return nil, r.Context().Err()
	}
	w.lock.Lock()
	defer w.lock.Unlock()
	reply := &http.Response{StatusCode: http.StatusOK, Header: http.Header{"Content-Type": {"application/json"}}, Body: http.NoBody}
	switch {
	case r.URL.Query().Has("watch"):
		body, events := io.Pipe()
		reply.Body = body
		w.watches[r.URL.Host]++
		context.AfterFunc(r.Context(), func() {
			w.lock.Lock()
			defer w.lock.Unlock()
			w.watches[r.URL.Host]--
			_ = events.Close()
		})
	case strings.HasSuffix(r.URL.Path, "/pods/manager"):
		reply.Body = io.NopCloser(strings.NewReader(`{"kind":"Pod","apiVersion":"v1","metadata":{"uid":"own"}}`))
	case w.status[r.URL.Host] != 0:
		reply.StatusCode = w.status[r.URL.Host]
	}
	return reply, nil
}

func (w *world) answer(host string, status int) {
	w.lock.Lock()
	defer w.lock.Unlock()
	w.status[host] = status
}

func (w *world) watched(host string) int {
	w.lock.Lock()
	defer w.lock.Unlock()
	return w.watches[host]
}

// now reconciles until the queue is empty, and returns the number of events.
func (w *world) now() (events int) {
	w.queue.Add(ctrl.Request{NamespacedName: key})
	for w.queue.Len() > 0 {
		request, _ := w.queue.Get()
		result, err := w.Reconcile(w.t.Context(), request)
		w.Expect(err).NotTo(HaveOccurred())
		w.wait = result.RequeueAfter
		w.queue.Done(request)
		synctest.Wait()
	}
	for ; len(w.events) > 0; events++ {
		<-w.events
	}
	return events
}

// next reconciles when that is due.
func (w *world) next() (events int) {
	time.Sleep(w.wait)
	return w.now()
}

func (w *world) problem() error {
	_, err := w.GetUncachedClient(w.t.Context(), key)
	return err
}

func (w *world) changeKubeconfig(host string, refusal error) {
	w.host, w.refusal = host, refusal
	w.secretChanged(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: "c-kubeconfig"}})
}

func TestProbesArePostponedOnlyAtRest(t *testing.T) {
	inWorld(t, func(w *world) {
		w.now()
		w.Expect(w.wait).To(Equal(10*time.Second), "a new connection")
		w.SetAtRest(key, true)
		w.next()
		w.Expect(w.wait).To(Equal(45 * time.Second))
		w.answer("a", http.StatusBadGateway)
		w.next()
		w.Expect(w.wait).To(Equal(10*time.Second), "the last probe has failed")
		w.answer("a", http.StatusOK)
		w.next()
		w.Expect(w.wait).To(Equal(55 * time.Second))
		w.Expect(w.queue.Len()).To(BeZero())
		time.Sleep(20 * time.Second)
		w.SetAtRest(key, false)
		w.Expect(w.queue.Len()).To(Equal(1), "the postponed probe")
		w.now()
		w.Expect(w.Probes(key).Last).To(Equal(time.Now()))
		w.Expect(w.wait).To(Equal(10 * time.Second))
	})
}

func TestAnOutage(t *testing.T) {
	inWorld(t, func(w *world) {
		w.Expect(w.now()).To(Equal(1), "the connection is reported")
		w.Expect(w.watched("a")).To(Equal(1))
		w.answer("a", http.StatusBadGateway)
		w.next()
		w.Expect(w.problem()).To(Succeed(), "one probe fails while a load balancer selects another server")
		// A request would occupy a worker until its timeout. A text that changed would be written to the status again.
		texts := map[string]bool{}
		for _, events := range []int{1, 0, 0} {
			w.Expect(w.next()).To(Equal(events), "the second failure begins the outage")
			w.Expect(w.problem()).To(MatchError(workload.ErrNotConnected))
			texts[w.problem().Error()] = true
		}
		w.Expect(texts).To(HaveLen(1))
		w.Expect(w.next()).To(Equal(1), "the fifth failure ends the connection")
		w.Expect(w.watched("a")).To(BeZero())
		w.Expect(testutil.ToFloat64(connectionUp)).To(BeZero())
		w.Expect([]int{w.next(), w.next(), w.next(), w.next()}).To(Equal([]int{0, 0, 1, 0}), "after 80, 110, 140 and 170 seconds")
		w.answer("a", http.StatusOK)
		w.Expect(w.next()).To(Equal(1))
		w.Expect(w.problem()).To(Succeed())
		w.Expect(w.watched("a")).To(Equal(1))
		w.Expect(testutil.ToFloat64(connectionUp)).To(Equal(1.0))
	})
}

func TestNoClusterWaitsForTheTimeoutsOfOthers(t *testing.T) {
	inWorld(t, func(w *world) {
		all := []client.ObjectKey{key}
		for i := range 20 {
			all = append(all, client.ObjectKey{Namespace: key.Namespace, Name: fmt.Sprint("other", i)})
		}
		// One worker reconciles each cluster once a second.
		pass := func(seconds int) (events int) {
			for range seconds {
				for _, cluster := range all {
					w.queue.Add(ctrl.Request{NamespacedName: cluster})
				}
				events += w.now()
				time.Sleep(time.Second)
			}
			return events
		}
		began := time.Now()
		w.Expect(pass(1)).To(Equal(len(all)))
		w.isSilent.Store(true)
		w.Expect(pass(31)).To(Equal(len(all)), "two probes have failed")
		pass(120)
		for _, cluster := range all {
			w.Expect(w.Probes(cluster).Failures).To(BeNumerically(">", closedAfter), "an attempt to connect has failed")
		}
		w.Expect(time.Since(began)).To(Equal(152 * time.Second))

		w.isSilent.Store(false)
		w.cluster = &clusterv1.Cluster{}
		pass(60)
		w.Expect(w.clusters).To(BeEmpty())
	})
}

func TestAfterARestartSilentClustersMakeRoom(t *testing.T) {
	inWorld(t, func(w *world) {
		w.isSilent.Store(true)
		for i := range 2 {
			w.queue.Add(ctrl.Request{NamespacedName: client.ObjectKey{Namespace: key.Namespace, Name: fmt.Sprint("other", i)}})
		}
		w.now()
		time.Sleep(longestTurn + time.Millisecond)
		w.isSilent.Store(false)
		time.Sleep(longestTurn)
		w.Expect(w.now()).To(Equal(1), "the third cluster is connected, and the others still wait for their timeouts")

		time.Sleep(time.Minute)
		synctest.Wait()
		for cluster := range w.clusters {
			w.forget(cluster)
		}
	})
}

func TestNoAnswerDiffersFromABadAnswer(t *testing.T) {
	inWorld(t, func(w *world) {
		w.isSilent.Store(true)
		w.now()
		time.Sleep(time.Minute)
		synctest.Wait()
		w.Expect(w.problem()).To(MatchError(workload.ErrNoAnswer))
		w.Expect(w.problem()).To(MatchError(workload.ErrNotConnected))
		w.isSilent.Store(false)
		w.answer("a", http.StatusForbidden)
		w.now()
		w.Expect(w.problem()).To(BeIdenticalTo(workload.ErrNotConnected))
	})
}

func TestAPanicIsAFailureOfOneCluster(t *testing.T) {
	inWorld(t, func(w *world) {
		w.Kubeconfigs = nil
		w.now()
		w.Expect(w.Probes(key).Failures).To(Equal(1))
		w.Kubeconfigs = kubeconfigs{w}
		w.next()
		w.Expect(w.problem()).To(Succeed())
	})
}

func TestAClusterThatIsDeletedDuringAProbeIsForgotten(t *testing.T) {
	inWorld(t, func(w *world) {
		w.now()
		w.isSilent.Store(true)
		w.next()
		w.cluster = &clusterv1.Cluster{}
		w.now()
		time.Sleep(probeTimeout + time.Second)
		w.Expect(w.queue.Len()).To(Equal(1))
		w.now()
		w.Expect(w.clusters).To(BeEmpty())
		w.Expect(w.watched("a")).To(BeZero())
	})
}

func TestTheEndOfAShortOutageIsReported(t *testing.T) {
	inWorld(t, func(w *world) {
		const up, down = http.StatusOK, http.StatusBadGateway
		for i, step := range []struct{ status, reports int }{{up, 0}, {up, 0}, {down, 0}, {down, 0}, {up, 1}, {up, 1}, {down, 1}, {up, 2}} {
			w.answer("a", step.status)
			w.next()
			w.Expect(w.recoveries).To(Equal(step.reports), "probe %d", i)
		}
	})
}

func TestRejectedCredentialsAreReadAgainAtOnce(t *testing.T) {
	inWorld(t, func(w *world) {
		w.now()
		w.answer("a", http.StatusUnauthorized)
		w.next()
		w.Expect(w.wait).To(Equal(30*time.Second), "the Secret has the same credentials")
		w.host = "b"
		w.next()
		w.Expect(w.problem()).To(Succeed())
	})
}

func TestTheConnectionFollowsTheKubeconfig(t *testing.T) {
	inWorld(t, func(w *world) {
		w.now()
		w.answer("down", http.StatusBadGateway)
		w.changeKubeconfig("down", nil)
		w.Expect(w.queue.Len()).To(Equal(1))
		w.Expect(w.now()).To(BeZero())
		w.Expect(w.GetRESTConfig(w.t.Context(), key)).To(HaveField("Host", "http://a"), "a connection that works stays")

		w.changeKubeconfig("b", nil)
		w.Expect(w.now()).To(Equal(1))
		w.Expect([]int{w.watched("a"), w.watched("b")}).To(Equal([]int{0, 1}))

		w.changeKubeconfig("b", fmt.Errorf("wrapped: %w", workload.Refusal("names a file")))
		w.Expect(w.now()).To(Equal(1))
		w.Expect(workload.RefusalOf(w.problem())).To(Equal("names a file"))
		w.Expect(w.watched("b")).To(BeZero())

		w.changeKubeconfig("b", errors.New("the Secret is gone"))
		w.Expect(w.now()).To(Equal(1))
		w.Expect(w.problem()).To(Equal(workload.ErrNotConnected))
	})
}

func TestOnlyOwnClustersAreConnected(t *testing.T) {
	for name, change := range map[string]func(*world){
		"deleted":        func(w *world) { w.cluster = &clusterv1.Cluster{} },
		"other provider": func(w *world) { w.cluster.Spec.ControlPlaneRef.Kind = "KubeadmControlPlane" },
		"no provider":    func(w *world) { w.cluster.Spec.ControlPlaneRef = clusterv1.ContractVersionedObjectReference{} },
		"other shard":    func(w *world) { w.WatchFilter = "b" },
	} {
		inWorld(t, func(w *world) {
			w.now()
			w.next()
			change(w)
			w.now()
			w.Expect(w.wait).To(BeZero(), name)
			w.Expect(w.watched("a")).To(BeZero(), name)
			w.Expect(w.problem()).To(Equal(workload.ErrNotConnected), name)
			w.Expect(testutil.CollectAndCount(connectionUp)+testutil.CollectAndCount(lastProbe)+testutil.CollectAndCount(allProbes)).To(BeZero(), name)
		})
	}
}

func TestAClusterThatManagesItselfIsReachedInternally(t *testing.T) {
	for uid, want := range map[string]string{"own": "http://internal", "other": "http://a"} {
		inWorld(t, func(w *world) {
			w.Pod = &metav1.ObjectMeta{Namespace: "system", Name: "manager", UID: types.UID(uid)}
			w.Management = &rest.Config{Host: "http://internal", BearerToken: "of-the-manager"}
			w.now()
			w.Expect(w.GetRESTConfig(w.t.Context(), key)).To(And(HaveField("Host", want), HaveField("BearerToken", "of-the-team")))
		})
	}
}

// An API server without its etcd member answers probes, but no list.
func TestReconnectAfterAListThatHung(t *testing.T) {
	g := NewWithT(t)
	ctx, giveUp := context.WithCancel(t.Context())
	defer giveUp()
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Peer", r.RemoteAddr)
		if r.URL.Path != "/" {
			giveUp()
			<-r.Context().Done()
		}
	}))
	server.EnableHTTP2 = true
	server.StartTLS()
	defer server.Close()
	// client-go keeps one transport for each TLS configuration.
	config := &rest.Config{Host: server.URL, TLSClientConfig: rest.TLSClientConfig{Insecure: true, ServerName: rand.Text()}}
	other, err := rest.HTTPClientFor(config)
	g.Expect(err).NotTo(HaveOccurred())
	peer := func() (string, error) {
		response, err := other.Get(server.URL)
		if err != nil {
			return "", err
		}
		return response.Header.Get("Peer"), response.Body.Close()
	}
	before, err := peer()
	g.Expect(err).NotTo(HaveOccurred())
	c, err := workload.NewClient(config)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(reconnecting{c, 0}.List(ctx, &corev1.NodeList{})).NotTo(Succeed())
	g.Eventually(peer).WithTimeout(time.Minute).ShouldNot(Equal(before))
}
