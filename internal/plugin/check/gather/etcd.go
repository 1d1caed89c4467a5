package gather

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/check"
	"github.com/drover-project/drover/internal/restore"
)

// databases asks each member for its size, on the connection of the observation.
func (r *reader) databases(ctx context.Context) map[uint64]model.Fact[check.Database] {
	if r.unreachable != nil {
		return nil
	}
	out := map[uint64]model.Fact[check.Database]{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, m := range r.observation.Etcd.Members.Value {
		wg.Go(func() {
			db := fact(r.database(ctx, m))
			mu.Lock()
			defer mu.Unlock()
			out[m.ID] = db
		})
	}
	wg.Wait()
	return out
}

func (r *reader) database(ctx context.Context, m model.Member) (check.Database, error) {
	if m.Path == "" {
		return check.Database{}, errors.New("the member has not responded")
	}
	members, err := r.cluster.Etcd(ctx)
	if err != nil {
		return check.Database{}, err
	}
	status, err := members.Status(ctx, m.Node)
	return check.Database{Size: status.Size, InUse: status.SizeInUse, Quota: cmp.Or(status.Quota, restore.Quota(r.stored))}, err
}

// backup adds the RKE2Snapshots to the status, which has a new snapshot only after the next listing of the bucket.
func (r *reader) backup(ctx context.Context) check.Backup {
	out := check.Backup{HasBucket: r.stored.Spec.ServerConfig.Etcd.BackupConfig.S3 != nil, OnHost: desired.KeepsSnapshotsOnHost(r.stored)}
	if !out.HasBucket && !out.OnHost {
		return out
	}
	if newest := r.stored.Status.NewestSnapshot; newest != nil {
		out.TakenAt = append(out.TakenAt, newest.TakenAt.Time)
	}
	if c := conditions.Get(r.stored, controlplanev1.SnapshotRecentCondition); c != nil && c.Status == metav1.ConditionUnknown {
		out.Incomplete = "the manager can't list the snapshots: " + c.Message
	}
	list := &controlplanev1.RKE2SnapshotList{}
	if err := r.Client.List(ctx, list, client.InNamespace(r.Key.Namespace), client.MatchingFields{"spec.clusterName": r.Key.Name}); err != nil {
		out.Incomplete = fmt.Sprintf("failed to list RKE2Snapshots: %v", err)
	}
	for i := range list.Items {
		if s := &list.Items[i]; s.DeletionTimestamp.IsZero() && conditions.IsTrue(s, controlplanev1.SnapshotAvailableCondition) {
			out.TakenAt = append(out.TakenAt, s.Status.TakenAt.Time)
		}
	}
	return out
}
