package etcd_test

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/etcdtest"
)

func TestFailedCallDoesNotShortenTheNext(t *testing.T) {
	g, c := NewWithT(t), etcdtest.Start(t, 1)
	var failed atomic.Bool
	route := c.Route()
	route.Dial = func(ctx context.Context, node string) (net.Conn, error) {
		if !failed.Swap(true) {
			return nil, errors.New("connection reset")
		}
		time.Sleep(6 * 280 * time.Millisecond) // the round trips of a first call
		return c.Dial(ctx, node)
	}
	access, err := etcd.NewPool(nil).Cluster("uid-1", c.CA, route)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(access.Status(t.Context(), "n0")).Error().To(MatchError(etcd.ErrUnreachable))
	g.Expect(access.Status(t.Context(), "n0")).To(HaveField("Leader", Not(BeZero())))
}
