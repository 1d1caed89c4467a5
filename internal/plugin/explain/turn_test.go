package explain

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func inTurn(in *Input, closed bool, place model.Place) *Input {
	in.outdate("cp-a", "cp-b", "cp-c")
	if in.Snapshot.ControlPlane.Place = place; closed {
		in.Snapshot.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: now.Add(43 * time.Hour), Opening: "Saturday 2026-01-03 22:00 UTC"}
	}
	return in
}

var turnSituations = map[string]func() *Input{
	"window closed": func() *Input { return inTurn(healthy(3), true, model.PlaceNotNeeded) },
	"queued":        func() *Input { return inTurn(healthy(3), false, model.PlaceQueued) },
	"window closes while a server joins": func() *Input {
		return inTurn(usualSituations["replacement is joining"](), true, model.PlaceNotNeeded)
	},
	"stuck with a place": func() *Input { return inTurn(usualSituations["replacement never joins"](), false, model.PlaceTaken) },
}

// That also holds for the waits that the manager has reported.
func TestWaitForTheTurnNeedsNoOperator(t *testing.T) {
	for _, name := range []string{"window closed", "queued"} {
		in := situations[name]()
		in.Decision = plan.Decide(in.Snapshot)
		own := Explain(*in)
		in.Limited, in.Reported.Waits, in.Decision = "forbidden", own.Waits, model.Decision{}
		if reported := Explain(*in); own.State != InProgress || reported.State != InProgress {
			t.Errorf("%s: %s, and %s in a limited view", name, own.State, reported.State)
		}
	}
}
