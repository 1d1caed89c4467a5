package fleet

import (
	"slices"
	"strings"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// This file completes the status of CAPRKE2 or of an earlier release of Drover, which lacks the verdict or its activity.

func (r reader) activityOfEarlierManager() verdict.Topic {
	is := func(kind string) bool { return conditions.IsTrue(r.cp, kind) }
	n, w := r.replicas, r.firstWaitOfEarlierManager()
	isRestore := func(b controlplanev1.Blocker) bool { return b.Kind == string(model.RestoreOperation) }
	switch ofRule := plan.Of(w.Rule).Activity; {
	case ofRule == plan.Deleting:
		return verdict.Deleting
	case ofRule == plan.Restoring, slices.ContainsFunc(w.Blockers, isRestore):
		return verdict.Restoring
	case !ptr.Deref(r.cp.Status.Initialization.ControlPlaneInitialized, false):
		return verdict.Provisioning
	case is(controlplanev1.RemediatingCondition):
		return verdict.Repairing
	case record.Rotations.Running(r.cp) != "":
		return verdict.Rotating
	case ofRule == plan.Rotating:
		return verdict.PreparingRotation
	case is(controlplanev1.RollingOutCondition), w.Rule == plan.UpgradeWorkersAfterServers:
		return verdict.RollingOut
	case is(controlplanev1.ScalingUpCondition), is(controlplanev1.ScalingDownCondition), n.Current != n.Desired:
		return verdict.ScalingUp // views have one word for both directions
	case ptr.Deref(n.UpToDate, 0) < n.Current:
		return verdict.RollingOut
	case r.cp.Status.Verdict != nil && model.WaitCause(r.cp.Status.Verdict.Cause) == model.CauseJoin:
		return verdict.Starting
	default:
		return verdict.Idle
	}
}

// verdictOfEarlierManager takes each problem for lasting, because such a manager measures no time.
func (r reader) verdictOfEarlierManager(f verdict.Facts) verdict.Verdict {
	first := r.firstWaitOfEarlierManager()
	w, isNeeded := report.WaitOf(first), r.needsOperator(first)
	v := verdict.Verdict{State: verdict.NeedsOperator, Activity: f.Activity, Cause: w.Cause, Rule: w.Rule, Message: w.Message, Remedies: w.Remedies, Since: first.Since.Time}
	stalled, isPlanned := r.condition(verdict.Blocked, controlplanev1.StalledCondition), verdict.PlannedTopics[w.Rule] != ""
	servesNothing := f.Activity == verdict.Deleting || f.Activity == verdict.Restoring
	changesNoServer := isPlanned || f.Activity == verdict.PreparingRotation || (f.Activity == verdict.Idle && w.Rule == "")
	isReconciling := conditions.IsTrue(r.cp, controlplanev1.ReconcilingCondition) && conditions.Get(r.cp, controlplanev1.ReconcilingCondition).ObservedGeneration == r.cp.Generation
	switch {
	case f.Outage == verdict.Unavailable && !servesNothing:
		v.Cause = model.CauseQuorumLost
	case f.Outage == verdict.Unreachable && !servesNothing:
		v.Cause = model.CauseUnreachable
	case isNeeded && len(w.Blockers) == 0:
		v.Cause = model.CauseFailing
	case isNeeded && !isHold(first):
	case stalled.topic != "" && (w.Rule != "" || f.Fault == ""):
		v.Cause, v.Message, v.Since = "", stalled.message, stalled.since
	case f.Fault != "" && (changesNoServer || stalled.topic != ""):
		v.Cause, v.Message = model.CauseUnhealthy, ""
	case isNeeded:
		v.Cause = model.CauseHold
	case isPlanned:
		v.State = verdict.Waiting
	case changesNoServer && f.Activity == verdict.Idle && !isReconciling:
		v.State = verdict.Settled
	default:
		v.State = verdict.Progressing
	}
	return v
}

// isHold reports whether an operator has asked for a wait, with an annotation.
func isHold(w controlplanev1.Wait) bool {
	return slices.ContainsFunc(w.Blockers, func(b controlplanev1.Blocker) bool {
		return strings.Contains(b.Unblock, controlplanev1.HoldRolloutAnnotation) || strings.Contains(b.Unblock, clusterv1.PausedAnnotation)
	})
}

// firstWaitOfEarlierManager returns the first wait that needs an operator, or else the first wait. A hold hides no other such wait.
func (r reader) firstWaitOfEarlierManager() controlplanev1.Wait {
	waits := r.cp.Status.Waits
	if len(waits) == 0 {
		return controlplanev1.Wait{}
	}
	if i := slices.IndexFunc(waits, func(w controlplanev1.Wait) bool { return r.needsOperator(w) && !isHold(w) }); i >= 0 {
		return waits[i]
	}
	return waits[max(0, slices.IndexFunc(waits, r.needsOperator))]
}

// needsOperator reports whether a wait needs an operator. A wait without blockers is a failed action.
func (r reader) needsOperator(w controlplanev1.Wait) bool {
	isFailedAction := w.Rule != "" && len(w.Blockers) == 0
	return w.NeedsOperator || (isFailedAction && r.now.Sub(w.Since.Time) >= patience)
}
