package judge

import (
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
