package observe

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// schedule adds the maintenance windows and the place among the concurrent rollouts.
func (o *Observer) schedule(s *scope.Scope, observed *model.Observation) {
	cp, out := s.ControlPlane, &observed.ControlPlane
	// A window that can't be read holds rollouts, as other errors of the spec do.
	if calendar, errs := window.Parse(field.NewPath("spec", "rollout", "windows"), cp.Spec.Rollout.Windows); len(errs) > 0 {
		out.Problems = append(out.Problems, errs[0].Error())
	} else if next := calendar.NextOpening(observed.Now); !next.IsZero() {
		out.ClosedWindow = &model.ClosedWindow{OpensAt: next.UTC(), Opening: window.Describe(next)}
	}
	if o.Standing != nil && rolloutlimit.IsNeeded(cp, observed) {
		out.Slot = o.Standing(cp)
	} else if desired.HasSlot(cp) {
		out.Slot = model.SlotTaken
	}
	if out.Slot == model.SlotNotNeeded && needsOwnSlot(cp, observed) {
		out.Slot = model.SlotOffered
	}
	if o.Waves != nil {
		out.Waves = o.Waves(cp)
	}
}

// needsOwnSlot reports whether a rollout takes a place although no limit applies. The place records that the health
// checks are due at the end, and what a revert would return to.
func needsOwnSlot(cp *controlplanev1.RKE2ControlPlane, observed *model.Observation) bool {
	pending := slices.ContainsFunc(observed.Machines, func(m model.Machine) bool { return !m.UpToDate() })
	return len(cp.Spec.Rollout.HealthChecks) > 0 && pending && !observed.ControlPlane.HealthPolicy.Waived
}
