package judge

import (
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestTheRestartOfAWorkerEndsWithItsMachine(t *testing.T) {
	got := Switching([]timeline.Event{
		{Kind: timeline.ChangeStep, Object: timeline.StepSwitch, Machine: "goes", Node: "a"},
		{Kind: timeline.ChangeStep, Object: timeline.StepSwitch, Machine: "stays", Node: "b"},
		{Kind: timeline.MachineGone, Machine: "goes"},
	})
	if len(got) != 1 || !got["b"] {
		t.Errorf("got %v, want only b", got)
	}
}
