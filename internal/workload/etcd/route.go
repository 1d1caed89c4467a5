package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

// Dialer opens a connection to the etcd client port of a node.
type Dialer func(ctx context.Context, node string) (net.Conn, error)

// Route is a route to the etcd client port of a node.
type Route struct {
	Path model.Path
	Dial Dialer
}

// headStart is the time before the next route is tried in parallel, so that a
// failed kubelet or a network that drops packets does not consume the dial
// timeout.
const headStart = 500 * time.Millisecond

// ErrNoRoute means that a route does not exist for a node, for example because
// no address is known.
var ErrNoRoute = errors.New("the node has no such route")

// opened is the result of one route.
type opened struct {
	route Route
	conn  net.Conn
	err   error
}

// dialFirst returns the first successful connection. If the node's kubelet
// reports that no process listens on the port, the search ends. Any other
// refused connection may come from a firewall.
func dialFirst(ctx context.Context, routes []Route, node string) (net.Conn, model.Path, error) {
	ctx, cancel := context.WithCancel(ctx)
	results := make(chan opened, len(routes))
	begun, ended := 0, 0
	begin := func() {
		route := routes[begun]
		begun++
		go func() {
			conn, err := route.Dial(ctx, node)
			results <- opened{route: route, conn: conn, err: err}
		}()
	}
	defer func() {
		cancel()
		go closeLate(results, begun-ended)
	}()
	next := time.NewTimer(headStart)
	defer next.Stop()
	var problems []error
	begin()
	for {
		select {
		case <-next.C:
		case r := <-results:
			ended++
			if r.err == nil {
				return r.conn, r.route.Path, nil
			}
			if errors.Is(r.err, workload.ErrRefused) {
				return nil, "", r.err
			}
			if !errors.Is(r.err, ErrNoRoute) {
				problems = append(problems, fmt.Errorf("%s: %w", r.route.Path, r.err))
			}
		}
		switch {
		case begun < len(routes):
			begin()
			next.Reset(headStart)
		case ended == begun && len(problems) == 0:
			return nil, "", errors.New("the Machine has no IP address in status.addresses")
		case ended == begun:
			return nil, "", errors.Join(problems...)
		}
	}
}

// closeLate closes connections that are no longer needed.
func closeLate(results <-chan opened, n int) {
	for range n {
		if r := <-results; r.conn != nil {
			_ = r.conn.Close()
		}
	}
}
