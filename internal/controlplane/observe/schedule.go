package observe

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/input/window"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// schedule adds the maintenance windows and the place among the concurrent rollouts.
func (o *Observer) schedule(s *scope.Scope, snap *model.Observation) {
	cp, out := s.ControlPlane, &snap.ControlPlane
	// A window that can't be read holds rollouts, as other errors of the spec do.
	if calendar, errs := window.Parse(field.NewPath("spec", "rollout", "windows"), cp.Spec.Rollout.Windows); len(errs) > 0 {
		out.Problems = append(out.Problems, errs[0].Error())
	} else if next := calendar.NextOpening(snap.Now); !next.IsZero() {
		out.ClosedWindow = &model.ClosedWindow{OpensAt: next.UTC(), Opening: window.Describe(next)}
	}
	if o.Standing != nil && rolloutlimit.IsNeeded(s, snap.Machines, snap.Now) {
		out.Place = o.Standing(cp)
	} else if rolloutlimit.IsTaken(cp) {
		out.Place = model.PlaceTaken
	}
	if out.Place == model.PlaceNotNeeded && needsOwnPlace(cp, snap) {
		out.Place = model.PlaceOffered
	}
	if o.Waves != nil {
		out.Waves = o.Waves(cp)
	}
}

// needsOwnPlace reports whether a rollout takes a place although no limit applies. The place records that the health
// checks are due at the end, and what a revert would return to.
func needsOwnPlace(cp *controlplanev1.RKE2ControlPlane, snap *model.Observation) bool {
	pending := slices.ContainsFunc(snap.Machines, func(m model.Machine) bool { return !m.UpToDate() })
	return len(cp.Spec.Rollout.HealthChecks) > 0 && pending && !snap.ControlPlane.HealthPolicy.Waived
}
