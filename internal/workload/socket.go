package workload

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/gorilla/websocket"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/rest"
	"k8s.io/streaming/pkg/httpstream"
)

// frameSize is the most data in one message. The kubelet does not support messages that consist of several frames.
const frameSize = 32 << 10

var errLongHandshake = Refuse("Drover refuses a handshake of more than %d KiB", longestHeader>>10)

// openSocket connects to a subresource of a pod. The context limits only the handshake.
func (c *Cluster) openSocket(ctx context.Context, namespace, pod, subresource string, query url.Values, protocols ...string) (*websocket.Conn, error) {
	target, err := podURL(c.config, namespace, pod, subresource)
	if err != nil {
		return nil, err
	}
	target.RawQuery = query.Encode()
	security, err := rest.TLSConfigFor(c.config)
	if err != nil {
		return nil, err
	}
	const buffer = frameSize + 1024 // with the number of the channel
	h := &handshake{dialer: websocket.Dialer{Proxy: c.config.Proxy, TLSClientConfig: security, Subprotocols: protocols, ReadBufferSize: buffer, WriteBufferSize: buffer}}
	if h.dialer.Proxy == nil {
		h.dialer.Proxy = utilnet.NewProxierWithNoProxyCIDR(http.ProxyFromEnvironment)
	}
	withCredentials, err := rest.HTTPWrappersForConfig(c.config, h)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, target.String(), nil)
	if err != nil {
		return nil, err
	}
	response, err := withCredentials.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	_ = response.Body.Close() // empty
	return h.socket, nil
}

// handshake opens one WebSocket. That of client-go reads headers of any size, and ignores a canceled context.
type handshake struct {
	dialer websocket.Dialer
	socket *websocket.Conn
}

// RoundTrip implements http.RoundTripper.
func (h *handshake) RoundTrip(request *http.Request) (*http.Response, error) {
	raw := &handshakeConn{}
	stopWatch := func() bool { return true }
	h.dialer.NetDialContext = func(ctx context.Context, network, address string) (_ net.Conn, err error) {
		if raw.Conn, err = (&net.Dialer{}).DialContext(ctx, network, address); err != nil {
			return nil, err
		}
		raw.from = counted{raw.Conn, upTo(longestHeader, errLongHandshake)}
		stopWatch = context.AfterFunc(request.Context(), func() { _ = raw.Close() })
		return raw, nil
	}
	target := *request.URL
	target.Scheme = strings.Replace(target.Scheme, "http", "ws", 1)
	socket, response, err := h.dialer.DialContext(request.Context(), target.String(), request.Header)
	switch isOpen := stopWatch(); {
	case !isOpen:
		return nil, request.Context().Err()
	case errors.Is(err, websocket.ErrBadHandshake):
		return nil, &httpstream.UpgradeFailureError{Cause: failureIn(response)}
	case err != nil:
		return nil, err
	case !slices.Contains(h.dialer.Subprotocols, socket.Subprotocol()):
		_ = socket.Close()
		return nil, &httpstream.UpgradeFailureError{Cause: fmt.Errorf("the server supports none of the protocols %q", h.dialer.Subprotocols)}
	}
	raw.from = raw.Conn
	h.socket = socket
	return response, nil
}

// failureIn returns the error in the reply to a handshake. The dialer has kept the first kilobyte of the body.
func failureIn(response *http.Response) error {
	body, _ := io.ReadAll(response.Body)
	var status metav1.Status
	if json.Unmarshal(body, &status) == nil && status.Kind == "Status" {
		return &apierrors.StatusError{ErrStatus: status}
	}
	return fmt.Errorf("%w (%d): %s", websocket.ErrBadHandshake, response.StatusCode, strings.TrimSpace(string(body)))
}

// handshakeConn is a connection whose reads have a limit until the handshake has ended.
type handshakeConn struct {
	net.Conn
	from io.Reader
}

// Read implements net.Conn.
func (c *handshakeConn) Read(b []byte) (int, error) { return c.from.Read(b) }
