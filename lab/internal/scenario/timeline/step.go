package timeline

import (
	"fmt"
	"strings"
	"time"
)

// calledAtStep checks that the removal of the member was requested while its Machine waited only for pre-terminate hooks.
// The API server's time stamps of a Machine's steps have a resolution of one second. If a step and the request happened
// in the same second, the order is unknown and counts as correct, because an early request would be early by a whole
// drain.
func calledAtStep(events []Event, d Departure) (ok bool, measured string) {
	call := d.Calls[0]
	steps := []Event{{Object: "none"}}
	for _, e := range events {
		if e.Kind == MachineStep && e.Machine == d.Machine {
			steps = append(steps, e)
		}
	}
	var possible []string
	var doubt time.Duration
	for i := range steps {
		isPossible, open := atStep(steps, i, call)
		if !isPossible {
			continue
		}
		possible = append(possible, steps[i].Object)
		if steps[i].Object == stepBeforeTerminate {
			ok, doubt = open <= stampUnit, open
		}
	}
	measured = "reason at the call: " + strings.Join(possible, " or ")
	switch {
	case ok && len(possible) > 1:
		measured = fmt.Sprintf("reason at the call: %s, to within %s", stepBeforeTerminate, round(doubt))
	case doubt > stampUnit:
		measured = "the order is unknown: the member was called " + call.moment() + ", " + measured
	default:
		// One of the two steps matches with certainty.
	}
	return ok, measured
}

// atStep reports whether the Machine can have been at a step when the removal of its member was requested, and how long
// the request may have been before the start or after the end of the step.
func atStep(steps []Event, i int, call Event) (possible bool, open time.Duration) {
	if i > 0 {
		switch compare(steps[i], call) {
		case after:
			return false, 0
		case untold:
			open = steps[i].At.Sub(call.earliest())
		case before:
			// The step had begun.
		}
	}
	if i+1 < len(steps) {
		switch compare(steps[i+1], call) {
		case before:
			return false, 0
		case untold:
			open = max(open, call.At.Sub(steps[i+1].earliest()))
		case after:
			// The step had not ended.
		}
	}
	return true, open
}
