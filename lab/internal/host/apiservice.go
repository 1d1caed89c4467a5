package host

import (
	"context"
	"fmt"
	"math"
	"net/netip"

	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"

	"github.com/drover-project/drover/lab/internal/infra/balancer"
	"github.com/drover-project/drover/lab/internal/management"
)

// The Service at which pods reach the API servers. Its EndpointSlice has the same name.
const (
	serviceName = "kubernetes"
	servicePort = 443
)

// startAPIService serves the address of the Service until ctx ends. Like kube-proxy, the result checks no health and
// closes no connection. So a pod stays connected to a leaving server for as long as its API server runs.
func (h *host) startAPIService(ctx context.Context, address netip.Addr) (*balancer.Balancer, error) {
	if err := h.lab.machines.AddAddress(address); err != nil {
		return nil, err
	}
	timing := balancer.DefaultTiming
	timing.Grace = math.MaxInt64
	b, err := balancer.New([]balancer.Service{{
		Listen: netip.AddrPortFrom(address, servicePort),
		Port:   management.Port,
		Check:  func(context.Context, netip.AddrPort) error { return nil },
	}}, timing)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, b.Close)
	return b, nil
}

// followAPIService forwards the address of a cluster's Service to its current endpoints, until ctx ends.
func (h *host) followAPIService(ctx context.Context, cluster *rest.Config) error {
	api, err := kubernetes.NewForConfig(cluster)
	if err != nil {
		return err
	}
	service, err := api.CoreV1().Services(metav1.NamespaceDefault).Get(ctx, serviceName, metav1.GetOptions{})
	if err != nil {
		return err
	}
	address, err := netip.ParseAddr(service.Spec.ClusterIP)
	if err != nil {
		return fmt.Errorf("failed to read the address of Service %s: %w", serviceName, err)
	}
	b, err := h.startAPIService(ctx, address)
	if err != nil {
		return err
	}
	known := endpoints{}
	update := func(slice any) { b.SetBackends(known.update(slice.(*discoveryv1.EndpointSlice))) }
	_, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ObjectType: &discoveryv1.EndpointSlice{},
		ListerWatcher: cache.NewListWatchFromClient(api.DiscoveryV1().RESTClient(), "endpointslices", metav1.NamespaceDefault,
			fields.OneTermEqualSelector(metav1.ObjectNameField, serviceName)),
		Handler: cache.ResourceEventHandlerFuncs{AddFunc: update, UpdateFunc: func(_, now any) { update(now) }},
	})
	go informer.RunWithContext(ctx)
	return nil
}

// endpoints contains every address that a Service has had. The value is true for a current endpoint.
type endpoints map[netip.Addr]bool

// update returns the backends after a change. Previous endpoints remain as excluded backends, which keep their connections.
func (e endpoints) update(slice *discoveryv1.EndpointSlice) []balancer.Backend {
	for ip := range e {
		e[ip] = false
	}
	for _, endpoint := range slice.Endpoints {
		for _, address := range endpoint.Addresses {
			if ip, err := netip.ParseAddr(address); err == nil {
				e[ip] = true
			}
		}
	}
	var backends []balancer.Backend
	for ip, current := range e {
		backends = append(backends, balancer.Backend{Name: ip.String(), IP: ip, Excluded: !current})
	}
	return backends
}
