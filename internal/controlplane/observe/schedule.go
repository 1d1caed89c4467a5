package observe

import (
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// schedule adds the maintenance windows, the rollout slot and the waves.
func (o *Observer) schedule(s *scope.Scope, observed *model.Observation) {
	cp, out := s.ControlPlane, &observed.ControlPlane
	// A window that can't be read holds rollouts, as other errors of the spec do.
	if next, err := window.ClosedUntil(cp.Spec.Rollout.Windows, observed.Now); err != nil {
		out.Problems = append(out.Problems, err.Error())
		out.InvalidWindows = true
	} else if !next.IsZero() {
		out.ClosedWindow = &model.ClosedWindow{OpensAt: next.UTC(), Opening: window.Describe(next)}
	}
	facts := model.SlotFacts{IsTaken: desired.HasSlot(cp), HasChecks: len(cp.Spec.Rollout.HealthChecks) > 0}
	if o.SlotState != nil && !desired.IsUnlimited(cp) && observed.NeedsRollout() {
		facts.InQueue = o.SlotState(cp)
	}
	out.Slot = observed.SlotFor(facts)
	if o.Waves != nil {
		out.Waves = o.Waves(cp)
	}
}
