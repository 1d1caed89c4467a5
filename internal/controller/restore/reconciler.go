// Package restore contains the controller of RKE2Restores. The controller verifies the
// data, and reports the progress. The planner of the control plane decides about
// servers.
package restore

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/backup/storage"
	"github.com/drover-project/drover/internal/management/restores"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
)

// Reconciler verifies the data of RKE2Restores and reports the progress.
type Reconciler struct {
	// Client reads from a cache.
	Client client.Client
	// Live reads without a cache.
	Live client.Reader
	// Storage opens the bucket with the snapshots.
	Storage storage.Storage
	// Members provides access to etcd members without quorum.
	Members Members
	// ScratchDir is the folder for snapshots while they are verified. If empty, the
	// system's folder for temporary files is used.
	ScratchDir string
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter. If
	// empty, all RKE2Restores are reconciled.
	WatchFilter string
}

const (
	// verifyTimeout is the timeout for the verification of one snapshot.
	verifyTimeout = 2 * time.Hour
	// retryAfter is the minimum time until a failed verification is repeated.
	retryAfter = 15 * time.Second
	// recheckAfter is the time until the next look at objects that are not watched.
	recheckAfter    = time.Minute
	inProgressAfter = 5 * time.Second
)

// Reconcile verifies the data of one RKE2Restore if necessary, and updates the status.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	restore := &controlplanev1.RKE2Restore{}
	if err := r.Client.Get(ctx, req.NamespacedName, restore); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !restore.DeletionTimestamp.IsZero() || r.WatchFilter != "" && restore.Labels[clusterv1.WatchLabel] != r.WatchFilter {
		return ctrl.Result{}, nil
	}
	cluster, cp, err := r.controlPlane(ctx, restore)
	if err != nil {
		return ctrl.Result{}, err
	}
	if cp == nil {
		return ctrl.Result{}, r.report(ctx, restore, waitingForCluster(restore))
	}
	if annotations.IsPaused(cluster, restore) {
		return ctrl.Result{}, nil
	}
	if restore, err = r.own(ctx, restore, cluster); err != nil {
		return ctrl.Result{}, err
	}
	record, err := restores.Lookup(ctx, r.Live, req.NamespacedName)
	if err != nil {
		return ctrl.Result{}, err
	}
	if record != nil && record.Completed {
		return ctrl.Result{}, r.complete(ctx, restore, cp, record)
	}
	current, err := scope.FindRestore(ctx, r.Live, r.Client, cp, cluster.Name)
	if err != nil {
		return ctrl.Result{}, err
	}
	if current != nil && current.Name != restore.Name {
		return ctrl.Result{RequeueAfter: recheckAfter}, r.report(ctx, restore, queued(current.Name))
	}
	if record == nil {
		return r.verifyAndRecord(ctx, restore, cluster, cp)
	}
	started := current != nil && current.Started
	after := recheckAfter
	if started {
		after = inProgressAfter // the end of the restore is not watched
	}
	return ctrl.Result{RequeueAfter: after}, r.report(ctx, restore, progress(cp, record, started))
}

// complete deletes the prepared copy and reports the end of the restore. The copy of a
// member's data stays, because there may be no other backup yet.
func (r *Reconciler) complete(ctx context.Context, restore *controlplanev1.RKE2Restore, cp *controlplanev1.RKE2ControlPlane, record *restores.Record) error {
	if restore.Spec.Source.File != "" && !conditions.IsTrue(restore, controlplanev1.RestoreCompletedCondition) {
		b, err := r.Storage.Open(ctx, cp)
		if err == nil {
			err = b.Delete(ctx, record.Copy)
		}
		if err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "The prepared copy remains in the bucket", "copy", record.Copy)
		}
	}
	return r.report(ctx, restore, completed(record))
}

// controlPlane returns the Cluster and its control plane. The control plane is nil until
// both exist.
func (r *Reconciler) controlPlane(ctx context.Context, restore *controlplanev1.RKE2Restore) (*clusterv1.Cluster, *controlplanev1.RKE2ControlPlane, error) {
	cluster := &clusterv1.Cluster{}
	err := r.Client.Get(ctx, client.ObjectKey{Namespace: restore.Namespace, Name: restore.Spec.ClusterName}, cluster)
	if err != nil {
		return nil, nil, client.IgnoreNotFound(err)
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return cluster, nil, nil
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := r.Client.Get(ctx, key, cp); apierrors.IsNotFound(err) {
		return cluster, nil, nil
	} else if err != nil {
		return nil, nil, err
	}
	return cluster, cp, nil
}

// own makes the Cluster an owner of the RKE2Restore. clusterctl then moves both, and
// both are deleted together.
func (r *Reconciler) own(ctx context.Context, restore *controlplanev1.RKE2Restore, cluster *clusterv1.Cluster) (*controlplanev1.RKE2Restore, error) {
	for _, ref := range restore.OwnerReferences {
		if ref.UID == cluster.UID {
			return restore, nil
		}
	}
	owned := restore.DeepCopy()
	owned.OwnerReferences = append(owned.OwnerReferences, metav1.OwnerReference{
		APIVersion: clusterv1.GroupVersion.String(), Kind: "Cluster", Name: cluster.Name, UID: cluster.UID,
	})
	if err := r.Client.Patch(ctx, owned, client.MergeFromWithOptions(restore, client.MergeFromWithOptimisticLock{})); err != nil {
		return nil, fmt.Errorf("failed to set the owner: %w", err)
	}
	return owned, nil
}

// verifyAndRecord verifies the data and creates the record, on which the planner
// depends. A failure is reported and repeated later, because the user may have to
// correct a Secret, the spec or the bucket.
func (r *Reconciler) verifyAndRecord(ctx context.Context, restore *controlplanev1.RKE2Restore, cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) (ctrl.Result, error) {
	if !conditions.Has(restore, controlplanev1.SnapshotVerifiedCondition) || conditions.GetReason(restore, controlplanev1.SnapshotVerifiedCondition) == controlplanev1.WaitingForClusterReason {
		if err := r.report(ctx, restore, verifying()); err != nil {
			return ctrl.Result{}, err
		}
	}
	began := time.Now()
	record, err := r.verified(ctx, restore, cluster, cp)
	if err == nil {
		// The Cluster may have been paused meanwhile, for a move to another management
		// cluster.
		err = r.stillActive(ctx, restore, cluster)
	}
	if err == nil {
		err = restores.Create(ctx, r.Client, cluster, client.ObjectKeyFromObject(restore), record)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Info("The data to restore are not verified", "cause", err.Error())
		// A large snapshot is not read all the time.
		return ctrl.Result{RequeueAfter: max(retryAfter, 10*time.Since(began))}, r.report(ctx, restore, failed(err))
	}
	return ctrl.Result{RequeueAfter: recheckAfter}, r.report(ctx, restore, progress(cp, record, false))
}

func (r *Reconciler) stillActive(ctx context.Context, restore *controlplanev1.RKE2Restore, cluster *clusterv1.Cluster) error {
	now := &clusterv1.Cluster{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(cluster), now); err != nil {
		return fmt.Errorf("failed to read Cluster %s: %w", cluster.Name, err)
	}
	if annotations.IsPaused(now, restore) {
		return fmt.Errorf("the restore is paused by Cluster %s or by RKE2Restore %s", cluster.Name, restore.Name)
	}
	return nil
}

func (r *Reconciler) verified(ctx context.Context, restore *controlplanev1.RKE2Restore, cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) (*restores.Record, error) {
	b, err := r.Storage.Open(ctx, cp)
	if err != nil {
		return nil, err
	}
	token, err := secrets.LookupToken(ctx, r.Live, client.ObjectKeyFromObject(cluster))
	if err != nil {
		return nil, err
	}
	d, err := r.source(ctx, restore, cp, b)
	if err != nil {
		return nil, err
	}
	return r.verify(ctx, restore.Namespace, restore.Name, token, d, b)
}
