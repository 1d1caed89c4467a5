package workload

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Server is an API server at an address of its own host.
type Server struct {
	Machine string
	// Address is host:port.
	Address string
	// Leaving is true if the API server may stop soon.
	Leaving bool
}

const (
	// detourLife is how long Connect uses a detour. Each observation renews or ends the detour before.
	detourLife = 2 * LongestObservation
	// stayingFirst is the head start of the servers that stay.
	stayingFirst = 300 * time.Millisecond
)

// detours are the connections that replace the control-plane endpoint, by cluster.
type detours struct {
	mu  sync.Mutex
	all map[client.ObjectKey]detour
}

type detour struct {
	cluster *Cluster
	until   time.Time
}

// replace sets the detour of a cluster. Nil ends the detour.
func (d *detours) replace(key client.ObjectKey, cluster *Cluster) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(d.all, func(k client.ObjectKey, old detour) bool { return k == key || now.After(old.until) })
	if cluster != nil {
		d.all[key] = detour{cluster, now.Add(detourLife)}
	}
}

func (d *detours) of(key client.ObjectKey) (*Cluster, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	found := d.all[key]
	return found.cluster, time.Now().Before(found.until)
}

// EndDetour lets Connect use the control-plane endpoint again.
func (c *Clusters) EndDetour(key client.ObjectKey) { c.detours.replace(key, nil) }

// Detour looks for a server that responds at its own address, with the credentials of config. From then on, Connect
// returns that connection, so that an action takes the same route as its observation.
func (c *Clusters) Detour(ctx context.Context, key client.ObjectKey, config *rest.Config, servers []Server) (*Cluster, error) {
	cluster, err := firstServer(ctx, key, config, servers)
	c.detours.replace(key, cluster)
	return cluster, err
}

// Via returns the Machine whose API server the Cluster uses, empty for the control-plane endpoint.
func (c *Cluster) Via() string { return c.via }

// firstServer asks all servers at the same time, because many networks drop these packets.
func firstServer(ctx context.Context, key client.ObjectKey, config *rest.Config, servers []Server) (*Cluster, error) {
	if len(servers) == 0 {
		return nil, errors.New("no Machine has an IP address in status.addresses")
	}
	ctx, cancel := ForCalls(ctx, 1)
	defer cancel()
	type answer struct {
		cluster *Cluster
		err     error
	}
	answers := make(chan answer, len(servers))
	for _, server := range servers {
		go func() {
			if server.Leaving {
				time.Sleep(stayingFirst)
			}
			cluster, err := atServer(ctx, key, config, server)
			answers <- answer{cluster, err}
		}()
	}
	var problems []string
	for range servers {
		a := <-answers
		if a.err == nil {
			return a.cluster, nil
		}
		problems = append(problems, a.err.Error())
	}
	slices.Sort(problems)
	return nil, errors.New(strings.Join(problems, "; "))
}

// atServer connects to one API server. The request needs etcd: an API server also runs without its member.
func atServer(ctx context.Context, key client.ObjectKey, endpoint *rest.Config, server Server) (*Cluster, error) {
	config := rest.CopyConfig(endpoint)
	if host, err := url.Parse(endpoint.Host); err == nil && config.ServerName == "" {
		// The certificate contains the endpoint, but not every address of the host.
		config.ServerName = host.Hostname()
	}
	config.Host = "https://" + server.Address
	c, err := NewClient(config)
	if err == nil {
		err = c.Get(ctx, client.ObjectKey{Name: SystemNamespace}, &corev1.Namespace{})
	}
	if err != nil {
		return nil, fmt.Errorf("%s of Machine %s: %w", server.Address, server.Machine, cause(err))
	}
	return &Cluster{key: key, client: c, config: config, via: server.Machine}, nil
}

// cause returns the error of the network without the request. The text becomes part of the status.
func cause(err error) error {
	var request *url.Error
	switch {
	case !errors.As(err, &request):
		return err
	case request.Timeout():
		return errors.New("no response in time")
	default:
		return request.Err
	}
}
