package etcd_test

import (
	"context"
	"net"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
)

func TestIdleConnectionsAreClosed(t *testing.T) {
	g := NewWithT(t)
	c := etcdtest.Start(t, 1)
	now := time.Now()
	pool := etcd.NewPool(func() time.Time { return now })
	before := c.Dialled("n0")
	for range 3 {
		_, err := c.Access(pool).Status(t.Context(), "n0")
		g.Expect(err).NotTo(HaveOccurred())
	}
	g.Expect(c.Dialled("n0")).To(Equal(before+1), "one connection serves all calls")

	now = now.Add(10 * time.Minute)
	_, err := pool.Cluster("other", c.CA, c.Route())
	g.Expect(err).NotTo(HaveOccurred())
	_, err = c.Access(pool).Status(t.Context(), "n0")
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(c.Dialled("n0")).To(Equal(before + 2))
}

// A tunnel holds 1 MB and a dozen goroutines for as long as it is open: 1,000
// control planes at rest must not have 3,000 of them.
func TestUnusedTunnelIsClosed(t *testing.T) {
	g := NewWithT(t)
	c := etcdtest.Start(t, 1)
	route, closed := c.Route(), make(chan struct{}, 2)
	route.Dial = func(ctx context.Context, node string) (net.Conn, error) {
		conn, err := c.Dial(ctx, node)
		return tunnel{Conn: conn, closed: closed}, err
	}
	access, err := etcd.NewPool(time.Now).Cluster("uid-1", c.CA, route)
	g.Expect(err).NotTo(HaveOccurred())
	ctx := workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: 3 * time.Second, Call: 2 * time.Second})
	for range 2 {
		_, err = access.Status(ctx, "n0")
		g.Expect(err).NotTo(HaveOccurred())
		select {
		case <-closed:
		case <-time.After(time.Minute):
			t.Fatal("the tunnel is open although nobody uses it")
		}
	}
}

// After a restart, all control planes are observed within seconds.
func TestUnusedConnectionsAreClosedOnRequest(t *testing.T) {
	g := NewWithT(t)
	c := etcdtest.Start(t, 1)
	route, closed := c.Route(), make(chan struct{}, 1)
	dial := route.Dial
	route.Dial = func(ctx context.Context, node string) (net.Conn, error) {
		conn, err := dial(ctx, node)
		return tunnel{Conn: conn, closed: closed}, err
	}
	pool := etcd.NewPool(time.Now)
	access, err := pool.Cluster("uid-1", c.CA, route)
	g.Expect(err).NotTo(HaveOccurred())
	_, err = access.Status(t.Context(), "n0")
	g.Expect(err).NotTo(HaveOccurred())
	pool.CloseUnused("uid-1")
	g.Expect(closed).To(Receive(), "the connection is closed when CloseUnused returns")
	g.Expect(access.Status(t.Context(), "n0")).To(HaveField("Version", Not(BeEmpty())), "the next call connects again")
}

// tunnel reports that it was closed.
type tunnel struct {
	net.Conn
	closed chan<- struct{}
}

// Close implements net.Conn.
func (t tunnel) Close() error {
	defer func() { t.closed <- struct{}{} }()
	return t.Conn.Close()
}
