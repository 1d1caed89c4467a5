package etcd

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// largestMessage limits a reply of a member. etcd sends a snapshot in parts of 32 KiB.
const largestMessage = 256 << 10

const (
	// Port is etcd's client port.
	Port = 2379
	// idleLife is how long the client of an idle member is kept.
	idleLife = 2 * time.Minute
)

// Pool contains the connections to etcd members, separate for each cluster. A
// Pool is safe for concurrent use.
type Pool struct {
	now func() time.Time

	mu       sync.Mutex
	clusters map[string]*Cluster
}

// NewPool returns an empty pool. now is the clock, nil means the wall clock.
func NewPool(now func() time.Time) *Pool {
	if now == nil {
		now = time.Now
	}
	return &Pool{now: now, clusters: map[string]*Cluster{}}
}

// Cluster returns access to the etcd members of a cluster. uid is the UID of the
// Cluster object, because names can be reused. If the CA has changed, all
// existing connections are closed. The routes, at least one, apply to new
// connections, and the first route is preferred.
func (p *Pool) Cluster(uid string, ca CA, routes ...Route) (*Cluster, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.closeIdle()
	print := ca.fingerprint()
	if c, ok := p.clusters[uid]; ok {
		if c.fingerprint == print {
			c.use(routes)
			return c, nil
		}
		c.close()
		delete(p.clusters, uid)
	}
	issuer, err := newIssuer(ca, p.now)
	if err != nil {
		return nil, err
	}
	c := &Cluster{now: p.now, fingerprint: print, issuer: issuer, routes: routes, conns: map[string]*pooled{}, paths: map[string]model.Path{}, used: p.now()}
	p.clusters[uid] = c
	return c, nil
}

// Forget closes all connections of a cluster.
func (p *Pool) Forget(uid string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c, ok := p.clusters[uid]; ok {
		c.close()
		delete(p.clusters, uid)
	}
}

// CloseUnused closes the connections of a cluster that no call uses. Call
// CloseUnused if the next call is minutes away: thousands of open tunnels would
// need gigabytes of memory after a restart.
func (p *Pool) CloseUnused(uid string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if c, ok := p.clusters[uid]; ok {
		c.closeIf(func(conn *pooled) bool { return conn.calls == 0 })
	}
}

// Start implements manager.Runnable: it closes idle connections until the
// context ends, and then all.
func (p *Pool) Start(ctx context.Context) error {
	tick := time.NewTicker(idleLife / 2)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
			p.mu.Lock()
			p.closeIdle()
			p.mu.Unlock()
		case <-ctx.Done():
			p.mu.Lock()
			defer p.mu.Unlock()
			for uid, c := range p.clusters {
				c.close()
				delete(p.clusters, uid)
			}
			return nil
		}
	}
}

// closeIdle closes idle connections. The client certificate of a cluster is
// removed with its last connection.
func (p *Pool) closeIdle() {
	before := p.now().Add(-idleLife)
	for uid, c := range p.clusters {
		if c.closeIdle(before) {
			delete(p.clusters, uid)
		}
	}
}

// Cluster provides access to the etcd members of one cluster. Members are
// identified by their node, or by a MachineTarget.
type Cluster struct {
	now         func() time.Time
	fingerprint string
	issuer      *issuer

	mu     sync.Mutex
	routes []Route
	conns  map[string]*pooled
	used   time.Time
	// paths are the routes of the connections by node.
	paths map[string]model.Path
}

type pooled struct {
	*link
	used time.Time
	// calls is the number of current calls.
	calls int
}

func (c *Cluster) use(routes []Route) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.routes = routes
	c.used = c.now()
}

// begin returns the connection to a node's member for one call. gRPC connects with
// the first call. Call end after the call.
func (c *Cluster) begin(node string, t workload.Timeouts) (conn *pooled, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	conn, ok := c.conns[node]
	if !ok {
		opened, err := c.connect(node, t)
		if err != nil {
			return nil, err
		}
		conn = &pooled{link: opened}
		c.conns[node] = conn
	}
	conn.used = c.now()
	conn.calls++
	return conn, nil
}

func (c *Cluster) end(conn *pooled) {
	c.mu.Lock()
	defer c.mu.Unlock()
	conn.calls--
}

// connect returns a new connection to a node's member.
func (c *Cluster) connect(node string, t workload.Timeouts) (*link, error) {
	l := &link{}
	opened, err := grpc.NewClient("passthrough:///"+node,
		grpc.WithTransportCredentials(notedHandshake{credentials.NewTLS(c.issuer.tlsConfig()), l}),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
			conn, err := c.open(workload.WithTimeouts(ctx, t), node)
			l.note(err)
			return conn, err
		}),
		grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(largestMessage)),
		grpc.WithMaxHeaderListSize(largestMessage),
		// An idle tunnel occupies 1 MB, but must last while another member times out, and for the 15 seconds between two
		// observations of a rollout: a new one takes five round trips.
		grpc.WithIdleTimeout(2*t.Total()),
		grpc.WithDisableServiceConfig(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: t.Total()}),
		// Without pings, a tunnel to a failed node would appear open for minutes. etcd
		// allows an interval of 5 seconds or more.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: t.Call}),
	)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", Describe(node), err)
	}
	l.ClientConn = opened
	return l, nil
}

func (c *Cluster) open(ctx context.Context, node string) (net.Conn, error) {
	c.mu.Lock()
	routes := c.routes
	c.mu.Unlock()
	conn, path, err := dialFirst(ctx, routes, node)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.paths[node] = path
	return conn, nil
}

// Path returns the route of the last connection to a node's member, empty if
// there was none.
func (c *Cluster) Path(node string) model.Path {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.paths[node]
}

// drop closes a failed connection, unless the connection was replaced in the
// meantime.
func (c *Cluster) drop(node string, bad *pooled) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conns[node] == bad {
		delete(c.conns, node)
	}
	_ = bad.Close()
}

func (c *Cluster) close() { c.closeIf(func(*pooled) bool { return true }) }

// closeIf closes the selected connections.
func (c *Cluster) closeIf(selected func(*pooled) bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for node, conn := range c.conns {
		if selected(conn) {
			_ = conn.Close()
			delete(c.conns, node)
		}
	}
}

// closeIdle closes idle connections, and reports whether the cluster itself is
// idle.
func (c *Cluster) closeIdle(before time.Time) bool {
	c.closeIf(func(conn *pooled) bool { return conn.used.Before(before) })
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.conns) == 0 && c.used.Before(before)
}
