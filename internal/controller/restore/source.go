package restore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload/connect"
)

// Members provides access to etcd members without quorum. A connect.Connector is an
// implementation.
type Members interface {
	Survivors(ctx context.Context, s *scope.Scope) (connect.Survivors, error)
}

// source returns the data that the user chose.
func (r *Reconciler) source(ctx context.Context, restore *controlplanev1.RKE2Restore, cp *controlplanev1.RKE2ControlPlane, b *bucket.Bucket) (data, error) {
	if restore.Spec.Source.NewestMember != nil {
		return r.newestMember(ctx, cp)
	}
	name := restore.Spec.Source.File
	found, err := b.Stat(ctx, name)
	if err != nil {
		return data{}, err
	}
	return data{takenAt: takenAt(found), write: func(ctx context.Context, w io.Writer) error { return b.Get(ctx, name, w) }}, nil
}

// takenAt returns the time of a snapshot, or of its upload if the name has no time.
func takenAt(o bucket.Object) time.Time {
	if taken := file.TakenAt(o.Name); !taken.IsZero() {
		return taken
	}
	return o.Modified
}

// newestMember returns the data of the member that has applied the most changes. A
// member that knows a leader proves that the cluster works.
func (r *Reconciler) newestMember(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) (data, error) {
	s, err := scope.Load(ctx, r.Live, r.Client, cp)
	if err != nil {
		return data{}, err
	}
	found, err := r.Members.Survivors(ctx, s)
	if err != nil {
		return data{}, err
	}
	if len(found.Members) == 0 {
		return data{}, fmt.Errorf("no etcd member responds: %w; open port 2379 of a server that runs to the management cluster, or restore a snapshot", errors.Join(found.Failures...))
	}
	for _, member := range found.Members {
		if member.Leader != 0 {
			return data{}, fmt.Errorf("the etcd member on node %s has a leader, so the cluster has quorum and needs no restore: delete the RKE2Restore", member.Node)
		}
	}
	newest := found.Members[0].Node
	return data{takenAt: time.Now(), write: func(ctx context.Context, w io.Writer) error { return found.Snapshot(ctx, newest, w) }}, nil
}
