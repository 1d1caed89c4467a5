package inspect

import (
	"slices"

	apiequality "k8s.io/apimachinery/pkg/api/equality"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/forecast"
	"github.com/drover-project/drover/internal/verdict"
	admission "github.com/drover-project/drover/internal/webhook/admission/controlplane"
)

// differs reports whether a proposal changes the spec.
func differs(stored, proposed *controlplanev1.RKE2ControlPlane) bool {
	was, is := stored.Spec.DeepCopy(), proposed.Spec.DeepCopy()
	admission.Default(was)
	admission.Default(is)
	return !apiequality.Semantic.DeepEqual(was, is)
}

// gates returns the waits that the steps of a forecast pass over: a forecast has no failures, no other clusters and no
// workloads. NeedsOperator is true for each wait that does not end without an operator.
func (v *Seen) gates(steps *forecast.Forecast) []model.Wait {
	var out []model.Wait
	for _, w := range v.reportedWaits() {
		if gate, stands := v.stands(w); stands {
			out = append(out, gate)
		}
	}
	if w, waits := forecast.HealthGate(v.Observation); waits {
		// After the change of a server, its pods may need a moment. Only the manager knows how long they have had.
		managerJudges := !v.hasNewSpec && v.reported.Verdict != nil && v.Observation.ControlPlane.Slot == model.SlotTaken
		w.NeedsOperator = (w.NeedsOperator && !managerJudges) || v.reportsOperator(w.Rule)
		out = append(out, w)
	}
	if row := fleet.Describe(nil, v.scope.ControlPlane, v.Observation.Now); row.NoManager {
		out = append(out, model.Wait{
			NeedsOperator: true, Cause: model.CausePrerequisite, Message: row.Message,
			Blockers: []model.Blocker{{Kind: "RKE2ControlPlane", Name: v.scope.ControlPlane.Name, Unblock: "check that the manager runs"}},
		})
	}
	// The forecast itself ends with some waits.
	return slices.DeleteFunc(out, func(gate model.Wait) bool {
		return slices.ContainsFunc(steps.Waits, func(w model.Wait) bool { return w.Rule == gate.Rule })
	})
}

// reportedWaits returns the waits of the status, and the problem of the verdict if that is no wait.
func (v *Seen) reportedWaits() []model.Wait {
	var out []model.Wait
	for _, w := range v.reported.Waits {
		out = append(out, w.Wait)
	}
	last := v.reported.Verdict
	if last == nil || last.State != verdict.NeedsOperator {
		return out
	}
	if slices.ContainsFunc(out, func(w model.Wait) bool { return w.NeedsOperator && w.Rule == last.Rule }) {
		return out
	}
	return append(out, model.Wait{
		Rule: last.Rule, Cause: last.Cause, Remedies: last.Remedies, Message: last.Message, NeedsOperator: true,
		Blockers: []model.Blocker{{Kind: "Cluster", Name: v.scope.Cluster.Name, Unblock: "run kubectl drover explain"}},
	})
}

// reportsOperator reports whether the manager asks for an operator under a rule. That also counts for a new spec, which
// ends no stuck rollout of a workload.
func (v *Seen) reportsOperator(rule string) bool {
	return slices.ContainsFunc(v.reportedWaits(), func(w model.Wait) bool { return w.Rule == rule && w.NeedsOperator })
}

// stands returns a reported wait as a gate. The result is false for the ordinary wait for a step, and if the observation
// is more exact than the status.
func (v *Seen) stands(w model.Wait) (model.Wait, bool) {
	cp := &v.Observation.ControlPlane
	switch {
	case w.Rule == plan.WaitForRolloutSlot:
		// A stop lasts through further changes. Only a change that needs no slot ends the wait.
		w.NeedsOperator = w.NeedsOperator || cp.Waves.WaitsFor.IsStopped
		return w, cp.Slot == model.SlotQueued
	case w.Cause == model.CauseWindow:
		return w, cp.ClosedWindow != nil
	case !w.NeedsOperator, w.Rule == plan.HoldRollout, w.Rule == plan.WaitForHealthChecks, w.Cause == model.CauseConfirmation:
		return w, false
	default:
		// Only the manager will know whether a new spec is the remedy. An earlier release reports no remedies.
		mayBeRemedy := w.Offers(model.RemedyChangeSpec) || len(w.Remedies) == 0
		w.NeedsOperator = !v.hasNewSpec || !mayBeRemedy
		return w, true
	}
}
