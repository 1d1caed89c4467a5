// Package restore contains the controller of RKE2Restores, and the reads and writes of a restore. The controller
// verifies the data, and reports the progress. The planner of the control plane decides about servers.
package restore

import (
	"context"
	"errors"
	"fmt"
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

// failure is a failed verification. It is not repeated before a time, unless a spec changes.
type failure struct {
	specs string
	until time.Time
	err   error
}

const (
	// verifications is the number of snapshots that are verified simultaneously. Each needs
	// disk space and a processor.
	verifications = 2
	// verifyTimeout is the timeout for the verification of one snapshot.
	verifyTimeout = 2 * time.Hour
	// retryAfter is the minimum time until a failed verification is repeated.
	retryAfter = 15 * time.Second
	// recheckAfter is the time until the next look at objects that are not watched.
	recheckAfter = 15 * time.Second
)

// SetupWithManager registers the controller and its watches.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return operation.Register(mgr, r.Lifecycle, operation.Kind[*controlplanev1.RKE2Restore]{
		Name: "rke2restore", Owned: true, Concurrency: verifications, Timeout: verifyTimeout,
		New:         func() *controlplanev1.RKE2Restore { return &controlplanev1.RKE2Restore{} },
		NewList:     func() client.ObjectList { return &controlplanev1.RKE2RestoreList{} },
		ClusterName: func(object *controlplanev1.RKE2Restore) string { return object.Spec.ClusterName },
		Reconcile:   r.reconcile, Gone: r.gone, ControlPlaneChanged: progressChanged,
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
		return r.dryRun(ctx, object, s)
	}
	op, err := s.Subject().State(ctx, r.Live, object.Name, q)
	if err != nil {
		return 0, err
	}
	if op.Phase().Ended() {
		return 0, r.finish(ctx, object, s, op)
	}
	if current := s.Operation; isQueuedBehind(op, current) {
		return recheckAfter, r.report(ctx, object, queued(current.Name))
	}
	// The copy of a restore that has started is never replaced: its source may be gone.
	copyIsGone := op.Phase() == record.Verified && errors.Is(LookForCopy(ctx, r.Verifier.Storage, s.ControlPlane, op.Record), bucket.ErrNotFound)
	if op.Phase() == record.Requested || copyIsGone {
		return r.verify(ctx, object, s, op)
	}
	status := progressOf(s, op.Name, op.Record)
	if err := r.tryIdentity(ctx, s, op.Name); secrets.IsDenied(err) {
		status.completed.Message += "; " + err.Error()
	} else if err != nil {
		return 0, err
	}
	return recheckAfter, r.report(ctx, object, status)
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

// verify verifies the data and writes the record, on which the planner depends. A failure is
// reported and repeated later, because the user may have to correct a Secret, the spec or the
// bucket.
func (r *Reconciler) verify(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, op *record.Operation) (time.Duration, error) {
	if err := r.discard(ctx, s, op.Name, op.Stored); err != nil {
		return 0, err
	}
	rec, retry, err := r.attempt(ctx, object, s)
	if err != nil {
		return retry, r.report(ctx, object, failed(err))
	}
	// The Cluster may have been paused meanwhile, for a move to another management cluster.
	if paused, err := r.Paused(ctx, object, operation.Target{Cluster: s.Cluster, ControlPlane: s.ControlPlane}); paused || err != nil {
		r.deleteCopy(ctx, s, rec)
		return recheckAfter, err
	}
	// The write fails if the planner has refused the restore meanwhile.
	if _, err := rec.Replacing(op.Stored).Save(ctx, r.Client, s.Cluster, op.Name); secrets.IsDenied(err) {
		r.rememberFailure(object, s, retry, err)
		return retry, r.report(ctx, object, failed(err))
	} else if err != nil {
		return 0, fmt.Errorf("failed to record the verified data: %w", err)
	}
	return recheckAfter, r.report(ctx, object, progressOf(s, op.Name, rec))
}

// attempt verifies the data once. retry is the time until the next attempt, so that a large
// snapshot is not read all the time.
func (r *Reconciler) attempt(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope) (rec *record.Record, retry time.Duration, err error) {
	if stored, ok := r.failures.Load(client.ObjectKeyFromObject(object)); ok {
		if f, _ := stored.(failure); f.specs == specsOf(object, s) && time.Until(f.until) > time.Second {
			return nil, time.Until(f.until), f.err
		}
	}
	if !conditions.IsFalse(object, controlplanev1.SnapshotVerifiedCondition) {
		if err := r.report(ctx, object, verifying()); err != nil {
			return nil, retryAfter, err
		}
	}
	began := time.Now()
	rec, err = r.Verifier.Verify(ctx, s, record.RequestOf(object))
	retry = max(retryAfter, 10*time.Since(began))
	if err != nil {
		r.rememberFailure(object, s, retry, err)
		ctrl.LoggerFrom(ctx).Info("The data to restore are not verified", "cause", err.Error())
	}
	return rec, retry, err
}

func (r *Reconciler) rememberFailure(object *controlplanev1.RKE2Restore, s *scope.Scope, retry time.Duration, err error) {
	r.failures.Store(client.ObjectKeyFromObject(object), failure{specs: specsOf(object, s), until: time.Now().Add(retry), err: err})
}

// specsOf identifies the specs on which a verification depends.
func specsOf(object *controlplanev1.RKE2Restore, s *scope.Scope) string {
	return fmt.Sprint(object.UID, object.Generation, s.ControlPlane.Generation, s.Cluster.Generation)
}
