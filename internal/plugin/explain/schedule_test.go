package explain

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func withSchedule(in *Input, closed bool, slot model.Slot) *Input {
	in.outdate("cp-a", "cp-b", "cp-c")
	in.Observation.ControlPlane.Slot = slot
	if closed {
		in.Observation.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: now.Add(43 * time.Hour), Opening: "Saturday 2026-01-03 22:00 UTC"}
	}
	return in
}

var scheduleSituations = map[string]func() *Input{
	"window closed": func() *Input { return withSchedule(healthy(3), true, model.SlotNotNeeded) },
	"queued":        func() *Input { return withSchedule(healthy(3), false, model.SlotQueued) },
	"window closes while a server joins": func() *Input {
		return withSchedule(usualSituations["replacement is joining"](), true, model.SlotNotNeeded)
	},
	"stuck with a place": func() *Input {
		return withSchedule(usualSituations["replacement never joins"](), false, model.SlotTaken)
	},
}

// That also holds for the waits that the manager has reported.
func TestWaitForWindowAndSlotNeedsNoOperator(t *testing.T) {
	for _, name := range []string{"window closed", "queued"} {
		in := situations[name]()
		in.Decision = plan.Decide(in.Observation)
		own := Explain(*in)
		in.Limited, in.Reported.Waits, in.Decision = "forbidden", own.Waits, model.Decision{}
		if reported := Explain(*in); own.State != InProgress || reported.State != InProgress {
			t.Errorf("%s: %s, and %s in a limited view", name, own.State, reported.State)
		}
	}
}
