package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/file"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/workload/connect"
)

// file returns the file of a snapshot, and takes the snapshot if there is none. After a
// crash, the file is found by its name.
func (r *Reconciler) file(ctx context.Context, s *controlplanev1.RKE2Snapshot, cp *controlplanev1.RKE2ControlPlane) (bucket.Object, error) {
	b, err := r.Storage.Open(ctx, cp)
	if err != nil {
		return bucket.Object{}, err
	}
	for _, name := range []string{s.Status.File, s.Spec.File} {
		if name != "" {
			return b.Stat(ctx, name)
		}
	}
	token, err := secrets.LookupToken(ctx, r.Live, client.ObjectKey{Namespace: s.Namespace, Name: s.Spec.ClusterName})
	if err != nil {
		return bucket.Object{}, err
	}
	base := baseName(s.Name, cp)
	existing, err := b.List(ctx, base+"-")
	if err != nil {
		return bucket.Object{}, err
	}
	for _, o := range existing {
		if file.TakenAt(o.Name).Before(s.CreationTimestamp.Time) {
			continue
		}
		if o, err = b.Stat(ctx, o.Name); err != nil || isOf(o, base, token) {
			return o, err
		}
	}
	name, err := r.take(ctx, cp, b, base, token)
	if err != nil {
		return bucket.Object{}, err
	}
	return b.Stat(ctx, name)
}

// defaultName is the default of RKE2's setting etcd-snapshot-name.
const defaultName = "etcd-snapshot"

// baseName returns the beginning of the name of a snapshot's file. RKE2 deletes old files
// whose names begin with the name of scheduled snapshots (k3s-io/k3s: pkg/etcd/s3,
// SnapshotRetention), so the name must not begin with that name.
func baseName(snapshot string, cp *controlplanev1.RKE2ControlPlane) string {
	if strings.HasPrefix(snapshot, cmp.Or(cp.Spec.ServerConfig.Etcd.BackupConfig.SnapshotName, defaultName)) {
		return "keep-" + snapshot
	}
	return snapshot
}

// isOf reports whether a file has the name <base>-<node>-<seconds> and belongs to the
// cluster with the token. Other snapshots can have a name with the same beginning, and
// other clusters can use the same bucket.
func isOf(o bucket.Object, base, token string) bool {
	rest, ok := strings.CutPrefix(o.Name, base+"-"+o.Metadata[bucket.NodeName]+"-")
	return ok && !strings.Contains(rest, "-") && o.Metadata[bucket.TokenHash] == file.TokenHash(token)
}

// take copies the data of a member into the bucket, with the name and the metadata that
// RKE2 would use. The data are complete if the token of the cluster opens them.
func (r *Reconciler) take(ctx context.Context, cp *controlplanev1.RKE2ControlPlane, b *bucket.Bucket, base, token string) (string, error) {
	cluster, err := scope.Load(ctx, r.Live, r.Client, cp)
	if err != nil {
		return "", err
	}
	members, err := r.Members.Voters(ctx, cluster)
	if err != nil {
		return "", err
	}
	if len(members.Members) == 0 {
		return "", fmt.Errorf("no etcd member responds: %w", errors.Join(members.Failures...))
	}
	source := preferred(members.Members)
	dir, err := os.MkdirTemp(r.ScratchDir, "snapshot-")
	if err != nil {
		return "", fmt.Errorf("failed to create a folder for the snapshot: %w", err)
	}
	defer func() { _ = os.RemoveAll(dir) }()
	path, err := file.Receive(ctx, dir, 0, func(w io.Writer) error { return members.Snapshot(ctx, source.Node, w) })
	if err != nil {
		return "", err
	}
	facts, err := file.Inspect(ctx, path)
	if err != nil {
		return "", err
	}
	if _, err := facts.Open(token); err != nil {
		return "", err
	}
	name := fmt.Sprintf("%s-%s-%d", base, source.Node, time.Now().Unix())
	return name, b.PutFile(ctx, name, path, map[string]string{bucket.TokenHash: facts.TokenHash, bucket.ClusterID: facts.ClusterID, bucket.NodeName: source.Node})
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
