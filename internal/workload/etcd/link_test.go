package etcd_test

import (
	"context"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
)

// failingTunnel accepts all writes and fails at the first read, like a port-forward to a closed port.
type failingTunnel struct {
	net.Conn
	failure error
}

func (t failingTunnel) Read([]byte) (int, error)  { return 0, t.failure }
func (failingTunnel) Write(b []byte) (int, error) { return len(b), nil }

func tunnelWith(failure error) etcd.Dialer {
	return func(context.Context, string) (net.Conn, error) {
		near, _ := net.Pipe()
		return failingTunnel{near, failure}, nil
	}
}

// ErrNotRunning is proof that a member is down, so no other failure may look like it.
func TestOnlyAKubeletProvesThatEtcdIsNotRunning(t *testing.T) {
	ca := etcdtest.NewCA(t, t.TempDir())
	closedPort := func(ctx context.Context, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", "127.0.0.1:0") // nothing can listen on this port
	}
	for name, c := range map[string]struct {
		dial                 etcd.Dialer
		notRunning, rejected bool
	}{
		"the kubelet reports a refusal": {dial: tunnelWith(workload.ErrRefused), notRunning: true},
		"another error has these words": {dial: tunnelWith(errors.New(workload.ErrRefused.Error()))},
		"the tunnel ends":               {dial: tunnelWith(io.EOF)},
		"the host refuses":              {dial: closedPort, rejected: true},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			access, err := etcd.NewPool(time.Now).Cluster("uid-1", ca, etcd.Route{Path: model.PortForward, Dial: c.dial})
			g.Expect(err).NotTo(HaveOccurred())
			ctx := workload.WithTimeouts(t.Context(), workload.Timeouts{Dial: time.Hour, Call: time.Hour})
			_, ofStatus := access.Status(ctx, "n0")
			for _, err := range []error{ofStatus, access.Snapshot(ctx, "n0", io.Discard)} {
				g.Expect(errors.Is(err, etcd.ErrNotRunning)).To(Equal(c.notRunning), "%v", err)
				g.Expect(errors.Is(err, etcd.ErrUnreachable)).To(Equal(!c.notRunning), "%v", err)
				g.Expect(errors.Is(err, etcd.ErrRejected)).To(Equal(c.rejected), "%v", err)
			}
		})
	}
}
