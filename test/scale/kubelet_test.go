package scale

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/cri-streaming/pkg/streaming/portforward"

	"github.com/drover-project/drover/test/support/etcdtest"
)

// kubelets simulates the kubelets of all servers. It forwards ports of etcd pods with
// the code of containerd and CRI-O.
type kubelets struct {
	members *etcdtest.Cluster
	// opened is the number of all tunnels since the start, open the number of current
	// ones.
	opened, open atomic.Int64
}

// serve returns the address of the kubelets.
func (k *kubelets) serve(t *testing.T) *net.TCPAddr {
	t.Helper()
	server := httptest.NewTLSServer(http.HandlerFunc(k.portForward))
	t.Cleanup(server.Close)
	return server.Listener.Addr().(*net.TCPAddr)
}

// portForward serves /portForward/<namespace>/<pod>.
func (k *kubelets) portForward(w http.ResponseWriter, r *http.Request) {
	path := strings.Split(strings.TrimPrefix(r.URL.Path, "/"), "/")
	if len(path) < 3 || path[0] != "portForward" {
		http.NotFound(w, r)
		return
	}
	k.opened.Add(1)
	k.open.Add(1)
	defer k.open.Add(-1)
	// All connections end at the member of the pod, so the port has no meaning.
	portforward.ServePortForward(w, r, k, path[2], "", &portforward.V4Options{Ports: []int32{1}}, time.Minute, time.Minute, nil)
}

// PortForward implements portforward.PortForwarder.
func (k *kubelets) PortForward(ctx context.Context, pod, _ string, _ int32, stream io.ReadWriteCloser) error {
	member, err := k.members.Dial(ctx, strings.TrimPrefix(pod, "etcd-"))
	if err != nil {
		return err
	}
	defer func() { _ = member.Close() }()
	go func() { _, _ = io.Copy(member, stream); _ = member.Close() }()
	_, _ = io.Copy(stream, member)
	return nil
}
