package fleet

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"net/netip"
	"sync"
	"time"
)

// etcdPort is the port at which etcd serves clients.
const etcdPort = 2379

// Reach makes a cluster reachable or unreachable. An unreachable cluster accepts connections, also at the port of etcd,
// and sends no data. A client therefore waits until its timeout, as it does if a network is down.
func (f *Fleet) Reach(name string, reachable bool) error {
	f.mu.RLock()
	c, ok := f.clusters[name]
	f.mu.RUnlock()
	if !ok || c.cut == !reachable {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cut = !reachable
	if reachable {
		c.traffic.Unlock()
		for _, listener := range c.silent {
			_ = listener.Close()
		}
		c.silent = nil
		return nil
	}
	c.traffic.Lock()
	for _, address := range c.servers {
		listener, err := net.ListenTCP("tcp4", net.TCPAddrFromAddrPort(netip.AddrPortFrom(address, etcdPort)))
		if err != nil {
			return fmt.Errorf("make cluster %s unreachable: %w", name, err)
		}
		c.silent = append(c.silent, listener)
	}
	return nil
}

// gate closes connections to clusters without a server, and stops the traffic of
// unreachable clusters.
type gate struct {
	net.Listener
	fleet *Fleet
}

// Accept implements net.Listener.
func (g gate) Accept() (net.Conn, error) {
	for {
		conn, err := g.Listener.Accept()
		if err != nil {
			return nil, err
		}
		switch c, err := g.fleet.at(conn.LocalAddr().String()); {
		case err != nil || !c.started.Load():
			_ = conn.Close()
		case !c.traffic.TryRLock():
			go ignore(conn)
		default:
			c.traffic.RUnlock()
			return withLatency(gated{conn, &c.traffic}, g.fleet.options.Latency), nil
		}
	}
}

// ignore sends nothing until the client gives up. If the attempts of a long outage stayed open, the process would run
// out of files, and reachable clusters could accept no connection either.
func ignore(conn net.Conn) {
	_, _ = io.Copy(io.Discard, conn)
	_ = conn.Close()
}

type gated struct {
	net.Conn
	traffic *sync.RWMutex
}

// Read implements net.Conn.
func (c gated) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.pass()
	return n, err
}

// Write implements net.Conn.
func (c gated) Write(b []byte) (int, error) {
	c.pass()
	return c.Conn.Write(b)
}

// pass returns when the cluster is reachable.
func (c gated) pass() {
	c.traffic.RLock()
	defer c.traffic.RUnlock()
}

// withLatency returns a connection whose data arrive later. As in a real network, the
// writer does not wait.
func withLatency(conn net.Conn, latency time.Duration) net.Conn {
	if latency == 0 {
		return conn
	}
	return &distant{Conn: conn, latency: latency}
}

type distant struct {
	net.Conn
	latency time.Duration

	mu sync.Mutex
	// last is closed when the last write has arrived.
	last chan struct{}
}

// Write implements net.Conn. Only Read reports a lost connection.
func (c *distant) Write(b []byte) (int, error) {
	data := bytes.Clone(b)
	c.later(func() { _, _ = c.Conn.Write(data) })
	return len(b), nil
}

// SetWriteDeadline implements net.Conn. A write never waits, and needs no deadline.
func (*distant) SetWriteDeadline(time.Time) error { return nil }

// Close implements net.Conn.
func (c *distant) Close() error {
	c.later(func() { _ = c.Conn.Close() })
	return nil
}

// later calls do after the latency, and after all earlier calls.
func (c *distant) later(do func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	previous, done := c.last, make(chan struct{})
	c.last = done
	time.AfterFunc(c.latency, func() {
		defer close(done)
		if previous != nil {
			<-previous
		}
		do()
	})
}
