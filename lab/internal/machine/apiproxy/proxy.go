package apiproxy

import (
	"context"
	"io"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// dialer sends no keep-alive probes: behind kube-proxy, only the pod can find out that a host is gone.
var dialer = net.Dialer{Timeout: time.Second, KeepAlive: -1}

// proxy forwards each connection to the first endpoint that accepts. A connection stays open when its endpoint leaves
// the Service.
type proxy struct {
	isLocal func(netip.AddrPort) bool

	mu sync.Mutex
	// endpoints are the other servers, oldest first, and then this server.
	endpoints []netip.AddrPort
	// local contains the connections to this server.
	local map[net.Conn]struct{}
}

func newProxy(isLocal func(netip.AddrPort) bool) *proxy {
	return &proxy{isLocal: isLocal, local: map[net.Conn]struct{}{}}
}

// setEndpoints replaces the endpoints. If another server is new, the connections to this server end, so that the pods of
// the first server go through another server, too.
func (p *proxy) setEndpoints(endpoints []netip.AddrPort) {
	var others, own []netip.AddrPort
	// Later machines have higher addresses.
	for _, e := range slices.SortedFunc(slices.Values(endpoints), netip.AddrPort.Compare) {
		if p.isLocal(e) {
			own = append(own, e)
		} else {
			others = append(others, e)
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.ContainsFunc(others, func(e netip.AddrPort) bool { return !slices.Contains(p.endpoints, e) }) {
		for conn := range p.local {
			_ = conn.Close()
		}
	}
	p.endpoints = slices.Concat(others, own)
}

// serve returns when the listener fails.
func (p *proxy) serve(listener net.Listener) error {
	for {
		pod, err := listener.Accept()
		if err != nil {
			return err
		}
		go p.forward(pod)
	}
}

func (p *proxy) forward(pod net.Conn) {
	defer func() { _ = pod.Close() }()
	server := p.connect()
	if server == nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, pod)
		_ = server.Close()
	}()
	_, _ = io.Copy(pod, server)
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.local, server)
}

// connect returns nil if no endpoint accepts.
func (p *proxy) connect() net.Conn {
	p.mu.Lock()
	endpoints := p.endpoints
	p.mu.Unlock()
	for _, e := range endpoints {
		server, err := dialer.DialContext(context.Background(), "tcp", e.String())
		if err != nil {
			continue
		}
		if p.isLocal(e) {
			p.mu.Lock()
			p.local[server] = struct{}{}
			p.mu.Unlock()
		}
		return server
	}
	return nil
}
