package etcd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/drover-project/drover/internal/workload"
)

// snapshotStall is how long the stream of a snapshot may stand still. The stream
// has no other deadline, because a database can have several gigabytes.
const snapshotStall = 30 * time.Second

// Snapshot writes a snapshot of the member on a node to w, in the format of RKE2's
// snapshot files: the database and a checksum. The request needs no quorum. The
// snapshot contains everything that the member has applied. After an error, w may
// contain a part of the snapshot.
func (c *Cluster) Snapshot(ctx context.Context, node string, w io.Writer) error {
	if err := c.snapshot(ctx, node, w); err != nil {
		return fmt.Errorf("%s: snapshot: %w", Describe(node), err)
	}
	return nil
}

func (c *Cluster) snapshot(ctx context.Context, node string, w io.Writer) error {
	// The pool would close a connection that is used for minutes.
	conn, err := c.connect(node, workload.TimeoutsOf(ctx))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stall := max(snapshotStall, workload.TimeoutsOf(ctx).Total())
	stalled := time.AfterFunc(stall, cancel)
	defer stalled.Stop()
	stream, err := pb.NewMaintenanceClient(conn.ClientConn).Snapshot(ctx, &pb.SnapshotRequest{})
	if err != nil {
		return conn.classify(err)
	}
	for {
		part, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return conn.classify(err)
		}
		if _, err := w.Write(part.Blob); err != nil {
			return err
		}
		stalled.Reset(stall)
	}
}
