package snapshot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/storage"
)

// reconcile takes one snapshot if necessary, and updates the status.
func (r *Reconciler) reconcile(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) (time.Duration, error) {
	if !s.DeletionTimestamp.IsZero() {
		return r.delete(ctx, s, t)
	}
	if t.ControlPlane == nil || isMoving(s) {
		// A snapshot outlives its Cluster, and then stays as it is.
		return 0, nil
	}
	if err := r.setFinalizer(ctx, s, s.Spec.DeletionPolicy == controlplanev1.SnapshotDelete); err != nil {
		return 0, err
	}
	if c := conditions.Get(s, controlplanev1.SnapshotAvailableCondition); c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == s.Generation {
		return 0, nil // the listing notices that a file is gone
	}
	queued := operation.Continue(ctx, classOf(s), s.Spec.ClusterName, func(ctx context.Context) (time.Duration, error) { return r.provide(ctx, s, t) })
	if queued != "" {
		return 0, r.reportQueued(ctx, s, queued)
	}
	return 0, nil
}

// classOf returns the work that a snapshot needs.
func classOf(s *controlplanev1.RKE2Snapshot) transfer.Class {
	switch _, beforeRollout := s.Labels[controlplanev1.RolloutSnapshotLabel]; {
	case fileOf(s) != "":
		return transfer.Lookup
	case beforeRollout, s.Annotations[controlplanev1.RotationAnnotation] != "":
		return transfer.RequiredSnapshot
	default:
		return transfer.Snapshot
	}
}

// provide looks for the file of a snapshot, or takes the snapshot.
func (r *Reconciler) provide(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) (time.Duration, error) {
	if err := r.reportBegun(ctx, s); err != nil {
		return 0, err
	}
	began := time.Now()
	o, failure := r.ownFile(ctx, s, t)
	canceled := transfer.Canceled(ctx)
	ctx, cancel := transfer.Linger(ctx)
	defer cancel()
	if s.Spec.File == "" && o.Name != "" {
		if paused, err := r.Paused(ctx, s, t); paused || err != nil {
			return 0, err
		}
		if err := r.recordFile(ctx, s, o.Name); err != nil {
			return 0, err
		}
	}
	if canceled {
		return 0, nil
	}
	var after time.Duration
	switch {
	case failure == nil, errors.Is(failure, bucket.ErrInvalidName):
	case errors.Is(failure, bucket.ErrNotFound), errors.Is(failure, errOtherCluster):
		after = listInterval
	default:
		// The data of a large cluster are not copied all the time.
		after = max(r.RetryAfter, 10*time.Since(began))
	}
	if s.Status.OnHost && errors.Is(failure, storage.ErrNoBucket) {
		failure = errLeftOnHost // as the listing reports
	}
	return after, r.report(ctx, s, o, failure)
}

// ownFile returns the file of a snapshot. The file of another cluster is returned with an error.
func (r *Reconciler) ownFile(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) (bucket.Object, error) {
	own, err := r.tokensOf(ctx, t.Cluster)
	if err != nil {
		return bucket.Object{}, err
	}
	o, err := r.file(ctx, s, t.ControlPlane, own)
	if err != nil {
		return bucket.Object{}, err
	}
	return o, own.check(ctx, o.Metadata[bucket.TokenHash])
}

// recordFile writes the name of a new file into the spec. A move to another management
// cluster loses the status, and another snapshot would be taken there. The object may have
// changed meanwhile: its deletion needs the name, too.
func (r *Reconciler) recordFile(ctx context.Context, s *controlplanev1.RKE2Snapshot, name string) error {
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": s.UID}, "spec": map[string]any{"file": name}})
	if err == nil {
		err = r.Client.Patch(ctx, s, client.RawPatch(types.MergePatchType, patch))
	}
	if err != nil {
		return fmt.Errorf("failed to record the name of the file: %w", err)
	}
	return nil
}
