package etcd

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"

	"github.com/drover-project/drover/internal/workload"
)

// link is a connection to a member. gRPC keeps only the text of a failure to connect, so link keeps the error.
type link struct {
	*grpc.ClientConn

	mu sync.Mutex
	// failure is the result of the last attempt to connect.
	failure error
}

func (l *link) note(err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.failure = err
}

// unavailable returns the error of this package for a call that has found no connection.
func (l *link) unavailable(err error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	switch {
	case errors.Is(l.failure, workload.ErrRefused):
		return ErrNotRunning
	case errors.Is(l.failure, syscall.ECONNREFUSED):
		return fmt.Errorf("%w: %s", ErrRejected, text(err))
	default:
		return fmt.Errorf("%w: %s", ErrUnreachable, text(err))
	}
}

// notedHandshake gives the result of each TLS handshake to a link. A kubelet reports a refusal only at the first read.
type notedHandshake struct {
	credentials.TransportCredentials
	link *link
}

// ClientHandshake implements credentials.TransportCredentials.
func (h notedHandshake) ClientHandshake(ctx context.Context, serverName string, raw net.Conn) (net.Conn, credentials.AuthInfo, error) {
	conn, info, err := h.TransportCredentials.ClientHandshake(ctx, serverName, raw)
	h.link.note(err)
	return conn, info, err
}

// Clone implements credentials.TransportCredentials.
func (h notedHandshake) Clone() credentials.TransportCredentials {
	return notedHandshake{h.TransportCredentials.Clone(), h.link}
}
