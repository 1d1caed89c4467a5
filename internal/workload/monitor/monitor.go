// Package monitor keeps a connection to each workload cluster, and notices changes with little memory and few
// requests (ADR 21).
package monitor

import (
	"context"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// probeInterval is the time between two probes of a connection, and probeAtRest the same for a cluster at rest.
	// After 60 seconds, client-go would send a second ping between two probes.
	probeInterval = 10 * time.Second
	probeAtRest   = 55 * time.Second
	// connectInterval is the time between two attempts to connect.
	connectInterval = 30 * time.Second
	// After withheldAfter failed probes in a row, the connection is not used, because each request would occupy a worker
	// until its timeout. A single probe can fail while a load balancer selects another server.
	withheldAfter = 2
	// After closedAfter failed probes, the kubeconfig is read again.
	closedAfter = 5
)

// Kubeconfigs reads the kubeconfigs of clusters.
type Kubeconfigs interface {
	GetRESTConfig(ctx context.Context, cluster client.ObjectKey) (*rest.Config, error)
}

// Monitor connects to the clusters whose control plane is an RKE2ControlPlane, probes the connections, and watches the
// static pods of the servers. Set the exported fields before the manager starts. A Monitor implements
// workload.Connections, and is safe for concurrent use.
type Monitor struct {
	// Clusters reads Clusters from a cache.
	Clusters    client.Reader
	Kubeconfigs Kubeconfigs
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter, empty for none.
	WatchFilter string
	// Pod has the namespace, name and UID of the manager's pod, nil if they are unknown. A cluster with this pod manages
	// itself, and is reached at the address of Management.
	Pod        *metav1.ObjectMeta
	Management *rest.Config
	// Grace is the duration of an outage after which the Sources get an event.
	Grace time.Duration
	// Changed is called if a static pod was created or deleted, or has changed its health
	// or labels. The context ends with the connection.
	Changed func(ctx context.Context, cluster client.ObjectKey)
	// Recovered is called if a probe succeeds after one that has failed.
	Recovered func(ctx context.Context, cluster client.ObjectKey)

	sources []chan event.GenericEvent
	// connecting has an element for each attempt to connect that counts for the limit.
	connecting chan struct{}

	mu       sync.Mutex
	queue    workqueue.TypedInterface[ctrl.Request]
	clusters map[client.ObjectKey]contact
}

// contact is what a Monitor knows about a cluster.
type contact struct {
	workload.Probes
	// connection is nil while there is none. refusal is then the text of a workload.Refusal, if that is the cause.
	connection *connection
	refusal    string
	// newKubeconfig is true if the Secret has changed since the last attempt to connect.
	newKubeconfig bool
	atRest        bool
	// hasNoAnswer is true if the last probe or attempt to connect has reached no server.
	hasNoAnswer bool
	// isAsked is true during a probe or an attempt to connect.
	isAsked bool
}

// due returns the time of the next probe or attempt to connect.
func (c contact) due() time.Time {
	switch {
	case c.newKubeconfig:
		return time.Time{}
	case c.connection == nil:
		return c.Last.Add(connectInterval)
	case c.atRest && c.Failures == 0:
		return c.Last.Add(probeAtRest)
	default:
		return c.Last.Add(probeInterval)
	}
}

// isWithheld reports whether the last probes forbid the use of a connection.
func (c contact) isWithheld() bool { return c.Failures >= withheldAfter }

// record counts the result of a probe or an attempt to connect.
func (c *contact) record(err error) {
	c.Last = time.Now()
	c.Failures++
	c.hasNoAnswer = utilnet.IsTimeout(err) || errors.As(err, new(*net.OpError))
	if err == nil {
		c.LastSuccess = c.Last
		c.Failures = 0
	}
}

// replace closes the connection, and uses another one, nil for none.
func (c *contact) replace(next *connection) {
	if c.connection != nil {
		c.connection.close()
	}
	c.connection = next
}

func (m *Monitor) contactOf(cluster client.ObjectKey) contact {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.clusters[cluster]
}

// update changes the contact of a cluster, and returns the result.
func (m *Monitor) update(cluster client.ObjectKey, change func(*contact)) contact {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.clusters == nil {
		m.clusters = map[client.ObjectKey]contact{}
	}
	c := m.clusters[cluster]
	change(&c)
	m.clusters[cluster] = c
	return c
}

// advance changes the contact of a cluster that the Monitor knows, and reconciles the cluster if it is now due earlier.
func (m *Monitor) advance(cluster client.ObjectKey, change func(*contact)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	c, known := m.clusters[cluster]
	if !known {
		return
	}
	before := c.due()
	change(&c)
	m.clusters[cluster] = c
	if c.due().Before(before) {
		m.queue.Add(ctrl.Request{NamespacedName: cluster})
	}
}

// SetAtRest records whether the control plane of a cluster is healthy and in the desired
// state. At the end of the rest, the cluster is probed immediately.
func (m *Monitor) SetAtRest(cluster client.ObjectKey, atRest bool) {
	m.advance(cluster, func(c *contact) { c.atRest = atRest })
}

// Probes returns the results of the probes of a cluster.
func (m *Monitor) Probes(cluster client.ObjectKey) workload.Probes {
	return m.contactOf(cluster).Probes
}

// usable returns the connection of a cluster. The error becomes part of the status, and therefore contains no number.
func (m *Monitor) usable(cluster client.ObjectKey) (*connection, error) {
	c, missing := m.contactOf(cluster), workload.ErrNotConnected
	if c.hasNoAnswer {
		missing = workload.ErrNoAnswer
	}
	switch {
	case c.refusal != "":
		return nil, fmt.Errorf("%w: %w", workload.ErrNotConnected, workload.Refusal(c.refusal))
	case c.connection == nil:
		return nil, missing
	case c.isWithheld():
		return nil, fmt.Errorf("%w: the last health probes failed", missing)
	default:
		return c.connection, nil
	}
}

// GetUncachedClient implements workload.Connections. The error wraps workload.ErrNotConnected.
func (m *Monitor) GetUncachedClient(_ context.Context, cluster client.ObjectKey) (client.Client, error) {
	c, err := m.usable(cluster)
	if err != nil {
		return nil, err
	}
	return c.client, nil
}

// GetRESTConfig implements workload.Connections. The error wraps workload.ErrNotConnected.
func (m *Monitor) GetRESTConfig(_ context.Context, cluster client.ObjectKey) (*rest.Config, error) {
	c, err := m.usable(cluster)
	if err != nil {
		return nil, err
	}
	return c.config, nil
}

// Reconcile begins to connect to a cluster or to probe the connection, if that is due. Reconcile does not wait for the
// answer: in a large outage, all workers would wait for timeouts, and no other cluster would get its turn.
func (m *Monitor) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	key, cluster := req.NamespacedName, &clusterv1.Cluster{}
	if err := m.Clusters.Get(ctx, key, cluster, client.UnsafeDisableDeepCopy); client.IgnoreNotFound(err) != nil {
		return ctrl.Result{}, fmt.Errorf("failed to read the Cluster: %w", err)
	}
	if !m.covers(cluster) {
		m.forget(key)
		return ctrl.Result{}, nil
	}
	if !ptr.Deref(cluster.Status.Initialization.InfrastructureProvisioned, false) {
		return ctrl.Result{}, nil
	}
	before := m.contactOf(key)
	if before.isAsked {
		return ctrl.Result{}, nil
	}
	if wait := time.Until(before.due()); wait > 0 {
		return ctrl.Result{RequeueAfter: wait}, nil
	}
	m.update(key, func(c *contact) { c.isAsked = true })
	go func() {
		defer m.queue.Add(req) // that reconcile also forgets a cluster that was deleted meanwhile
		defer m.update(key, func(c *contact) { c.isAsked = false })
		defer m.survive(ctx, key)
		m.ask(ctx, cluster, before)
	}()
	return ctrl.Result{}, nil
}

// survive counts a panic as a failure of one cluster, as controller-runtime does in a reconcile.
func (m *Monitor) survive(ctx context.Context, cluster client.ObjectKey) {
	if cause := recover(); cause != nil {
		err := fmt.Errorf("panic: %v", cause)
		ctrl.LoggerFrom(ctx).Error(err, "Failed to ask the workload cluster", "stack", string(debug.Stack()))
		m.update(cluster, func(c *contact) { c.record(err) })
	}
}

// ask connects to a cluster or probes the connection, and reports what has changed.
func (m *Monitor) ask(ctx context.Context, cluster *clusterv1.Cluster, before contact) {
	key := client.ObjectKeyFromObject(cluster)
	switch {
	case before.connection != nil && !before.newKubeconfig:
		m.probe(ctx, key, before.connection)
	case before.Failures > 0: // the attempts of an outage are distributed already, and must not delay a new cluster
		m.connect(ctx, key)
	default:
		m.connectInTurn(ctx, key)
	}
	after := m.contactOf(key)
	showConnection(key, after.connection != nil)
	graceEnds := after.LastSuccess.Add(m.Grace)
	hasOutlastedGrace := before.Last.Before(graceEnds) && !after.Last.Before(graceEnds)
	outageBegins := after.connection != nil && after.isWithheld() && !before.isWithheld()
	switch {
	case after.connection != before.connection, after.refusal != before.refusal, outageBegins, hasOutlastedGrace:
		m.report(ctx, cluster)
	case before.Failures > 0 && after.Failures == 0:
		m.Recovered(ctx, key)
	}
}

// connectInTurn limits the simultaneous attempts. After a restart, unreachable clusters have no failure yet, so an attempt
// that gets no answer makes room for the next one.
func (m *Monitor) connectInTurn(ctx context.Context, cluster client.ObjectKey) {
	m.connecting <- struct{}{}
	leave := sync.OnceFunc(func() { <-m.connecting })
	defer leave()
	defer time.AfterFunc(longestTurn, leave).Stop()
	m.connect(ctx, cluster)
}

// covers reports whether a Cluster needs a connection. A Cluster that was not found is empty.
func (m *Monitor) covers(cluster *clusterv1.Cluster) bool {
	_, isRKE2 := scope.ControlPlaneOf(cluster)
	return isRKE2 && (m.WatchFilter == "" || cluster.Labels[clusterv1.WatchLabel] == m.WatchFilter)
}

// forget leaves a cluster that is being asked to the reconcile after the answer.
func (m *Monitor) forget(cluster client.ObjectKey) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if c, known := m.clusters[cluster]; known && !c.isAsked {
		c.replace(nil)
		delete(m.clusters, cluster)
		forgetMetrics(cluster)
	}
}
