package snapshot

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/bucket"
	"github.com/drover-project/drover/internal/snapshot/storage"
)

const (
	// moveAnnotation is set by clusterctl before it deletes an object that it has moved.
	moveAnnotation = "clusterctl.cluster.x-k8s.io/delete-for-move"
	// fileKeptEvent reports that the file of a deleted RKE2Snapshot stays against deletionPolicy. The note contains the
	// cause.
	//
	// Warning event on: RKE2Snapshot.
	fileKeptEvent = "FileKept"
)

var (
	errDeletion = errors.New("failed to delete the file")
	// errChanged means that the deletion has to be decided again.
	errChanged = errors.New("the RKE2Snapshot was changed or paused during its deletion")
)

// kept is the reason why a file is not deleted.
type kept struct{ error }

func isMoving(s *controlplanev1.RKE2Snapshot) bool {
	_, moving := s.Annotations[moveAnnotation]
	return moving
}

// delete deletes the file of a snapshot if requested and allowed, and releases the object.
func (r *Reconciler) delete(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) (time.Duration, error) {
	asksToDeleteFile := s.Spec.DeletionPolicy == controlplanev1.SnapshotDelete && !isMoving(s)
	if !controllerutil.ContainsFinalizer(s, controlplanev1.RKE2SnapshotFinalizer) || !asksToDeleteFile || fileOf(s) == "" {
		return 0, r.setFinalizer(ctx, s, false)
	}
	queued := operation.Continue(ctx, transfer.Lookup, s.Spec.ClusterName, func(ctx context.Context) (time.Duration, error) { return r.deleteWithFile(ctx, s, t) })
	if queued != "" {
		return 0, r.reportQueuedDeletion(ctx, s, queued)
	}
	return 0, nil
}

func (r *Reconciler) deleteWithFile(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) (time.Duration, error) {
	switch err := r.deleteFile(ctx, s, t); {
	case err == nil, errors.Is(err, bucket.ErrNotFound):
	case errors.Is(err, errChanged):
		return r.RetryAfter, nil
	case errors.As(err, &kept{}), errors.Is(err, errOtherCluster), errors.Is(err, bucket.ErrInvalidName), errors.Is(err, storage.ErrNoBucket):
		r.recorder.Eventf(s, nil, corev1.EventTypeWarning, fileKeptEvent, "Delete", "File %.200q is not deleted: %.700s", fileOf(s), err.Error())
		ctrl.LoggerFrom(ctx).Info("The file is not deleted", "file", fileOf(s), "cause", err.Error())
	default:
		return r.RetryAfter, r.report(ctx, s, bucket.Object{}, fmt.Errorf("%w: %w; to keep the file, set deletionPolicy to Retain", errDeletion, err))
	}
	return 0, r.setFinalizer(ctx, s, false)
}

// deleteFile deletes only a snapshot of this cluster that no other object needs.
func (r *Reconciler) deleteFile(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) error {
	if s.Status.OnHost && (t.ControlPlane == nil || !t.ControlPlane.DeletionTimestamp.IsZero()) {
		return nil // the file goes with its host
	}
	if t.ControlPlane == nil {
		return kept{fmt.Errorf("without Cluster %s and its control plane, Drover has no access to the bucket", s.Spec.ClusterName)}
	}
	b, err := r.Storage.Store(ctx, t.ControlPlane)
	if err != nil {
		return err
	}
	o, err := b.Stat(ctx, fileOf(s))
	if err != nil {
		return err
	}
	lacksMetadata := o.HostPath == "" && o.Metadata[bucket.TokenHash] == ""
	if lacksMetadata || filename.TakenAt(o.Name).IsZero() {
		return kept{errors.New("the file lacks the name or the metadata of a snapshot")}
	}
	if desired.IsForeignFile(t.ControlPlane, o.Name) {
		return kept{errors.New("the name shows that the file belongs to another cluster, or to an earlier Cluster with this name")}
	}
	own, err := r.tokensOf(ctx, t.Cluster)
	if err != nil {
		return err
	}
	if err := own.check(ctx, o.Metadata[bucket.TokenHash]); err != nil {
		return err
	}
	if hash := o.Metadata[bucket.TokenHash]; own.unlabeled[hash] {
		return kept{fmt.Errorf("the file may belong to another cluster, because Secret %s has no label %s", secrets.KeptToken(hash), clusterv1.ClusterNameLabel)}
	}
	if err := r.confirmDeletion(ctx, s, t); err != nil {
		return err
	}
	return deleteAndCheck(ctx, b, o.Name)
}

// deleteAndCheck looks for the file after its deletion, because a 404 from a proxy also
// counts as a deletion.
func deleteAndCheck(ctx context.Context, b storage.Store, name string) error {
	if err := b.Delete(ctx, name); err != nil {
		return err
	}
	switch _, err := b.Stat(ctx, name); {
	case err == nil:
		return kept{errors.New("the file still exists after the request to delete the file")}
	case errors.Is(err, bucket.ErrNotFound):
		return nil
	default:
		return err
	}
}

// confirmDeletion reads without a cache, after the bucket has responded. Snapshots of other
// Clusters count, because a restored cluster has the token and the files of its source.
func (r *Reconciler) confirmDeletion(ctx context.Context, s *controlplanev1.RKE2Snapshot, t operation.Target) error {
	paused, err := r.Paused(ctx, s, t)
	if err != nil {
		return err
	}
	all := &controlplanev1.RKE2SnapshotList{}
	if err := r.Live.List(ctx, all, client.InNamespace(s.Namespace)); err != nil {
		return fmt.Errorf("failed to list RKE2Snapshots: %w", err)
	}
	unchanged := false
	for i := range all.Items {
		switch other := &all.Items[i]; {
		case other.UID == s.UID:
			unchanged = other.ResourceVersion == s.ResourceVersion
		case fileOf(other) == fileOf(s) && (other.DeletionTimestamp.IsZero() || other.Spec.DeletionPolicy != controlplanev1.SnapshotDelete):
			return kept{fmt.Errorf("RKE2Snapshot %s names the same file", other.Name)}
		}
	}
	if paused || !unchanged {
		return errChanged
	}
	return nil
}

func (r *Reconciler) setFinalizer(ctx context.Context, s *controlplanev1.RKE2Snapshot, wanted bool) error {
	before, change := s.DeepCopy(), controllerutil.RemoveFinalizer
	if wanted {
		change = controllerutil.AddFinalizer
	}
	if !change(s, controlplanev1.RKE2SnapshotFinalizer) {
		return nil
	}
	err := r.Client.Patch(ctx, s, optimistic.From(before))
	if err != nil && (wanted || client.IgnoreNotFound(err) != nil) {
		return fmt.Errorf("failed to update the finalizer: %w", err)
	}
	return nil
}
