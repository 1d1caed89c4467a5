package observe

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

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
	if o.Waves != nil {
		out.Waves = o.Waves(cp)
	}
}
