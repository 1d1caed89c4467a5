package balancer

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
)

// HTTPS requests a path over TLS, with a new connection each time. If statuses are given, the response must have one of
// them. Otherwise every response is a success. The certificate of the server is not verified, because a load balancer
// does not know the CA.
func HTTPS(path string, statuses ...int) Check {
	client := &http.Client{
		Transport: &http.Transport{
			TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // see above
			DisableKeepAlives: true,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return func(ctx context.Context, address netip.AddrPort) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+address.String()+path, nil)
		if err != nil {
			return fmt.Errorf("health check: %w", err)
		}
		response, err := client.Do(request)
		if err != nil {
			return fmt.Errorf("health check: %w", err)
		}
		defer func() { _ = response.Body.Close() }()
		if _, err := io.Copy(io.Discard, io.LimitReader(response.Body, 1<<16)); err != nil {
			return fmt.Errorf("health check: %w", err)
		}
		if len(statuses) > 0 && !slices.Contains(statuses, response.StatusCode) {
			return fmt.Errorf("health check: %s answers %s", request.URL, response.Status)
		}
		return nil
	}
}

// TCP checks that the backend accepts connections.
func TCP() Check {
	return func(ctx context.Context, address netip.AddrPort) error {
		conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address.String())
		if err != nil {
			return fmt.Errorf("health check: %w", err)
		}
		return conn.Close()
	}
}
