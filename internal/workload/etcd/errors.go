package etcd

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Errors that callers distinguish. An error of this package wraps at most one of
// them.
var (
	// ErrUnhealthy is etcd's "unhealthy cluster": etcd rejects changes of the
	// membership while a voter is down, or was down less than about 5 seconds ago.
	ErrUnhealthy = errors.New("etcd rejects membership changes while a member is unhealthy")
	// ErrNotEnoughStarted means that etcd rejects the removal of a voter because
	// the other started voters would not have quorum, for example the removal of
	// the last voter.
	ErrNotEnoughStarted = errors.New("etcd rejects the removal of a member that is required for quorum")
	// ErrNotLeader means that the member is not the leader.
	ErrNotLeader = errors.New("the member is not the leader")
	// ErrBadTransferee means that the member can't become the leader, because it is
	// a learner or not in the member list.
	ErrBadTransferee = errors.New("the member can't become the leader")
	// ErrLearner means that the member is a learner and does not support the
	// request.
	ErrLearner = errors.New("learners do not support the request")
	// ErrNoLeader means that etcd has no leader, and therefore no quorum.
	ErrNoLeader = errors.New("etcd has no leader")
	// ErrOutcomeUnknown means that the request may have succeeded. Read the member
	// list to find out.
	ErrOutcomeUnknown = errors.New("the outcome is unknown")
	// ErrNotRunning means that the node responded, and no process listens on etcd's
	// port.
	ErrNotRunning = errors.New("etcd is not running")
	// ErrUnreachable means that the member is unreachable.
	ErrUnreachable = errors.New("the member is unreachable")
	// ErrNoConnection is ErrUnreachable if the attempt to connect has neither failed nor
	// succeeded. After a restart, etcd listens but answers no handshake until it has quorum.
	ErrNoConnection = fmt.Errorf("%w: no connection", ErrUnreachable)
	// ErrRejected is ErrUnreachable if a host has refused a direct connection. Unlike ErrNotRunning, that proves
	// nothing about etcd, because a firewall answers in the same way.
	ErrRejected = fmt.Errorf("%w", ErrUnreachable)
)

// kinds maps etcd's errors to the errors of this package. If a request may have
// succeeded, the outcome is unknown.
var kinds = map[error]error{
	rpctypes.ErrUnhealthy:                  ErrUnhealthy,
	rpctypes.ErrMemberNotEnoughStarted:     ErrNotEnoughStarted,
	rpctypes.ErrNotLeader:                  ErrNotLeader,
	rpctypes.ErrBadLeaderTransferee:        ErrBadTransferee,
	rpctypes.ErrNoLeader:                   ErrNoLeader,
	rpctypes.ErrStopped:                    ErrOutcomeUnknown,
	rpctypes.ErrTimeout:                    ErrOutcomeUnknown,
	rpctypes.ErrTimeoutDueToLeaderFail:     ErrOutcomeUnknown,
	rpctypes.ErrTimeoutDueToConnectionLost: ErrOutcomeUnknown,
	rpctypes.ErrTimeoutWaitAppliedIndex:    ErrOutcomeUnknown,
	rpctypes.ErrLeaderChanged:              ErrOutcomeUnknown,
}

// classify wraps the error of a gRPC call with an error of this package.
func (l *link) classify(err error) error {
	if err == nil {
		return nil
	}
	known := rpctypes.Error(err)
	for from, kind := range kinds {
		if errors.Is(known, from) {
			return fmt.Errorf("%w: %s", kind, text(err))
		}
	}
	switch {
	case text(err) == rpctypes.ErrorDesc(rpctypes.ErrGRPCNotSupportedForLearner):
		return fmt.Errorf("%w: %s", ErrLearner, text(err))
	case errors.Is(err, context.DeadlineExceeded), status.Code(err) == codes.DeadlineExceeded, status.Code(err) == codes.Canceled:
		return fmt.Errorf("%w: timeout", ErrOutcomeUnknown)
	case status.Code(err) == codes.Unavailable:
		return l.unavailable(err)
	default:
		return errors.New(text(err))
	}
}

// text returns the message without gRPC's prefix.
func text(err error) string {
	if s, ok := status.FromError(err); ok {
		return s.Message()
	}
	return err.Error()
}

// isConnectionFailure reports whether the connection must be closed after this
// error.
func isConnectionFailure(err error) bool {
	return errors.Is(err, ErrOutcomeUnknown) || errors.Is(err, ErrUnreachable) || errors.Is(err, ErrNotRunning)
}
