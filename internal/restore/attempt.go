package restore

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
)

// retryAfter is the minimum time until a failed verification is repeated.
const retryAfter = 15 * time.Second

// failure is a failed verification. It is not repeated before a time, unless a spec changes.
type failure struct {
	specs string
	until time.Time
	err   error
}

// queueAttempt continues with work that needs the result of a verification, or reports why the work waits. The work
// gets the last failure as long as that failure is not repeated, and otherwise nil.
func (r *Reconciler) queueAttempt(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, class transfer.Class,
	work func(ctx context.Context, last *failure) (time.Duration, error),
) (time.Duration, error) {
	var last *failure
	stored, _ := r.failures.Load(client.ObjectKeyFromObject(object))
	if f, ok := stored.(failure); ok && f.specs == specsOf(object, s) && time.Until(f.until) > time.Second {
		last, class = &f, transfer.Check
	}
	why := operation.Continue(ctx, class, s.Cluster.Name, func(ctx context.Context) (time.Duration, error) { return work(ctx, last) })
	if why == "" || last != nil {
		return 0, nil
	}
	return 0, r.report(ctx, object, waitingForPlace(object, why))
}

// verify verifies the data and writes the record, on which the planner depends. A failure is
// reported and repeated later, because the user may have to correct a Secret, the spec or the
// bucket.
func (r *Reconciler) verify(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, op *record.Operation, last *failure) (time.Duration, error) {
	if err := r.discard(ctx, s, op.Name, op.Stored); err != nil {
		return 0, err
	}
	rec, retry, err := r.attempt(ctx, object, s, last)
	canceled := transfer.Canceled(ctx)
	ctx, cancel := transfer.Linger(ctx)
	defer cancel()
	if canceled {
		if rec != nil && rec.CopyBytes > 0 {
			r.deleteCopy(ctx, s, rec)
		}
		return 0, nil
	}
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
	return recheckAfter, r.reportVerified(ctx, object, s, progressOf(s, op.Name, rec))
}

// attempt verifies the data once, unless there is a last failure. retry is the time until the next attempt, so that a
// large snapshot is not read all the time.
func (r *Reconciler) attempt(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, last *failure) (rec *record.Record, retry time.Duration, err error) {
	if last != nil {
		return nil, max(time.Second, time.Until(last.until)), last.err
	}
	status := verifying()
	if conditions.IsFalse(object, controlplanev1.SnapshotVerifiedCondition) {
		status = verifyingAgain(object)
	}
	if err := r.report(ctx, object, status); err != nil {
		return nil, retryAfter, err
	}
	began := time.Now()
	rec, err = r.Verifier.Verify(ctx, s, record.RequestOf(object))
	retry = max(retryAfter, 10*time.Since(began))
	if err != nil && !transfer.Canceled(ctx) {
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
