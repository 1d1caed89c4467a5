package judge

import (
	"fmt"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// withoutRotations returns the events without the restarts that rotations need: one for each Machine in each round.
func withoutRotations(events []timeline.Event) (out []timeline.Event) {
	// restarted is nil outside of the restarts of a round.
	var restarted map[string]bool
	for _, e := range events {
		switch {
		case e.Rotates(timeline.RotationRestart):
			restarted = map[string]bool{}
		case e.Kind == timeline.RotationStep:
			restarted = nil
		case e.Begins(timeline.StepSwitch) && restarted != nil && !restarted[e.Machine]:
			restarted[e.Machine] = true
			continue
		}
		out = append(out, e)
	}
	return out
}

// rotatedOnce checks that no rotation had a round after its end, as when a tool creates its object again.
func (h history) rotatedOnce() timeline.Finding {
	var faults []string
	ended := map[string]bool{}
	for _, e := range h.seen {
		switch {
		case e.EndsRotation():
			ended[e.Rotation] = true
		case e.Kind == timeline.RotationStep && e.Round > 0 && ended[e.Rotation]:
			faults = append(faults, fmt.Sprintf("rotation %s was in the step %s at %s", e.Rotation, e.Object, clock(e)))
		}
	}
	return finding(RuleOnce, faults, "%d rotations ended", len(ended))
}
