package manager

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// An API server whose etcd member was removed answers pings for minutes, but no request
// that needs etcd. All requests and watches share one HTTP/2 connection, which client-go
// keeps. In a cluster that manages itself, no load balancer closes this connection, so
// Drover closes the connection after a request that hung.

// hangTime is how long a failed request must have waited to count as hung.
const hangTime = 3 * time.Second

// closeIfHung sends a request, and closes its connection if the request fails after limit
// or later. A custom dialer would give each client a connection of its own, and the
// renewal of the Lease would no longer test the connection of the watches.
func closeIfHung(ctx context.Context, limit time.Duration, send func(context.Context) (failed bool)) {
	var used atomic.Pointer[httptrace.GotConnInfo]
	began := time.Now()
	failed := send(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) { used.Store(&c) }}))
	timedOut := failed && time.Since(began) >= limit
	if c := used.Load(); c != nil && timedOut && c.Conn.Close() == nil {
		ctrl.LoggerFrom(ctx).Info("Reconnecting, because the API server does not respond", "address", c.Conn.RemoteAddr().String())
	}
}

// reconnecting returns a copy of config whose clients reconnect after a request that hung.
func reconnecting(config *rest.Config, limit time.Duration) *rest.Config {
	config = rest.CopyConfig(config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return reconnectingTransport{next, limit} })
	return config
}

type reconnectingTransport struct {
	next  http.RoundTripper
	limit time.Duration
}

// RoundTrip implements http.RoundTripper.
func (t reconnectingTransport) RoundTrip(request *http.Request) (response *http.Response, err error) {
	if request.Method != http.MethodGet && !strings.Contains(request.URL.Path, "/apis/coordination.k8s.io/") {
		// Other writes also hang if an admission webhook does not respond.
		return t.next.RoundTrip(request)
	}
	closeIfHung(request.Context(), t.limit, func(ctx context.Context) bool {
		response, err = t.next.RoundTrip(request.WithContext(ctx)) //nolint:bodyclose // the caller closes the body
		return err != nil || response.StatusCode == http.StatusGatewayTimeout
	})
	return response, err
}

// WrappedRoundTripper lets client-go find the transport.
func (t reconnectingTransport) WrappedRoundTripper() http.RoundTripper { return t.next }

// reconnectingClient does the same for clients of the ClusterCache, whose transport can't
// be wrapped. Each observation lists the Nodes.
type reconnectingClient struct {
	client.Client
	limit time.Duration
}

// List implements client.Reader.
func (c reconnectingClient) List(ctx context.Context, list client.ObjectList, opts ...client.ListOption) (err error) {
	closeIfHung(ctx, c.limit, func(ctx context.Context) bool {
		err = c.Client.List(ctx, list, opts...)
		return err != nil
	})
	return err
}
