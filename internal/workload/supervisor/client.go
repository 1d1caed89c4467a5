package supervisor

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strings"

	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload"
)

// serverName is in the certificate of every supervisor (k3s: pkg/cluster/https.go). The certificates of kubelets have the
// same CA, and contain "localhost".
const serverName = "kubernetes.default.svc"

// Route opens a connection to the supervisor of one server.
type Route func(ctx context.Context) (net.Conn, error)

// Client sends requests to the supervisor of one server. No error contains a secret.
type Client struct {
	// Routes are tried in order until a TLS handshake succeeds. A request uses one connection and is never sent again.
	Routes []Route
	// CA is the server CA in PEM format.
	CA []byte
	// Tokens are tried in order until the supervisor accepts one. They are secret.
	Tokens []string
	// SnapshotDirectory is etcd-snapshot-dir of the server, empty for the default.
	SnapshotDirectory string
	// user is empty for the user of servers.
	user string
}

// ErrNoAnswer means that a request may have arrived. The supervisor continues its work after the connection has ended.
var ErrNoAnswer = errors.New("the supervisor has not answered")

// StatusError is a response with another status than 200.
type StatusError struct {
	Code int
	// ID marks the cause in RKE2's log. Empty if the response has none.
	ID string
}

// errorID is the only part of a response that errors quote (k3s: SendErrorWithID in pkg/util).
var errorID = regexp.MustCompile(`error ID \d{5}`)

// Error returns the status and where to find the cause.
func (e *StatusError) Error() string {
	text := fmt.Sprintf("the supervisor returned status %d %s", e.Code, http.StatusText(e.Code))
	if e.ID != "" {
		text += fmt.Sprintf("; search the log of rke2-server for %q", e.ID)
	}
	return text
}

// HasStatus reports whether err is a response with the status.
func HasStatus(err error, code int) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Code == code
}

// RefusesToken reports whether err means that the supervisor does not accept the token. The request had no effect.
func RefusesToken(err error) bool {
	return HasStatus(err, http.StatusUnauthorized) || HasStatus(err, http.StatusForbidden)
}

// WithTokens calls ask with one token after the other, until the supervisor does not refuse the token.
func WithTokens[T any](tokens []string, ask func(token string) (T, error)) (value T, err error) {
	err = errors.New("the cluster has no token")
	for _, token := range tokens {
		if value, err = ask(token); !RefusesToken(err) {
			break
		}
	}
	return value, err
}

// CheckToken returns nil if the supervisor accepts a token as that of a server. See RefusesToken.
func (c Client) CheckToken(ctx context.Context) error {
	_, err := c.send(ctx, http.MethodGet, "/v1-rke2/encrypt/status", nil)
	return err
}

// read decodes the response to a GET request.
func (c Client) read(ctx context.Context, path string, into any) error {
	body, err := c.send(ctx, http.MethodGet, path, nil)
	if err == nil && json.Unmarshal(body, into) != nil {
		return fmt.Errorf("the supervisor returned invalid data for %s", path) // the cause could quote the data
	}
	return err
}

func (c Client) put(ctx context.Context, path string, value any) error {
	body, err := json.Marshal(value)
	if err == nil {
		_, err = c.send(ctx, http.MethodPut, path, body)
	}
	return err
}

func (c Client) send(ctx context.Context, method, path string, body []byte) ([]byte, error) {
	roots, err := secrets.Pool(c.CA)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Total())
	defer cancel()
	return WithTokens(c.Tokens, func(token string) ([]byte, error) {
		password, err := secrets.Password(token)
		if err != nil {
			return nil, err
		}
		request, err := http.NewRequestWithContext(ctx, method, "https://"+serverName+path, bytes.NewReader(body))
		if err != nil {
			return nil, fmt.Errorf("request to the supervisor: %w", err)
		}
		request.SetBasicAuth(cmp.Or(c.user, secrets.ServerUser), password)
		conn, err := c.connect(ctx, roots)
		if err != nil {
			return nil, err
		}
		defer func() { _ = conn.Close() }()
		return exchange(conn, request)
	})
}

// connect includes the handshake, because a port-forward reports a closed port only at the first read.
func (c Client) connect(ctx context.Context, roots *x509.CertPool) (net.Conn, error) {
	var problems []string
	for _, route := range c.Routes {
		conn, err := handshake(ctx, route, roots)
		if err == nil {
			return conn, nil
		}
		problems = append(problems, err.Error())
	}
	if len(problems) == 0 {
		return nil, errors.New("failed to connect to the supervisor: the server has no Node and no address")
	}
	return nil, fmt.Errorf("failed to connect to the supervisor: %s", strings.Join(problems, "; "))
}

func handshake(ctx context.Context, route Route, roots *x509.CertPool) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, workload.TimeoutsOf(ctx).Dial)
	defer cancel()
	plain, err := route(ctx)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(plain, &tls.Config{RootCAs: roots, ServerName: serverName, MinVersion: tls.VersionTLS12})
	if err := conn.HandshakeContext(ctx); err != nil {
		_ = plain.Close()
		return nil, err
	}
	return conn, nil
}

// exchange sends one request. A Transport neither follows redirects nor repeats a request on a new connection.
func exchange(conn net.Conn, request *http.Request) ([]byte, error) {
	transport := &http.Transport{
		DialTLSContext:    func(context.Context, string, string) (net.Conn, error) { return conn, nil },
		DisableKeepAlives: true, MaxResponseHeaderBytes: maxBytes,
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, noAnswer(request.Context())
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode == http.StatusSwitchingProtocols {
		return nil, &StatusError{Code: response.StatusCode} // no deadline would end a read of the body
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, maxBytes))
	switch {
	case response.StatusCode != http.StatusOK:
		return nil, &StatusError{Code: response.StatusCode, ID: string(errorID.Find(body))}
	case err != nil:
		return nil, noAnswer(request.Context())
	}
	return body, nil
}

// noAnswer omits the error of net/http, which quotes malformed responses.
func noAnswer(ctx context.Context) error {
	if ctx.Err() != nil {
		return fmt.Errorf("%w in time", ErrNoAnswer)
	}
	return fmt.Errorf("%w: the connection has ended", ErrNoAnswer)
}
