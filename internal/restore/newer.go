package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/snapshot/storage"
)

// refuseCrowdedFolder returns the error that findNewer would return only after hours of transfers.
func refuseCrowdedFolder(ctx context.Context, b storage.Store) error {
	if _, isBucket := b.(*bucket.Bucket); !isBucket {
		return nil
	}
	if _, err := b.List(ctx, ""); errors.Is(err, bucket.ErrLimit) {
		return fmt.Errorf("failed to look for newer snapshots: %w", err)
	}
	return nil
}

// findNewer returns the snapshot that has newer data than those of a record, empty for none.
func (v *Verifier) findNewer(ctx context.Context, s *scope.Scope, b storage.Store, rec *record.Record, facts file.Facts) (string, error) {
	listed, err := b.List(ctx, "")
	if err != nil {
		return "", fmt.Errorf("failed to look for newer snapshots: %w", err)
	}
	files := bucket.Snapshots(listed)
	name, isFile := record.FileOf(rec.Source)
	// A trial beside the original has the same cluster ID. Only after data of an earlier Cluster can a file of another
	// Cluster be their continuation.
	if !isFile || !mayPredateCluster(s, name, facts.Nodes) {
		files = slices.DeleteFunc(files, func(o bucket.Object) bool { return desired.IsForeignFile(s.ControlPlane, o.Name) })
	}
	if !isFile {
		return v.newerSnapshot(ctx, b, files, facts.ClusterID, rec.Revision)
	}
	return newerFile(ctx, b, files, facts.ClusterID, rec.TakenAt)
}

// NewerMayBeTrial reports whether neither this Cluster nor the writer of the data has written the newer snapshot of a record.
func NewerMayBeTrial(cp *controlplanev1.RKE2ControlPlane, rec *record.Record) bool {
	name, isFile := record.FileOf(rec.Source)
	newer := rec.NewerSnapshot
	return isFile && desired.IsForeignFile(cp, newer) && !desired.HaveSamePrefix(name, newer)
}

// newerFile returns the newest snapshot of a cluster if it was taken after a time, and otherwise an empty name. Names
// are compared, because revisions begin again at an earlier value after each restore. A wrong clock can therefore add a
// question or omit one, but decides nothing else.
func newerFile(ctx context.Context, b storage.Store, files []bucket.Object, clusterID string, than time.Time) (string, error) {
	for _, o := range files {
		if !filename.TakenAt(o.Name).After(than) {
			break
		}
		found, err := b.Stat(ctx, o.Name)
		switch {
		case errors.Is(err, bucket.ErrNotFound): // pruned meanwhile
		case err != nil:
			return "", fmt.Errorf("failed to look for newer snapshots: %w", err)
		case !isOfOtherCluster(found, clusterID):
			return o.Name, nil
		}
	}
	return "", nil
}

// isOfOtherCluster reports whether the metadata of a file name another cluster.
func isOfOtherCluster(o bucket.Object, clusterID string) bool {
	id := o.Metadata[bucket.ClusterID]
	return id != "" && id != clusterID
}
