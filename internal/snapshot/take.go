package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/disk"
	"github.com/drover-project/drover/internal/snapshot/file"
	"github.com/drover-project/drover/internal/workload/connect"
)

// fileOf returns the name of a snapshot's file, empty before the snapshot is taken. A move to
// another management cluster loses the status.
func fileOf(s *controlplanev1.RKE2Snapshot) string { return cmp.Or(s.Status.File, s.Spec.File) }

// file returns the file of a snapshot, and takes the snapshot if there is none. After a
// crash, the file is found by its name.
func (r *Reconciler) file(ctx context.Context, s *controlplanev1.RKE2Snapshot, cp *controlplanev1.RKE2ControlPlane, own *tokens) (bucket.Object, error) {
	store, err := r.Storage.Store(ctx, cp)
	if err != nil {
		return bucket.Object{}, err
	}
	if name := fileOf(s); name != "" {
		return store.Stat(ctx, name)
	}
	b, isBucket := store.(*bucket.Bucket)
	if !isBucket {
		return takeOnHost(ctx, s, cp, store.(*disk.Disk))
	}
	if err := own.keep(ctx); err != nil {
		return bucket.Object{}, err
	}
	base := baseName(s.Name, cp)
	existing, err := b.List(ctx, base+"-")
	if err != nil {
		return bucket.Object{}, err
	}
	for _, o := range existing {
		if filename.TakenAt(o.Name).Before(s.CreationTimestamp.Time) {
			continue
		}
		if o, err = b.Stat(ctx, o.Name); err != nil {
			return o, err
		}
		if token, err := own.opening(ctx, o.Metadata[bucket.TokenHash]); err != nil || isOf(o, base, token) {
			return o, err
		}
	}
	name, err := r.take(ctx, cp, b, base, own)
	if err != nil && (name == "" || !transfer.Canceled(ctx)) {
		return bucket.Object{}, err
	}
	// A canceled upload may have been complete, and the deletion of the snapshot needs the name.
	ctx, cancel := transfer.Linger(ctx)
	defer cancel()
	return b.Stat(ctx, name)
}

// takeOnHost lets RKE2 take the snapshot. After a crash, a file with the same beginning may be that of an earlier
// RKE2Snapshot, and only the clock of the host could tell. So the name also has a part of the UID.
func takeOnHost(ctx context.Context, s *controlplanev1.RKE2Snapshot, cp *controlplanev1.RKE2ControlPlane, d *disk.Disk) (bucket.Object, error) {
	base := fmt.Sprintf("%s-%.8s", baseName(s.Name, cp), s.UID)
	existing, err := d.List(ctx, base+"-")
	if err != nil {
		return bucket.Object{}, err
	}
	if complete := bucket.Snapshots(existing); len(complete) > 0 {
		return complete[0], nil
	}
	// RKE2 does not stop with the request, and the deletion of the snapshot needs the name.
	ctx, cancel := transfer.Linger(ctx)
	defer cancel()
	name, err := d.Save(ctx, base)
	if err != nil {
		return bucket.Object{}, err
	}
	return d.Stat(ctx, name)
}

// isScheduled reports whether a name begins like those of the cluster's scheduled snapshots.
func isScheduled(cp *controlplanev1.RKE2ControlPlane, name string) bool {
	return strings.HasPrefix(name, desired.SnapshotPrefix(cp)+desired.ScheduledSnapshotName(cp))
}

// baseName returns the beginning of the name of a snapshot's file. RKE2 deletes old files
// whose names begin with the name of scheduled snapshots (k3s-io/k3s: pkg/etcd/s3,
// SnapshotRetention), so the name must not begin with that name, for any node.
func baseName(snapshot string, cp *controlplanev1.RKE2ControlPlane) string {
	prefix, scheduled := desired.SnapshotPrefix(cp), desired.ScheduledSnapshotName(cp)
	for _, base := range []string{snapshot, "keep-" + snapshot} {
		looksLikeCopy := strings.HasPrefix(prefix+base+"-", bucket.CopyPrefix) && desired.KeepsSnapshotsOnHost(cp)
		if !strings.HasPrefix(base, scheduled) && !strings.HasPrefix(scheduled, base+"-") && !looksLikeCopy {
			return prefix + base
		}
	}
	return prefix + "saved-" + snapshot // the scheduled name begins with k
}

// isOf reports whether a file has the name <base>-<node>-<seconds> and belongs to the
// cluster with the token. Other snapshots can have a name with the same beginning, and
// other clusters can use the same bucket.
func isOf(o bucket.Object, base, token string) bool {
	rest, ok := strings.CutPrefix(o.Name, base+"-"+o.Metadata[bucket.NodeName]+"-")
	return ok && !strings.Contains(rest, "-") && o.Metadata[bucket.TokenHash] == secrets.TokenHash(token)
}

// source is the etcd member whose data are copied.
type source struct {
	node  string
	size  int64
	write func(io.Writer) error
}

// member returns a member that responds.
func (r *Reconciler) member(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) (source, error) {
	cluster, err := scope.Load(ctx, r.Live, r.Client, cp)
	if err != nil {
		return source{}, err
	}
	members, err := r.Members.Voters(ctx, cluster)
	if err != nil {
		return source{}, err
	}
	if len(members.Members) == 0 {
		return source{}, fmt.Errorf("no etcd member responds: %w", errors.Join(members.Failures...))
	}
	m := preferred(members.Members)
	return source{node: m.Node, size: m.Size, write: func(w io.Writer) error { return members.Snapshot(ctx, m.Node, w) }}, nil
}

// take copies the data of a member into the bucket, with the name and the metadata that
// RKE2 would use. The data are complete if a token of the cluster opens them.
func (r *Reconciler) take(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, b *bucket.Bucket, base string, own *tokens) (string, error) {
	from, err := r.source(ctx, cp)
	if err != nil {
		return "", err
	}
	dir, remove, err := transfer.MkdirTemp(ctx, "snapshot-")
	if err != nil {
		return "", err
	}
	defer remove()
	path, err := file.Receive(ctx, dir, from.size, from.write)
	if err != nil {
		return "", err
	}
	facts, err := file.Inspect(ctx, path)
	if err != nil {
		return "", err
	}
	token, err := own.opening(ctx, facts.TokenHash)
	if err != nil {
		return "", err
	}
	if _, err := facts.Open(token); err != nil {
		return "", err
	}
	name := fmt.Sprintf("%s-%s-%d", base, from.node, time.Now().Unix())
	return name, b.PutFile(ctx, name, path, map[string]string{bucket.TokenHash: facts.TokenHash, bucket.ClusterID: facts.ClusterID, bucket.NodeName: from.node})
}

// preferred returns a member that does not lead, because the leader has more work.
func preferred(members []connect.Survivor) connect.Survivor {
	for _, m := range members {
		if m.ID != m.Leader {
			return m
		}
	}
	return members[0]
}
