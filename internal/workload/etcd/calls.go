package etcd

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"

	"github.com/drover-project/drover/internal/workload"
)

// ErrManyMembers is the error for a member list that no real cluster has.
var ErrManyMembers = workload.Refuse("Drover refuses a list of more than %d etcd members", workload.MostServers)

// Member is one entry of etcd's member list.
type Member struct {
	ID uint64
	// Name is empty until the member has started for the first time.
	Name     string
	PeerURLs []string
	// ClientURLs are those that the member has published at its last start.
	ClientURLs []string
	Learner    bool
}

// Status is the status that a member reports about itself.
type Status struct {
	ID uint64
	// ClusterID identifies the cluster. A reset of etcd creates a new cluster.
	ClusterID uint64
	// Leader is the ID of the leader according to the member, 0 for none.
	Leader  uint64
	Learner bool
	// Index is the last entry of the member's log, Applied the last applied entry.
	Index, Applied uint64
	Term           uint64
	// Revision is the latest revision of the member's data.
	Revision int64
	// Size is the size of the member's database in bytes.
	Size int64
	// SizeInUse is Size without the free pages.
	SizeInUse int64
	// Quota is the limit of Size, negative for none. A member before etcd 3.6 may report 0.
	Quota int64
	// Version is etcd's own version.
	Version string
	// Errors are problems that the member reports, such as an alarm.
	Errors []string
}

// Alarm is an alarm that etcd has raised for a member.
type Alarm struct {
	Member uint64
	// Kind is NOSPACE or CORRUPT.
	Kind string
}

// Status returns the status of the member on a node.
func (c *Cluster) Status(ctx context.Context, node string) (Status, error) {
	var out Status
	err := c.call(ctx, node, "status", func(ctx context.Context, conn *grpc.ClientConn) error {
		r, err := pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
		if err != nil {
			return err
		}
		out = Status{
			ID: r.Header.GetMemberId(), ClusterID: r.Header.GetClusterId(), Revision: r.Header.GetRevision(), Size: r.DbSize, Leader: r.Leader, Learner: r.IsLearner,
			Index: r.RaftIndex, Applied: r.RaftAppliedIndex, Term: r.RaftTerm,
			Version: r.Version, Errors: r.Errors, SizeInUse: r.DbSizeInUse, Quota: r.DbSizeQuota,
		}
		return nil
	})
	return out, err
}

// Members returns the member list from the member on a node. The list is
// linearizable: the request needs quorum, and the list contains every change
// that was confirmed before.
func (c *Cluster) Members(ctx context.Context, node string) ([]Member, error) {
	return c.members(ctx, node, true)
}

// KnownMembers returns the member list that the member on a node knows. The
// request needs no quorum, and the list can be outdated.
func (c *Cluster) KnownMembers(ctx context.Context, node string) ([]Member, error) {
	return c.members(ctx, node, false)
}

func (c *Cluster) members(ctx context.Context, node string, linearizable bool) ([]Member, error) {
	var out []Member
	err := c.call(ctx, node, "list members", func(ctx context.Context, conn *grpc.ClientConn) error {
		r, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{Linearizable: linearizable})
		if err != nil {
			return err
		}
		if len(r.Members) > workload.MostServers {
			return ErrManyMembers
		}
		out = make([]Member, 0, len(r.Members))
		for _, m := range r.Members {
			out = append(out, Member{ID: m.ID, Name: m.Name, PeerURLs: m.PeerURLs, ClientURLs: m.ClientURLs, Learner: m.IsLearner})
		}
		return nil
	})
	return out, err
}

// Alarms returns all alarms of the cluster from the member on a node.
func (c *Cluster) Alarms(ctx context.Context, node string) ([]Alarm, error) {
	var out []Alarm
	err := c.call(ctx, node, "list alarms", func(ctx context.Context, conn *grpc.ClientConn) error {
		r, err := pb.NewMaintenanceClient(conn).Alarm(ctx, &pb.AlarmRequest{Action: pb.AlarmRequest_GET})
		if err != nil {
			return err
		}
		out = nil
		for _, a := range r.Alarms {
			if a.Alarm != pb.AlarmType_NONE {
				out = append(out, Alarm{Member: a.MemberID, Kind: a.Alarm.String()})
			}
		}
		return nil
	})
	return out, err
}

// MoveLeader moves the leadership to the member with the given ID. The node must
// be the node of the current leader.
func (c *Cluster) MoveLeader(ctx context.Context, leaderNode string, to uint64) error {
	return c.call(ctx, leaderNode, "move leader to "+hex(to), func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewMaintenanceClient(conn).MoveLeader(ctx, &pb.MoveLeaderRequest{TargetID: to})
		return err
	})
}

// Remove removes a member from the cluster. The node must be the node of another
// voter. A member that does not exist is not an error. After ErrOutcomeUnknown,
// read the member list.
func (c *Cluster) Remove(ctx context.Context, voterNode string, id uint64) error {
	return c.call(ctx, voterNode, "remove member "+hex(id), func(ctx context.Context, conn *grpc.ClientConn) error {
		_, err := pb.NewClusterClient(conn).MemberRemove(ctx, &pb.MemberRemoveRequest{ID: id})
		if errors.Is(rpctypes.Error(err), rpctypes.ErrMemberNotFound) {
			return nil
		}
		return err
	})
}

func (c *Cluster) call(ctx context.Context, node, what string, do func(context.Context, *grpc.ClientConn) error) error {
	conn, err := c.begin(node, workload.TimeoutsOf(ctx))
	if err != nil {
		return err
	}
	defer c.end(conn)
	if err = conn.dial(ctx); err == nil {
		ctx, cancel := workload.ForCalls(ctx, 1)
		defer cancel()
		err = conn.classify(do(ctx, conn.ClientConn))
	}
	if err == nil {
		return nil
	}
	if isConnectionFailure(err) {
		c.drop(node, conn)
	}
	return fmt.Errorf("%s: %s: %w", Describe(node), what, err)
}

// dial waits until an attempt to connect has ended. If the attempt has failed, the next
// call returns the cause immediately.
func (l *link) dial(ctx context.Context) error {
	timeout := workload.TimeoutsOf(ctx).Dial
	dialing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for state := l.GetState(); state == connectivity.Idle || state == connectivity.Connecting; state = l.GetState() {
		l.Connect()
		if l.WaitForStateChange(dialing, state) {
			continue
		}
		if err := ctx.Err(); err != nil {
			return l.classify(err)
		}
		return fmt.Errorf("%w within %s", ErrNoConnection, timeout)
	}
	return nil
}

func hex(id uint64) string { return strconv.FormatUint(id, 16) }
