package judge

import (
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestNoServerIsBegunWithoutWindowAndSlot(t *testing.T) {
	lost, possible := timeline.Event{Kind: timeline.WindowOrSlotLost}, timeline.Event{Kind: timeline.WindowAndSlotPossible}
	step := func(name string) timeline.Event { return timeline.Event{Kind: timeline.ChangeStep, Object: name} }
	created := timeline.Event{Kind: timeline.MachineCreated}
	for name, tc := range map[string]struct {
		events []timeline.Event
		ok     bool
	}{
		"a download":       {[]timeline.Event{lost, step(timeline.StepPrepare)}, true},
		"before and after": {[]timeline.Event{created, lost, possible, step(timeline.StepSwitch)}, true},
		"a restart":        {[]timeline.Event{lost, step(timeline.StepSwitch), possible}, false},
		"a replacement":    {[]timeline.Event{lost, lost, created}, false},
	} {
		if got := (history{seen: tc.events}).followsSchedule(); got.OK != tc.ok {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
