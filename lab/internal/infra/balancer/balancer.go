// Package balancer is a TCP load balancer like those of clouds. The load balancer checks the health of backends, sends
// new connections only to healthy backends, and drains excluded backends.
package balancer

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// Check returns nil if the backend at the address is healthy. Check is called repeatedly, with a deadline.
type Check func(ctx context.Context, address netip.AddrPort) error

// Service is one port of a load balancer.
type Service struct {
	// Listen is the address and port of the load balancer. With port 0, the system chooses a port.
	Listen netip.AddrPort
	// Port is the port of the backends.
	Port  uint16
	Check Check
}

// Backend is a server behind the load balancer.
type Backend struct {
	Name string
	IP   netip.Addr
	// Excluded backends get no new connections. Existing connections are closed after Timing.Grace.
	Excluded bool
}

// Timing configures health checks and timeouts.
type Timing struct {
	// Interval is the time between two health checks of a backend.
	Interval time.Duration
	// Timeout limits one health check.
	Timeout time.Duration
	// Fall is the number of consecutive failures after which a backend is unhealthy.
	Fall int
	// Grace is the time after which the connections of an excluded backend are closed.
	Grace time.Duration
	// Dial limits the attempt to connect to one backend.
	Dial time.Duration
}

// DefaultTiming is faster than most clouds, to shorten the runs of the lab.
var DefaultTiming = Timing{
	Interval: time.Second,
	Timeout:  2 * time.Second,
	Fall:     2,
	Grace:    3 * time.Second,
	Dial:     time.Second,
}

// Status is the state of one backend behind one port.
type Status struct {
	Name     string
	Address  netip.AddrPort
	Healthy  bool
	Excluded bool
	// Open is the number of open connections, Total the number of all connections.
	Open  int
	Total int64
	// LastError is the error of the last health check, empty after a success.
	LastError string
}

// Balancer is a running load balancer.
type Balancer struct {
	ctx      context.Context
	cancel   context.CancelFunc
	timing   Timing
	services []*service
	valve    *valve
	group    sync.WaitGroup
}

// New starts a load balancer without backends.
func New(services []Service, timing Timing) (*Balancer, error) {
	ctx, cancel := context.WithCancel(context.Background())
	b := &Balancer{ctx: ctx, cancel: cancel, timing: timing, valve: newValve()}
	for _, s := range services {
		listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", s.Listen.String())
		if err != nil {
			b.Close()
			return nil, fmt.Errorf("load balancer: %w", err)
		}
		running := &service{Service: s, Balancer: b, listener: listener, targets: map[string]*target{}}
		b.services = append(b.services, running)
		b.group.Go(running.accept)
	}
	return b, nil
}

// Close ends the load balancer and all connections.
func (b *Balancer) Close() {
	b.cancel()
	for _, s := range b.services {
		s.close()
	}
	b.group.Wait()
}

// SetBackends replaces the list of backends. A backend with the same name and address keeps its state. The connections
// of removed backends are closed.
func (b *Balancer) SetBackends(backends []Backend) {
	for _, s := range b.services {
		s.setBackends(backends)
	}
}

// SetBlackhole starts or ends a fault: the load balancer accepts connections and data without forwarding any, as if the
// network lost every packet. Health checks continue.
func (b *Balancer) SetBlackhole(on bool) { b.valve.set(!on) }

// Addresses returns the addresses of the services in order.
func (b *Balancer) Addresses() []netip.AddrPort {
	var out []netip.AddrPort
	for _, s := range b.services {
		out = append(out, s.listener.Addr().(*net.TCPAddr).AddrPort())
	}
	return out
}

// Status returns the state of every backend of every service, by port and name.
func (b *Balancer) Status() []Status {
	var out []Status
	for _, s := range b.services {
		out = append(out, s.status()...)
	}
	return out
}

// service is one listening port with its targets.
type service struct {
	Service
	*Balancer
	listener net.Listener

	mu      sync.Mutex
	targets map[string]*target
}

func (s *service) setBackends(backends []Backend) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ctx.Err() != nil {
		return
	}
	wanted := map[string]bool{}
	for _, backend := range backends {
		wanted[backend.Name] = true
		address := netip.AddrPortFrom(backend.IP, s.Port)
		if t, ok := s.targets[backend.Name]; ok {
			if t.address == address {
				t.setExcluded(backend.Excluded, s.timing.Grace)
				continue
			}
			t.stop()
		}
		t := newTarget(s.ctx, backend.Name, address)
		t.setExcluded(backend.Excluded, s.timing.Grace)
		s.targets[backend.Name] = t
		s.group.Go(func() { t.watchHealth(s.Check, s.timing) })
	}
	for name, t := range s.targets {
		if !wanted[name] {
			t.stop()
			delete(s.targets, name)
		}
	}
}

func (s *service) status() []Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []Status
	for _, name := range slices.Sorted(maps.Keys(s.targets)) {
		out = append(out, s.targets[name].status())
	}
	return out
}

func (s *service) close() {
	_ = s.listener.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.targets {
		t.stop()
	}
}

func (s *service) accept() {
	for {
		client, err := s.listener.Accept()
		if s.ctx.Err() != nil {
			return
		}
		if err != nil {
			// The process may have too many open files, for example. The next attempt may succeed.
			select {
			case <-s.ctx.Done():
				return
			case <-time.After(10 * time.Millisecond):
				continue
			}
		}
		s.group.Go(func() { s.serve(client) })
	}
}

// serve forwards one client to the usable target with the fewest connections. If the target is unreachable, serve tries
// the next one immediately.
func (s *service) serve(client net.Conn) {
	if err := s.valve.pass(s.ctx); err != nil {
		reset(client)
		return
	}
	for _, t := range s.usable() {
		dialer := net.Dialer{Timeout: s.timing.Dial}
		server, err := dialer.DialContext(s.ctx, "tcp", t.address.String())
		if err != nil {
			t.noteDialError(err)
			continue
		}
		if !t.join(client, server, s.valve) {
			_ = server.Close()
			continue
		}
		return
	}
	reset(client)
}

func (s *service) usable() []*target {
	s.mu.Lock()
	defer s.mu.Unlock()
	open := map[*target]int{}
	var found []*target
	for _, name := range slices.Sorted(maps.Keys(s.targets)) {
		t := s.targets[name]
		if status := t.status(); status.Healthy && !status.Excluded {
			found, open[t] = append(found, t), status.Open
		}
	}
	slices.SortStableFunc(found, func(a, b *target) int { return open[a] - open[b] })
	return found
}
