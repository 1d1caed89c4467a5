// Package fleet serves many workload clusters from one process, for load tests of
// control-plane providers.
//
// The API server of the clusters is the in-memory one of Cluster API's own load
// tests, with the discovery of a real one. Kubelets, etcd members and RKE2's supervisors are simulated as far as
// control-plane providers use them.
package fleet

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/netip"
	"path"
	"strings"
	"sync"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	inmemory "sigs.k8s.io/cluster-api/test/infrastructure/inmemory/pkg/runtime"
	inmemoryapi "sigs.k8s.io/cluster-api/test/infrastructure/inmemory/pkg/server/api"
)

// Options configures a Fleet.
type Options struct {
	// Latency is added to each round trip.
	Latency time.Duration
	// Discovery answers all requests that are not about objects, including health probes.
	Discovery http.Handler
	// Real starts a real API server for each cluster, nil for none. Its requests have no latency and are not counted,
	// and its Machines can't be powered off.
	Real *APIServers
}

// Fleet contains the workload clusters. A Fleet is safe for concurrent use.
type Fleet struct {
	options Options
	objects inmemory.Manager
	api     http.Handler

	requests requests

	mu       sync.RWMutex
	created  int // clusters, which also counts those that were deleted
	clusters map[string]*cluster
	machines map[string]*cluster
	networks map[netip.Prefix]*cluster
}

// New starts a Fleet without clusters. Each listener must accept connections to all
// loopback addresses, and serves API servers, supervisors and kubelets. The Fleet ends with ctx.
func New(ctx context.Context, o Options, listeners ...net.Listener) (*Fleet, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme)); err != nil {
		return nil, err
	}
	f := &Fleet{
		objects: inmemory.NewManager(scheme), options: o,
		clusters: map[string]*cluster{}, machines: map[string]*cluster{}, networks: map[netip.Prefix]*cluster{},
	}
	if err := f.objects.Start(ctx); err != nil {
		return nil, fmt.Errorf("start the API servers: %w", err)
	}
	nodes, err := f.objects.GetCache().GetInformer(ctx, &corev1.Node{})
	if err == nil {
		err = nodes.AddEventHandler(removals{f})
	}
	if err != nil {
		return nil, fmt.Errorf("watch Nodes: %w", err)
	}
	f.api = inmemoryapi.NewAPIServerHandler(f.objects, logr.Discard(), func(host string) (string, error) {
		c, err := f.at(host)
		if err != nil {
			return "", err
		}
		return c.name, nil
	})
	f.listen(ctx, listeners)
	return f, nil
}

func (f *Fleet) listen(ctx context.Context, listeners []net.Listener) {
	server := &http.Server{
		Handler:     http.HandlerFunc(f.serve),
		TLSConfig:   &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: f.certificate},
		ErrorLog:    log.New(io.Discard, "", 0),
		BaseContext: func(net.Listener) context.Context { return ctx },
	}
	for _, listener := range listeners {
		go func() { _ = server.ServeTLS(gate{listener, f}, "", "") }()
	}
	context.AfterFunc(ctx, func() { _ = server.Close() })
}

// at returns the cluster with an address, which may have a port.
func (f *Fleet) at(address string) (*cluster, error) {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	ip, err := netip.ParseAddr(address)
	if err != nil {
		return nil, err
	}
	f.mu.RLock()
	defer f.mu.RUnlock()
	if c, ok := f.networks[network(ip)]; ok {
		return c, nil
	}
	return nil, fmt.Errorf("no cluster has the address %s", address)
}

// network returns the network of the cluster with an address. Each cluster has 256
// loopback addresses.
func network(address netip.Addr) netip.Prefix {
	return netip.PrefixFrom(address.Unmap(), 24).Masked()
}

func (f *Fleet) certificate(info *tls.ClientHelloInfo) (*tls.Certificate, error) {
	c, err := f.at(info.Conn.LocalAddr().String())
	if err != nil {
		return nil, err
	}
	return &c.serving, nil
}

func (f *Fleet) serve(w http.ResponseWriter, r *http.Request) {
	f.requests.count(r)
	switch {
	case r.URL.Path == "/ping":
		_, _ = io.WriteString(w, "pong")
	case strings.HasSuffix(r.URL.Path, "/portforward"):
		f.portForward(w, r, path.Base(path.Dir(r.URL.Path)))
	case strings.HasPrefix(r.URL.Path, "/portForward/"): // a real API server asks the kubelet
		f.portForward(w, r, path.Base(r.URL.Path))
	case !isAboutObjects(r):
		f.options.Discovery.ServeHTTP(w, r)
	default:
		f.api.ServeHTTP(w, r)
	}
}

// Endpoint returns the address of a cluster's API server. A cluster that does not
// exist is created, and refuses connections until Boot starts the first server.
func (f *Fleet) Endpoint(name string) netip.Addr {
	f.mu.Lock()
	defer f.mu.Unlock()
	c, ok := f.clusters[name]
	if !ok {
		first := netip.AddrFrom4([4]byte{127, byte(128 + f.created/256), byte(f.created % 256), 0})
		c = &cluster{
			name: name, network: network(first), free: first.Next().Next(), machines: map[string]netip.Addr{},
			members: membership{nodes: map[uint64]string{}},
		}
		f.created++
		f.clusters[name], f.networks[c.network] = c, c
		f.objects.AddResourceGroup(name)
	}
	return c.network.Addr().Next()
}

// Delete removes a cluster. A cluster that does not exist is not an error.
func (f *Fleet) Delete(name string) {
	_ = f.Reach(name, true) // only the begin of an outage can fail
	f.mu.Lock()
	defer f.mu.Unlock()
	if c, ok := f.clusters[name]; ok {
		delete(f.clusters, name)
		delete(f.networks, c.network)
		f.objects.DeleteResourceGroup(name)
	}
}
