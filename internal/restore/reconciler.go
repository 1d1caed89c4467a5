// Package restore contains the controller of RKE2Restores, and the reads and writes of a restore. The controller
// verifies the data, and reports the progress. The planner of the control plane decides about servers.
package restore

import (
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/snapshot/bucket"
)

// Reconciler verifies the data of RKE2Restores and reports the progress.
type Reconciler struct {
	operation.Lifecycle
	Verifier *Verifier
	// Observe observes a control plane for a dry run. Observe must not share its memory with
	// the controller of control planes.
	Observe func(ctx context.Context, s *scope.Scope) (model.Observation, error)

	// failures contains the last failure for each client.ObjectKey.
	failures sync.Map
}

// recheckAfter is the time until the next look at objects that are not watched.
const recheckAfter = 15 * time.Second

// SetupWithManager registers the controller and its watches.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return operation.Register(mgr, r.Lifecycle, operation.Kind[*controlplanev1.RKE2Restore]{
		Name: "rke2restore", Owned: true, Concurrency: 4,
		New:         func() *controlplanev1.RKE2Restore { return &controlplanev1.RKE2Restore{} },
		NewList:     func() client.ObjectList { return &controlplanev1.RKE2RestoreList{} },
		ClusterName: func(object *controlplanev1.RKE2Restore) string { return object.Spec.ClusterName },
		Reconcile:   r.reconcile, Obsolete: r.obsolete, Gone: r.gone, WhilePaused: r.reportPause, ControlPlaneChanged: progressChanged,
	})
}

// progressChanged accepts changes of the waits, and the start and end of operations.
func progressChanged(before, after *controlplanev1.RKE2ControlPlane) bool {
	differs := func(key string) bool { return before.Annotations[key] != after.Annotations[key] }
	return !equality.Semantic.DeepEqual(before.Status.Waits, after.Status.Waits) ||
		differs(controlplanev1.RestoreAnnotation) || differs(controlplanev1.EndedOperationsAnnotation)
}

func (r *Reconciler) reconcile(ctx context.Context, object *controlplanev1.RKE2Restore, t operation.Target) (time.Duration, error) {
	if !object.DeletionTimestamp.IsZero() {
		return 0, nil
	}
	q := record.RequestOf(object)
	if q.ShowsEnd() && (q.DryRun || t.ControlPlane == nil) {
		return 0, nil
	}
	s, err := r.load(ctx, t)
	switch {
	case err != nil:
		return 0, err
	case s == nil && q.ShowsEnd():
		return 0, nil
	case s == nil:
		return 0, r.report(ctx, object, waitingForCluster(object))
	case q.DryRun:
		return r.queueAttempt(ctx, object, s, transfer.DryRun, func(ctx context.Context, last *failure) (time.Duration, error) {
			return r.dryRun(ctx, object, s, last)
		})
	}
	op, err := s.Subject().State(ctx, r.Live, object.Name, q)
	if err != nil {
		return 0, err
	}
	if op.Phase().Ended() {
		return 0, r.end(ctx, object, s, op)
	}
	if current := s.Operation; isQueuedBehind(op, current) {
		return recheckAfter, r.report(ctx, object, queued(current.Name))
	}
	switch op.Phase() {
	case record.Requested:
		return r.queueAttempt(ctx, object, s, transfer.Restore, func(ctx context.Context, last *failure) (time.Duration, error) {
			return r.verify(ctx, object, s, op, last)
		})
	case record.Verified:
		operation.Continue(ctx, transfer.Check, s.Cluster.Name, func(ctx context.Context) (time.Duration, error) { return r.checkCopy(ctx, object, s, op) })
		return 0, nil
	default: // the copy of a restore that has started is never replaced: its source may be gone
		return r.follow(ctx, object, s, op)
	}
}

// checkCopy reports the progress of a verified restore. If the copy is gone, the record is discarded, and the data are
// verified again.
func (r *Reconciler) checkCopy(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, op *record.Operation) (time.Duration, error) {
	if errors.Is(LookForCopy(ctx, r.Verifier.Storage, s.ControlPlane, op.Record), bucket.ErrNotFound) {
		return time.Millisecond, r.discard(ctx, s, op.Name, op.Stored)
	}
	return r.follow(ctx, object, s, op)
}

// obsolete reports whether a restore has ended while its data are verified, for example because the planner has refused it.
func (r *Reconciler) obsolete(ctx context.Context, object *controlplanev1.RKE2Restore, t operation.Target) (bool, error) {
	if object.Spec.VerifyOnly || conditions.GetReason(object, controlplanev1.SnapshotVerifiedCondition) == controlplanev1.SnapshotVerifiedReason {
		return false, nil
	}
	s, err := r.load(ctx, t)
	if s == nil {
		return false, err
	}
	op, err := s.Subject().State(ctx, r.Live, object.Name, record.RequestOf(object))
	return err == nil && op.Phase().Ended(), err
}

// follow reports the progress of a restore that has a record.
func (r *Reconciler) follow(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, op *record.Operation) (time.Duration, error) {
	status := progressOf(s, op.Name, op.Record)
	if err := r.tryIdentity(ctx, s, op.Name); secrets.IsDenied(err) {
		status.completed.Message += "; " + err.Error()
	} else if err != nil {
		return 0, err
	}
	return recheckAfter, r.reportVerified(ctx, object, s, status)
}

// isQueuedBehind reports whether a restore waits for the current operation, which may be nil. It does if that operation
// is another restore, and neither has started.
func isQueuedBehind(op, current *record.Operation) bool {
	if !current.Is(record.Restores) || current.Name == op.Name {
		return false
	}
	return op.Phase() != record.Started && current.Phase() != record.Started
}

// tryIdentity shows whether the Secrets of the cluster accept the values of a restore. The controller of the control
// plane writes them, because a restore continues without its RKE2Restore.
func (r *Reconciler) tryIdentity(ctx context.Context, s *scope.Scope, name string) error {
	if !s.Operation.Is(record.Restores) || s.Operation.Name != name {
		return nil
	}
	return Writer{Client: client.NewDryRunClient(r.Client), Live: r.Live}.KeepIdentity(ctx, s)
}

// load reads the scope without a cache. The result is nil until the Cluster owns its control
// plane.
func (r *Reconciler) load(ctx context.Context, t operation.Target) (*scope.Scope, error) {
	if t.ControlPlane == nil {
		return nil, nil //nolint:nilnil // there is no control plane yet
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(t.ControlPlane), cp); err != nil {
		return nil, client.IgnoreNotFound(err)
	}
	t.ControlPlane = cp
	return t.Scope(ctx, r.Live, r.Client)
}
