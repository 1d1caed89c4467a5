package monitor

import (
	"context"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/cluster-api/controllers/clustercache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
)

var cluster = ctrl.Request{NamespacedName: client.ObjectKey{Name: "c"}}

type connections struct {
	config   *rest.Config
	failures int
}

func (c *connections) GetRESTConfig(context.Context, client.ObjectKey) (*rest.Config, error) {
	if c.config == nil {
		return nil, clustercache.ErrClusterNotConnected
	}
	return c.config, nil
}

func (c *connections) GetHealthCheckingState(context.Context, client.ObjectKey) clustercache.HealthCheckingState {
	return clustercache.HealthCheckingState{ConsecutiveFailures: c.failures, LastProbeTime: time.Now().Add(-time.Second)}
}

// apiServer returns a server without events, and the number of its open requests.
func apiServer(t *testing.T) (*rest.Config, func() int32) {
	t.Helper()
	var open atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		open.Add(1)
		defer open.Add(-1)
		select {
		case <-r.Context().Done():
		case <-t.Context().Done():
		}
	}))
	t.Cleanup(server.Close)
	return &rest.Config{Host: server.URL}, open.Load
}

func TestWatchFollowsTheConnection(t *testing.T) {
	g := NewWithT(t)
	a, watchesOfA := apiServer(t)
	b, watchesOfB := apiServer(t)
	watches := func() [2]int32 { return [2]int32{watchesOfA(), watchesOfB()} }
	c := &connections{}
	q := (&Monitor{Connections: c}).NewQueue("", nil)
	for i, step := range []struct {
		config *rest.Config
		want   [2]int32
	}{{a, [2]int32{1, 0}}, {a, [2]int32{1, 0}}, {b, [2]int32{0, 1}}, {nil, [2]int32{}}, {a, [2]int32{1, 0}}} {
		c.config = step.config
		q.Done(cluster)
		g.Eventually(watches).Should(Equal(step.want), "step %d", i)
	}
	q.ShutDown()
	g.Eventually(watches).Should(BeZero())
}

// delays records the delay of the last item.
type delays struct {
	priorityqueue.PriorityQueue[ctrl.Request]
	last time.Duration
}

func (d *delays) Add(ctrl.Request) { d.last = 0 }

func (d *delays) AddWithOpts(o priorityqueue.AddOpts, _ ...ctrl.Request) { d.last = o.After }

// The clock of this test is simulated.
func TestProbesArePostponedOnlyAtRest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const usual = 10 * time.Second
		g, c, seen := NewWithT(t), &connections{}, &delays{}
		m := &Monitor{Connections: c, queue: seen, connected: map[client.ObjectKey]*connection{cluster.NamespacedName: {}}}
		delay := func(requested time.Duration) time.Duration {
			queue{seen, m}.AddWithOpts(priorityqueue.AddOpts{After: requested}, cluster)
			return seen.last
		}
		g.Expect(delay(usual)).To(Equal(usual), "a new connection")
		m.SetAtRest(cluster.NamespacedName, true)
		g.Expect(delay(0)).To(BeZero(), "the Cluster has changed")
		c.failures = 1
		g.Expect(delay(usual)).To(Equal(usual), "the last probe has failed")
		c.failures = 0
		g.Expect(delay(usual)).To(Equal(54 * time.Second))
		m.SetAtRest(cluster.NamespacedName, false)
		g.Expect(seen.last).To(BeZero(), "the postponed probe")
		g.Expect(delay(usual)).To(Equal(usual))
	})
}

func TestTheEndOfAShortOutageIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		// With an invalid address, no watch begins.
		c, reports := &connections{config: &rest.Config{Host: "no address"}}, 0
		q := (&Monitor{Connections: c, Recovered: func(context.Context, client.ObjectKey) { reports++ }}).NewQueue("", nil)
		defer q.ShutDown()
		for i, step := range []struct{ failures, reports int }{{0, 0}, {0, 0}, {1, 0}, {2, 0}, {0, 1}, {0, 1}, {1, 1}, {0, 2}} {
			c.failures = step.failures
			q.Done(cluster)
			synctest.Wait()
			NewWithT(t).Expect(reports).To(Equal(step.reports), "probe %d", i)
		}
	})
}
