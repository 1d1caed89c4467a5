package restore

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/filename"
)

// newerFile returns the newest snapshot of a cluster if it was taken after a time, and otherwise an empty name. Names
// are compared, because revisions begin again at an earlier value after each restore. A wrong clock can therefore add a
// question or omit one, but decides nothing else.
func newerFile(ctx context.Context, b *bucket.Bucket, clusterID string, than time.Time) (string, error) {
	files, err := b.List(ctx, "")
	if err != nil {
		return "", fmt.Errorf("failed to look for newer snapshots: %w", err)
	}
	for _, o := range Snapshots(files) {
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
