package workload

import (
	"context"
	"fmt"
	"net"
	"net/http"

	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
)

// Through returns a client whose requests go to the API server that dial reaches, and not to the endpoint of the
// cluster. The client keeps no connection. The caller sets the deadlines.
func (c *Cluster) Through(dial func(context.Context) (net.Conn, error)) (corev1client.CoreV1Interface, error) {
	security, err := rest.TLSConfigFor(c.config)
	if err != nil {
		return nil, fmt.Errorf("failed to read the credentials for cluster %s: %w", c.key, err)
	}
	// client-go would cache a transport for each dial function.
	transport, err := rest.HTTPWrappersForConfig(c.config, &http.Transport{
		TLSClientConfig: security, DisableKeepAlives: true, TLSHandshakeTimeout: LongestObservation,
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
	})
	if err != nil {
		return nil, fmt.Errorf("failed to read the credentials for cluster %s: %w", c.key, err)
	}
	return corev1client.NewForConfigAndClient(c.config, &http.Client{Transport: transport})
}
