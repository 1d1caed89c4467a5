// Package apiproxy serves the Service kubernetes on a server of the lab, in place of kube-proxy. Of all choices
// that kube-proxy may make, the proxy makes the worst one: a pod reaches the API through another server than its own.
package apiproxy

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	discoveryv1 "k8s.io/client-go/kubernetes/typed/discovery/v1"
	"k8s.io/client-go/tools/clientcmd"
)

// Applet is the name of Main in the lab's binary.
const Applet = "lab-api-proxy"

const (
	servicePort = 443
	// kubeconfig leads to the server's own API server. Like kube-proxy, the proxy learns nothing while that one is down.
	kubeconfig = "/etc/rancher/rke2/rke2.yaml"
	// period is the time between two reads of the endpoints, and limits one read.
	period = 2 * time.Second
)

// Main serves the address of the Service, which is the only argument. Main returns only after a failure.
func Main(args []string) int {
	if len(args) != 1 {
		fmt.Fprintln(os.Stderr, "usage:", Applet, "ADDRESS")
		return 2
	}
	fmt.Fprintln(os.Stderr, Applet+":", run(context.Background(), args[0]))
	return 1
}

func run(ctx context.Context, address string) error {
	ip, err := netip.ParseAddr(address)
	if err != nil {
		return err
	}
	loopback, err := netlink.LinkByName("lo")
	if err == nil {
		err = netlink.AddrReplace(loopback, &netlink.Addr{IPNet: netlink.NewIPNet(ip.AsSlice()), Scope: unix.RT_SCOPE_HOST})
	}
	if err != nil {
		return fmt.Errorf("failed to add the address %s: %w", ip, err)
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", netip.AddrPortFrom(ip, servicePort).String())
	if err != nil {
		return err
	}
	p := newProxy(isLocal)
	go wait.UntilWithContext(ctx, func(ctx context.Context) {
		if endpoints, err := readEndpoints(ctx); err == nil {
			p.setEndpoints(endpoints)
		}
	}, period)
	return p.serve(listener)
}

// isLocal reports whether the endpoint is on this machine.
func isLocal(endpoint netip.AddrPort) bool {
	routes, err := netlink.RouteGet(endpoint.Addr().AsSlice())
	return err == nil && len(routes) > 0 && routes[0].Type == unix.RTN_LOCAL
}

// readEndpoints reads the kubeconfig each time, because RKE2 writes the file late, and renews the certificate.
func readEndpoints(ctx context.Context) ([]netip.AddrPort, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.Timeout = period
	api, err := discoveryv1.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	slice, err := api.EndpointSlices(metav1.NamespaceDefault).Get(ctx, "kubernetes", metav1.GetOptions{})
	if err != nil {
		return nil, err
	}
	if len(slice.Ports) == 0 || slice.Ports[0].Port == nil {
		return nil, errors.New("the Service has no port")
	}
	var out []netip.AddrPort
	for _, endpoint := range slice.Endpoints {
		for _, address := range endpoint.Addresses {
			if ip, err := netip.ParseAddr(address); err == nil {
				out = append(out, netip.AddrPortFrom(ip, uint16(*slice.Ports[0].Port)))
			}
		}
	}
	return out, nil
}
