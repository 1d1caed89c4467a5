package storage

import (
	"context"
	"io"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

// Store contains the snapshots of a cluster. A Store is a *bucket.Bucket or a *disk.Disk.
type Store interface {
	List(ctx context.Context, prefix string) ([]bucket.Object, error)
	Stat(ctx context.Context, name string) (bucket.Object, error)
	Get(ctx context.Context, name string, w io.Writer) error
	Delete(ctx context.Context, name string) error
}

// Store returns the bucket of a control plane, or the disk of a single server without a bucket.
func (s Storage) Store(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) (Store, error) {
	return s.StoreAt(ctx, cp, desired.KeepsSnapshotsOnHost(cp))
}

// StoreAt is Store for a file whose place is known, whatever the spec says by now.
func (s Storage) StoreAt(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, onHost bool) (Store, error) {
	if onHost && s.OpenDisk != nil {
		return s.OpenDisk(ctx, cp)
	}
	return s.Open(ctx, cp)
}
