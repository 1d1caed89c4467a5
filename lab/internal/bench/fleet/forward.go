package fleet

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"
	corev1 "k8s.io/api/core/v1"
	protocols "k8s.io/apimachinery/pkg/util/portforward"
	"k8s.io/client-go/tools/portforward"
	runtimeforward "k8s.io/cri-streaming/pkg/streaming/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
	"k8s.io/streaming/pkg/httpstream/wsstream"
	inmemoryforward "sigs.k8s.io/cluster-api/test/infrastructure/inmemory/pkg/server/api/portforward"
)

// portForward serves a connection to a static pod. KubeadmControlPlane uses SPDY in a
// WebSocket, Drover uses only a WebSocket.
func (f *Fleet) portForward(w http.ResponseWriter, r *http.Request, pod string) {
	c, err := f.at(r.Host)
	if err != nil {
		http.Error(w, err.Error(), http.StatusNotFound)
		return
	}
	if wsstream.IsWebSocketRequestWithTunnelingProtocol(r) {
		c.tunnel(w, r, pod)
		return
	}
	// The number of the port has no meaning here.
	port := &runtimeforward.V4Options{Ports: []int32{1}}
	runtimeforward.ServePortForward(w, r, c, pod, "", port, time.Hour, time.Minute, runtimeforward.SupportedProtocols)
}

func (c *cluster) tunnel(w http.ResponseWriter, r *http.Request, pod string) {
	upgrader := websocket.Upgrader{Subprotocols: []string{protocols.WebsocketsSPDYTunnelingPortForwardV1}}
	conn, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		return // the upgrader has responded
	}
	var problems httpstream.Stream
	connection, err := spdy.NewServerConnection(portforward.NewTunnelingConnection("server", conn), func(s httpstream.Stream, _ <-chan struct{}) error {
		// The protocol requires that the error stream comes first.
		if s.Headers().Get(corev1.StreamType) == corev1.StreamTypeError {
			problems = s
			return nil
		}
		go func() {
			if err := c.PortForward(r.Context(), pod, "", 1, s); err != nil {
				_, _ = io.WriteString(problems, err.Error())
			}
			_ = problems.Close()
		}()
		return nil
	})
	if err != nil {
		return
	}
	defer func() { _ = connection.Close() }()
	<-connection.CloseChan()
}

// PortForward implements portforward.PortForwarder. It connects a stream to the
// program in a static pod: etcd, or the API server or a kubelet, of which clients only read the
// certificate.
func (c *cluster) PortForward(ctx context.Context, pod, _ string, _ int32, stream io.ReadWriteCloser) error {
	near, far := net.Pipe()
	defer func() { _ = near.Close() }()
	go func() { _ = inmemoryforward.HTTPStreamTunnel(ctx, stream, far) }()
	node, isEtcd := strings.CutPrefix(pod, "etcd-")
	if !isEtcd {
		serving := c.serving
		if kubelet, ok := c.kubelets.Load(strings.TrimPrefix(pod, "kube-proxy-")); ok {
			serving = kubelet.(tls.Certificate)
		}
		return tls.Server(near, &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{serving}}).HandshakeContext(ctx)
	}
	if _, _, err := c.members.on(node); err != nil {
		return errors.New("connection refused")
	}
	conn := tls.Server(near, c.etcdTLS)
	if err := conn.HandshakeContext(ctx); err != nil {
		return err
	}
	c.members.serve(conn, node)
	return nil
}
