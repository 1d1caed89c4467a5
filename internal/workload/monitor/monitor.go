// Package monitor notices changes of workload clusters with little memory and few
// requests (ADR 21).
//
// Cluster API's ClusterCache connects to the clusters and probes the connections. A
// Monitor provides the work queue of the ClusterCache. Through the queue, the Monitor
// follows the connections, and postpones the probes of clusters that are at rest.
package monitor

import (
	"context"
	"sync"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/cluster-api/controllers/clustercache"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/priorityqueue"
)

// probeAtRest is the interval of probes at rest, instead of the ClusterCache's 10
// seconds. After 60 seconds, client-go would send a second ping between two probes.
const probeAtRest = 55 * time.Second

// Connections is the required part of Cluster API's ClusterCache.
type Connections interface {
	// GetRESTConfig returns the same pointer for as long as a connection lasts.
	GetRESTConfig(ctx context.Context, cluster client.ObjectKey) (*rest.Config, error)
	GetHealthCheckingState(ctx context.Context, cluster client.ObjectKey) clustercache.HealthCheckingState
}

// Monitor watches the static pods of the servers in all connected clusters. Set the
// exported fields before the manager starts. A Monitor is safe for concurrent use.
type Monitor struct {
	Connections Connections
	// Changed is called if a static pod was created or deleted, or has changed its health
	// or labels. The context ends with the connection.
	Changed func(ctx context.Context, cluster client.ObjectKey)
	// Recovered is called if a probe succeeds after one that has failed. The ClusterCache reports only a new
	// connection, and keeps its connection through four failed probes.
	Recovered func(ctx context.Context, cluster client.ObjectKey)

	mu        sync.Mutex
	queue     priorityqueue.PriorityQueue[ctrl.Request]
	connected map[client.ObjectKey]*connection
}

type connection struct {
	config      *rest.Config
	stopWatch   context.CancelFunc
	atRest      bool
	probeFailed bool
	recovered   func()
}

// NewQueue returns the work queue for the controller of the ClusterCache. All watches
// end when the queue is shut down.
func (m *Monitor) NewQueue(name string, limiter workqueue.TypedRateLimiter[ctrl.Request]) workqueue.TypedRateLimitingInterface[ctrl.Request] {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.queue = priorityqueue.New(name, func(o *priorityqueue.Opts[ctrl.Request]) { o.RateLimiter = limiter })
	m.connected = map[client.ObjectKey]*connection{}
	return queue{m.queue, m}
}

// SetAtRest records whether the control plane of a cluster is healthy and in the desired
// state. At the end of the rest, the cluster is probed immediately.
func (m *Monitor) SetAtRest(cluster client.ObjectKey, atRest bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	c := m.connected[cluster]
	if c == nil {
		return
	}
	if c.atRest && !atRest {
		m.queue.Add(ctrl.Request{NamespacedName: cluster})
	}
	c.atRest = atRest
}

// untilProbe returns the time until the next probe if a cluster is at rest and has
// responded to the last probe, and zero otherwise.
func (m *Monitor) untilProbe(cluster client.ObjectKey) time.Duration {
	probes := m.Connections.GetHealthCheckingState(context.Background(), cluster)
	m.mu.Lock()
	defer m.mu.Unlock()
	if c := m.connected[cluster]; c == nil || !c.atRest || probes.ConsecutiveFailures > 0 {
		return 0
	}
	return probeAtRest - time.Since(probes.LastProbeTime)
}

// follow begins or ends the watch of a cluster if the connection has changed, and reports the end of an outage.
func (m *Monitor) follow(cluster client.ObjectKey) {
	config, err := m.Connections.GetRESTConfig(context.Background(), cluster)
	probeFailed := m.Connections.GetHealthCheckingState(context.Background(), cluster).ConsecutiveFailures > 0
	m.mu.Lock()
	defer m.mu.Unlock()
	if c := m.connected[cluster]; c != nil {
		if c.config == config {
			if c.probeFailed && !probeFailed {
				go c.recovered() // may block until the controllers have started
			}
			c.probeFailed = probeFailed
			return
		}
		c.stopWatch()
		delete(m.connected, cluster)
	}
	if err != nil || m.queue.ShuttingDown() {
		return
	}
	ctx, stop := context.WithCancel(ctrl.LoggerInto(context.Background(), ctrl.Log.WithValues("Cluster", cluster)))
	m.connected[cluster] = &connection{config: config, stopWatch: stop, recovered: func() { m.Recovered(ctx, cluster) }}
	go watchPods(ctx, config, func() { m.Changed(ctx, cluster) })
}

// queue is the work queue of the ClusterCache. Each item is a Cluster.
type queue struct {
	priorityqueue.PriorityQueue[ctrl.Request]
	monitor *Monitor
}

// AddWithOpts implements priorityqueue.PriorityQueue. An item with a delay is the next
// probe. Changes of a Cluster have no delay, and are never postponed.
func (q queue) AddWithOpts(options priorityqueue.AddOpts, clusters ...ctrl.Request) {
	for _, cluster := range clusters {
		o := options
		if o.After > 0 {
			o.After = max(o.After, q.monitor.untilProbe(cluster.NamespacedName))
		}
		q.PriorityQueue.AddWithOpts(o, cluster)
	}
}

// Done implements priorityqueue.PriorityQueue. The ClusterCache connects and disconnects
// only while it processes an item. Its events are no substitute: a deleted Cluster has none.
func (q queue) Done(cluster ctrl.Request) {
	q.monitor.follow(cluster.NamespacedName)
	q.PriorityQueue.Done(cluster)
}

// ShutDown implements priorityqueue.PriorityQueue.
func (q queue) ShutDown() {
	q.PriorityQueue.ShutDown()
	q.monitor.mu.Lock()
	defer q.monitor.mu.Unlock()
	for _, c := range q.monitor.connected {
		c.stopWatch()
	}
}
