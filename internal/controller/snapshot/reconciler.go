// Package snapshot contains the controller of RKE2Snapshots. The controller takes
// snapshots on request, and lists those that RKE2 takes on schedule.
//
// Drover copies the data of an etcd member itself and does not request a snapshot from
// RKE2. RKE2's request leaves a second file on the server, which no retention deletes,
// and never ends without quorum.
package snapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/bucket"
	"github.com/drover-project/drover/internal/backup/storage"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload/connect"
)

// Members provides access to etcd members. A connect.Connector is an implementation.
type Members interface {
	Voters(ctx context.Context, s *scope.Scope) (connect.Survivors, error)
}

// Reconciler takes and lists snapshots.
type Reconciler struct {
	// Client reads from a cache.
	Client client.Client
	// Live reads without a cache.
	Live client.Reader
	// Storage opens the bucket with the snapshots.
	Storage storage.Storage
	// Members provides access to etcd members.
	Members Members
	// ScratchDir is the folder for new snapshots until they are in the bucket. If empty,
	// the system's folder for temporary files is used.
	ScratchDir string
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter. If
	// empty, all objects are reconciled.
	WatchFilter string
}

const (
	// timeout is the timeout for one snapshot.
	timeout = time.Hour
	// retryAfter is the time until a failed snapshot is repeated.
	retryAfter = time.Minute
)

// Reconcile takes one snapshot if necessary, and updates the status.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s := &controlplanev1.RKE2Snapshot{}
	if err := r.Client.Get(ctx, req.NamespacedName, s); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if r.WatchFilter != "" && s.Labels[clusterv1.WatchLabel] != r.WatchFilter {
		return ctrl.Result{}, nil
	}
	cluster, cp, err := r.controlPlane(ctx, s)
	if err != nil {
		return ctrl.Result{}, err
	}
	if cp != nil && annotations.IsPaused(cluster, s) {
		return ctrl.Result{}, nil
	}
	if !s.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, r.delete(ctx, s, cp)
	}
	if cp == nil {
		// A snapshot outlives its Cluster, and then stays as it is.
		return ctrl.Result{}, nil
	}
	if err := r.ensureFinalizer(ctx, s); err != nil {
		return ctrl.Result{}, err
	}
	if c := conditions.Get(s, controlplanev1.SnapshotAvailableCondition); c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == s.Generation {
		return ctrl.Result{}, nil // List notices that a file is gone
	}
	began := time.Now()
	file, err := r.file(ctx, s, cp)
	if err == nil {
		err = r.recordFile(ctx, s, file.Name)
	}
	if err == nil {
		err = r.keepToken(ctx, s, cluster, file)
	}
	if err != nil && !errors.Is(err, bucket.ErrNotFound) {
		// The data of a large cluster are not copied all the time.
		return ctrl.Result{RequeueAfter: max(retryAfter, 10*time.Since(began))}, r.report(ctx, s, file, err)
	}
	return ctrl.Result{}, r.report(ctx, s, file, err)
}

// controlPlane returns the Cluster and its control plane, nil if one of the two does not
// exist.
func (r *Reconciler) controlPlane(ctx context.Context, s *controlplanev1.RKE2Snapshot) (*clusterv1.Cluster, *controlplanev1.RKE2ControlPlane, error) {
	cluster := &clusterv1.Cluster{}
	if err := r.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: s.Spec.ClusterName}, cluster); err != nil {
		return nil, nil, client.IgnoreNotFound(err)
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return nil, nil, nil
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := r.Client.Get(ctx, key, cp); err != nil {
		return nil, nil, client.IgnoreNotFound(err)
	}
	return cluster, cp, nil
}

// recordFile writes the name of a new file into the spec. A move to another management
// cluster loses the status, and another snapshot would be taken there.
func (r *Reconciler) recordFile(ctx context.Context, s *controlplanev1.RKE2Snapshot, name string) error {
	if s.Spec.File != "" {
		return nil
	}
	before := s.DeepCopy()
	s.Spec.File = name
	if err := r.Client.Patch(ctx, s, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("failed to record the name of the file: %w", err)
	}
	return nil
}

// ensureFinalizer sets the finalizer only if the file has to be deleted.
func (r *Reconciler) ensureFinalizer(ctx context.Context, s *controlplanev1.RKE2Snapshot) error {
	before := s.DeepCopy()
	changed := controllerutil.RemoveFinalizer(s, controlplanev1.RKE2SnapshotFinalizer)
	if s.Spec.DeletionPolicy == controlplanev1.SnapshotDelete {
		changed = controllerutil.AddFinalizer(s, controlplanev1.RKE2SnapshotFinalizer)
	}
	if !changed || slices.Equal(before.Finalizers, s.Finalizers) {
		return nil
	}
	if err := r.Client.Patch(ctx, s, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("failed to set the finalizer: %w", err)
	}
	return nil
}

// delete deletes the file of a snapshot. Without a control plane there is no access to
// the bucket, and the file stays.
func (r *Reconciler) delete(ctx context.Context, s *controlplanev1.RKE2Snapshot, cp *controlplanev1.RKE2ControlPlane) error {
	if !controllerutil.ContainsFinalizer(s, controlplanev1.RKE2SnapshotFinalizer) {
		return nil
	}
	// A move to another management cluster loses the status.
	if name := cmp.Or(s.Status.File, s.Spec.File); cp != nil && name != "" {
		b, err := r.Storage.Open(ctx, cp)
		if err == nil {
			err = b.Delete(ctx, name)
		}
		if err != nil && !errors.Is(err, storage.ErrNoBucket) {
			return fmt.Errorf("failed to delete the file: %w", err)
		}
	}
	before := s.DeepCopy()
	controllerutil.RemoveFinalizer(s, controlplanev1.RKE2SnapshotFinalizer)
	if err := r.Client.Patch(ctx, s, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("failed to remove the finalizer: %w", err)
	}
	return nil
}
