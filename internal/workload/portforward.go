package workload

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/streaming/pkg/httpstream/wsstream"
)

// portForwardProtocol is the WebSocket protocol of port-forwards: the first byte
// of each message is the number of a channel. Kubernetes supports this protocol
// since 1.6. Connections of `kubectl port-forward` need 0.8 MB of memory each,
// because kubectl uses SPDY, which compresses headers (ADR 12).
const portForwardProtocol = "v4." + wsstream.ChannelWebSocketProtocol

// ErrRefused means that the kubelet responded, but no process listens on the
// port of the pod.
var ErrRefused = errors.New("connection refused in the pod")

// DialPod connects to a port of a pod through the API server. The context only
// limits the time for the connection. The API server uses the kubelet of the
// pod's node, so a failed kubelet leads to a timeout.
func (c *Cluster) DialPod(ctx context.Context, namespace, pod string, port int) (net.Conn, error) {
	socket, err := c.openSocket(ctx, namespace, pod, "portforward", url.Values{"ports": {strconv.Itoa(port)}}, portForwardProtocol)
	if err != nil {
		return nil, fmt.Errorf("port-forward to port %d of pod %s/%s: %w", port, namespace, pod, err)
	}
	return &conn{Conn: socket}, nil
}

func podURL(config *rest.Config, namespace, pod, subresource string) (*url.URL, error) {
	core := *config
	core.APIPath, core.GroupVersion = "/api", &corev1.SchemeGroupVersion
	base, path, err := rest.DefaultServerUrlFor(&core)
	if err != nil {
		return nil, err
	}
	return base.JoinPath(path, "namespaces", namespace, "pods", pod, subresource), nil
}
