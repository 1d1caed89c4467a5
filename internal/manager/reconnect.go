package manager

import (
	"context"
	"net/http"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"github.com/drover-project/drover/internal/workload"
)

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
	workload.CloseIfHung(request.Context(), t.limit, func(ctx context.Context) bool {
		response, err = t.next.RoundTrip(request.WithContext(ctx)) //nolint:bodyclose // the caller closes the body
		return err != nil || response.StatusCode == http.StatusGatewayTimeout
	})
	return response, err
}

// WrappedRoundTripper lets client-go find the transport.
func (t reconnectingTransport) WrappedRoundTripper() http.RoundTripper { return t.next }
