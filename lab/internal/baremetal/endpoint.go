package baremetal

import (
	"context"
	"fmt"
	"net/http"
	"net/netip"

	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/machine"
)

// Endpoint is the address for the control plane of a cluster of bare-metal hosts. The address belongs to kube-vip, or to
// ServeEndpoint.
var Endpoint = netip.AddrFrom4([4]byte{10, 77, 255, 10})

const (
	apiPort        = 6443
	supervisorPort = 9345
)

// ServeEndpoint stands in for kube-vip until ctx ends: connections to Endpoint lead to a machine whose API server
// responds. As with kube-vip, the label that excludes a Node from load balancers has no effect.
func ServeEndpoint(ctx context.Context, machines *machine.Manager) error {
	if err := machines.AddAddress(Endpoint); err != nil {
		return err
	}
	responds := balancer.HTTPS("/readyz", http.StatusOK, http.StatusUnauthorized, http.StatusForbidden)
	check := func(ctx context.Context, host netip.AddrPort) error {
		return responds(ctx, netip.AddrPortFrom(host.Addr(), apiPort))
	}
	var services []balancer.Service
	for _, port := range []uint16{apiPort, supervisorPort} {
		services = append(services, balancer.Service{Listen: netip.AddrPortFrom(Endpoint, port), Port: port, Check: check})
	}
	started, err := balancer.New(services, balancer.DefaultTiming)
	if err != nil {
		return fmt.Errorf("endpoint of bare-metal hosts: %w", err)
	}
	go func() {
		defer started.Close()
		for range machines.Watch(ctx) {
			var backends []balancer.Backend
			for _, info := range machines.List() {
				if info.State == machine.Running {
					backends = append(backends, balancer.Backend{Name: info.Name, IP: info.IP})
				}
			}
			started.SetBackends(backends)
		}
	}()
	return nil
}
