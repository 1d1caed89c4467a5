package connect

import (
	"context"

	"github.com/drover-project/drover/internal/input/address"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload"
)

// OpenEndpoint returns a Session that uses the control-plane endpoint, also during a detour.
func (c *Connector) OpenEndpoint(ctx context.Context, s *scope.Scope) (*Session, error) {
	w, err := c.Clusters.Endpoint(ctx, s.ClusterKey())
	if err != nil {
		return nil, err
	}
	return &Session{Workload: w, connector: c, scope: s}, nil
}

// OpenDetour returns a Session that uses the API server of one server. Until the detour ends, Open does the same. The
// network must permit connections to port 6443 of the servers.
func (c *Connector) OpenDetour(ctx context.Context, s *scope.Scope) (*Session, error) {
	// The Monitor has no configuration while the endpoint is down.
	config, err := c.Kubeconfigs.GetRESTConfig(ctx, s.ClusterKey())
	if err != nil {
		return nil, err
	}
	var servers []workload.Server
	for name, m := range s.Machines {
		for _, host := range scope.Addresses(m) {
			servers = append(servers, workload.Server{Machine: name, Address: address.WithPort(host, apiServerPort), Leaving: !m.DeletionTimestamp.IsZero()})
		}
	}
	w, err := c.Clusters.Detour(ctx, s.ClusterKey(), config, servers)
	if err != nil {
		return nil, err
	}
	return &Session{Workload: w, connector: c, scope: s}, nil
}
