package judge

import (
	"fmt"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// followsSchedule checks that no replacement was created, and no restart began, while the rollout had to wait.
func (h history) followsSchedule() timeline.Finding {
	var faults []string
	waits, times := false, 0
	for _, e := range h.seen {
		switch {
		case e.Kind == timeline.WindowOrSlotLost && !waits:
			waits, times = true, times+1
		case e.Kind == timeline.WindowAndSlotPossible:
			waits = false
		case waits && (e.Kind == timeline.MachineCreated || e.Begins(timeline.StepSwitch)):
			faults = append(faults, fmt.Sprintf("%s %s at %s", e.Kind, e.Machine, clock(e)))
		}
	}
	return finding(RuleWindowAndSlot, faults, "%d times without a window or a rollout slot", times)
}
