package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/snapshot/storage"
	"github.com/drover-project/drover/internal/workload/connect"
	"github.com/drover-project/drover/internal/workload/etcd"
)

// Members provides access to etcd members without quorum. A connect.Connector is an
// implementation.
type Members interface {
	Survivors(ctx context.Context, s *scope.Scope) (connect.Survivors, error)
}

// newestMember returns the data of the member that has applied the most changes. The data of
// a cluster that works are not copied. The planner refuses such a restore.
func (v *Verifier) newestMember(ctx context.Context, s *scope.Scope) (data, error) {
	found, err := v.Members.Survivors(ctx, s)
	if err != nil {
		return data{}, err
	}
	if previous := s.Operation; len(found.Members) == 0 && previous.Is(record.Restores) && previous.Phase() == record.Started {
		return data{}, fmt.Errorf("no etcd member responds, because restore %s deletes the servers: its data are in the bucket, so restore the file %s", previous.Name, previous.Record.Copy)
	}
	if len(found.Members) == 0 {
		return data{}, noMember(found.Failures)
	}
	if node := withLeader(found); node != "" {
		return data{}, fmt.Errorf("the etcd member on node %s has a leader, so the cluster has quorum and needs no restore", node)
	}
	return data{write: func(w io.Writer) error { return found.Snapshot(ctx, found.Members[0].Node, w) }}, nil
}

// withLeader returns the Node of a member that knows a leader, empty for none.
func withLeader(found connect.Survivors) string {
	for _, member := range found.Members {
		if member.Leader != 0 {
			return member.Node
		}
	}
	return ""
}

// noMember explains why no member responds. A host that rejects the connection runs, and
// can be reached.
func noMember(failures []error) error {
	rejects := func(err error) bool {
		return errors.Is(err, etcd.ErrNotRunning) || errors.Is(err, etcd.ErrRejected)
	}
	switch {
	case len(failures) == 0:
		return errors.New("no etcd member responds: no Machine has a voter; restore a snapshot, or the copy of an earlier restore (a file restore-… in the bucket)")
	case errors.Is(errors.Join(failures...), etcd.ErrNoConnection):
		return fmt.Errorf("no etcd member responds: %w; a host accepts the connection, but etcd serves no clients after a restart without quorum: "+
			"copy the database from that host or reset etcd by hand ("+model.Manual+"operate/restore-stuck.md), or restore a snapshot", errors.Join(failures...))
	case slices.ContainsFunc(failures, rejects):
		return fmt.Errorf("no etcd member responds: %w; a host runs but refuses the connection, so etcd does not run there or a firewall rejects port 2379: "+
			"check journalctl -u rke2-server on that host, or restore a snapshot", errors.Join(failures...))
	default:
		return fmt.Errorf("no etcd member responds: %w; the hosts are off, or their port 2379 is closed to the management cluster: "+
			"start a host and open the port, or restore a snapshot", errors.Join(failures...))
	}
}

// mostCompared is the maximum number of files that are read to find a snapshot that is not
// damaged.
const mostCompared = 3

// newerSnapshot returns the newest snapshot of the cluster if its revision is higher, and
// otherwise an empty name. A member that was cut off from the others lacks their changes.
// Revisions are compared, because the times are those of different clocks.
func (v *Verifier) newerSnapshot(ctx context.Context, b storage.Store, files []bucket.Object, clusterID string, revision int64) (string, error) {
	read := 0
	for _, o := range files {
		o, err := b.Stat(ctx, o.Name)
		if err == nil && isOfOtherCluster(o, clusterID) {
			continue
		}
		var facts file.Facts
		if err == nil {
			err = v.inspect(ctx, fileData(ctx, b, o), func(_ string, f file.Facts) error { facts = f; return nil })
		}
		read++
		isUnusable := errors.Is(err, file.ErrDamaged) || errors.Is(err, file.ErrNoIdentity) || errors.Is(err, bucket.ErrNotFound)
		switch {
		case err != nil && !isUnusable:
			return "", fmt.Errorf("failed to compare the data of the member with the newest snapshot: %w", err)
		case err == nil && facts.ClusterID == clusterID && facts.Revision > revision:
			return o.Name, nil
		case err == nil && facts.ClusterID == clusterID, read == mostCompared:
			return "", nil
		}
	}
	return "", nil
}
