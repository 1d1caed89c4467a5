package workload

import (
	"context"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
)

// An API server whose etcd member was removed answers pings for minutes, but no request
// that needs etcd. All requests and watches share one HTTP/2 connection, which client-go
// keeps. In a cluster that manages itself, no load balancer closes this connection, so
// Drover closes the connection after a request that hung.

// HangTime is how long a failed request must have waited to count as hung.
const HangTime = 3 * time.Second

// CloseIfHung sends a request, and closes its connection if the request fails after limit
// or later. A custom dialer would give each client a connection of its own, and the
// renewal of the Lease would no longer test the connection of the watches.
func CloseIfHung(ctx context.Context, limit time.Duration, send func(context.Context) (failed bool)) {
	var used atomic.Pointer[httptrace.GotConnInfo]
	began := time.Now()
	failed := send(httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{GotConn: func(c httptrace.GotConnInfo) { used.Store(&c) }}))
	timedOut := failed && time.Since(began) >= limit
	if c := used.Load(); c != nil && timedOut && c.Conn.Close() == nil {
		ctrl.LoggerFrom(ctx).Info("Reconnecting, because the API server does not respond", "address", c.Conn.RemoteAddr().String())
	}
}
