package fleet

import (
	"cmp"
	"slices"
	"strings"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/verdict"
)

// This file reads a status without a verdict, which CAPRKE2 or an earlier release of Drover has written.

// needsOperatorWithoutVerdict reports whether a State needs an operator.
func (r reader) needsOperatorWithoutVerdict(s State) bool {
	return slices.Contains([]State{Unavailable, Unreachable, Blocked, Unhealthy, Unknown, Held}, s) || r.waitNeedsOperatorWithoutVerdict(r.firstWaitWithoutVerdict())
}

// runbookWithoutVerdict returns the runbook of a State that needs an operator.
func (r reader) runbookWithoutVerdict(s State) string {
	switch w := r.firstWaitWithoutVerdict(); {
	case s == Unavailable:
		return model.RunbookQuorumLost
	case s == Unreachable:
		return model.RunbookUnreachable
	case s == Unhealthy, s == Unknown:
		return model.RunbookUnhealthyServers
	case s == Held:
		return model.RunbookHold
	case w.Rule != "" && len(w.Blockers) == 0:
		return model.RunbookActionFails
	default:
		return verdict.Runbook(report.WaitOf(w))
	}
}

func (r reader) blockedWithoutVerdict() reading {
	v := r.wait(Blocked)
	needed := r.waitNeedsOperatorWithoutVerdict(r.firstWaitWithoutVerdict())
	switch {
	case needed && !isHold(r.firstWaitWithoutVerdict()):
	case conditions.IsTrue(r.cp, controlplanev1.StalledCondition):
		v = r.unhealthy()
		if len(r.cp.Status.Waits) > 0 || v.state == "" {
			v = problem(Blocked, conditions.Get(r.cp, controlplanev1.StalledCondition))
		}
	case needed:
		return cmp.Or(r.unhealthy(), r.wait(Held))
	default:
		return reading{}
	}
	return v
}

// isHold reports whether an operator has asked for a wait, with an annotation.
func isHold(w controlplanev1.Wait) bool {
	return slices.ContainsFunc(w.Blockers, func(b controlplanev1.Blocker) bool {
		return strings.Contains(b.Unblock, controlplanev1.HoldRolloutAnnotation) || strings.Contains(b.Unblock, clusterv1.PausedAnnotation)
	})
}

// firstWaitWithoutVerdict returns the first wait that needs an operator, or else the first wait. A hold hides no other such wait.
func (r reader) firstWaitWithoutVerdict() controlplanev1.Wait {
	waits := r.cp.Status.Waits
	if len(waits) == 0 {
		return controlplanev1.Wait{}
	}
	if i := slices.IndexFunc(waits, func(w controlplanev1.Wait) bool { return r.waitNeedsOperatorWithoutVerdict(w) && !isHold(w) }); i >= 0 {
		return waits[i]
	}
	return waits[max(0, slices.IndexFunc(waits, r.waitNeedsOperatorWithoutVerdict))]
}

// waitNeedsOperatorWithoutVerdict reports whether a wait needs an operator. A wait without blockers is a failed action.
func (r reader) waitNeedsOperatorWithoutVerdict(w controlplanev1.Wait) bool {
	isFailedAction := w.Rule != "" && len(w.Blockers) == 0
	return w.NeedsOperator || (isFailedAction && r.now.Sub(w.Since.Time) >= patience)
}
