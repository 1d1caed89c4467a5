package restore

import (
	"context"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/transfer"
	"github.com/drover-project/drover/internal/plan"
)

// dryRun verifies the data, and asks the planner what would stop a restore of these data. Only
// the status keeps the result.
func (r *Reconciler) dryRun(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, last *failure) (time.Duration, error) {
	rec, retry, cause := r.attempt(ctx, object, s, last)
	canceled := transfer.Canceled(ctx)
	ctx, cancel := transfer.Linger(ctx)
	defer cancel()
	if rec != nil && rec.CopyBytes > 0 {
		defer r.deleteFile(ctx, s, rec)
	}
	if canceled {
		return 0, nil
	}
	if cause != nil {
		rec = nil
	}
	// The verification may have taken hours, and a trial write of an outdated object fails, so the scope is read again.
	s, err := r.load(ctx, operation.Target{Cluster: s.Cluster, ControlPlane: s.ControlPlane})
	if s == nil {
		return recheckAfter, err
	}
	s.Operation = &record.Operation{Name: object.Name, Request: record.RequestOf(object), Record: rec}
	seen, err := r.Observe(ctx, s)
	if err != nil {
		return 0, err
	}
	problem, blocked := plan.RestoreProblem(seen)
	_, refused := plan.Decide(seen).Action.(model.RefuseRestore)
	mayClearByItself := !problem.NeedsOperator || (incomplete(seen.Cluster) && !seen.Restore.OnHost)
	switch {
	case cause != nil && !refused:
		return retry, r.report(ctx, object, failed(cause))
	case blocked && !refused && mayClearByItself:
		return retry, r.reportVerified(ctx, object, s, dryRunResult(s, rec, controlplanev1.RestorePendingReason, problem))
	case blocked:
		return 0, r.reportVerified(ctx, object, s, dryRunResult(s, rec, controlplanev1.RestoreRefusedReason, problem))
	default:
		return 0, r.reportVerified(ctx, object, s, dryRunResult(s, rec, controlplanev1.RestoreDrillPassedReason, model.Wait{}))
	}
}

// incomplete reports whether the Cluster is still being provisioned, or a read has failed. What blocks the restore may
// then end without the user.
func incomplete(c model.Cluster) bool {
	return !c.InfrastructureReady || c.Endpoint == "" || !c.Template.Known || !c.Certificates.Known || !c.BootstrapData.Known
}
