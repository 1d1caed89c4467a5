package judge

import (
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestARoundExcusesOneRestartOfEachServer(t *testing.T) {
	now := time.Now()
	round := timeline.Event{At: now, Kind: timeline.RotationStep, Object: timeline.RotationRestart}
	end := timeline.Event{At: now, Kind: timeline.RotationStep, Object: timeline.RotationCompleted}
	restart := timeline.Event{At: now, Kind: timeline.ChangeStep, Object: timeline.StepSwitch, Machine: "a"}
	for name, tc := range map[string]struct {
		events []timeline.Event
		ok     bool
	}{
		"six rounds":        {slices.Repeat([]timeline.Event{round, restart}, 6), true},
		"one endless round": {[]timeline.Event{round, restart, restart, restart, restart, restart}, false},
		"after the end":     {[]timeline.Event{round, end, restart, restart, restart, restart}, false},
	} {
		goal := Goal{Since: now.Add(-time.Second), Servers: 1, Stall: time.Minute}
		if got := goal.Converges(tc.events, nil, now); got.OK != tc.ok {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
