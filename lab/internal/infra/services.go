package infra

import (
	"context"
	"net/http"
	"net/netip"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/infra/balancer"
)

// servicesOf returns the ports on which a load balancer listens.
func servicesOf(spec labv1.LoadBalancer, address netip.Addr) []balancer.Service {
	if spec.VirtualAddress {
		return nil
	}
	var services []balancer.Service
	for _, port := range portsOf(spec) {
		services = append(services, balancer.Service{
			Listen: netip.AddrPortFrom(address, uint16(port)), Port: uint16(port), Check: serverCheck(spec, port),
		})
	}
	return services
}

// healthCheck returns the health check for a port. The check has no credentials. Unless the API server allows anonymous
// requests, the answer is 401, which proves that the process answers, and says nothing about etcd.
func healthCheck(spec labv1.LoadBalancer, port int32) balancer.Check {
	switch {
	case spec.CheckOnlyPort:
	case port == apiPort:
		return balancer.HTTPS("/readyz", http.StatusOK, http.StatusUnauthorized, http.StatusForbidden)
	case port == 9345:
		return balancer.HTTPS("/ping")
	}
	return balancer.TCP()
}

// serverCheck returns the health check of a server for connections to the port.
func serverCheck(spec labv1.LoadBalancer, port int32) balancer.Check {
	if spec.HealthCheckPort == 0 {
		return healthCheck(spec, port)
	}
	check := healthCheck(spec, spec.HealthCheckPort)
	return func(ctx context.Context, server netip.AddrPort) error {
		return check(ctx, netip.AddrPortFrom(server.Addr(), uint16(spec.HealthCheckPort)))
	}
}
