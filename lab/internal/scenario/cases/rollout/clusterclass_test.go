package rollout

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/harness"
	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func machineCreated(name string, role timeline.Role, version string) timeline.Event {
	return timeline.Event{Kind: timeline.MachineCreated, Machine: name, Role: role, Version: version}
}

func TestAWorkerBesideAnOlderServerIsEarly(t *testing.T) {
	got := earlyWorkers([]timeline.Event{
		machineCreated("old", timeline.Server, harness.VersionOld),
		machineCreated("first", timeline.Worker, harness.VersionOld),
		machineCreated("new", timeline.Server, harness.VersionNew),
		{Kind: timeline.MachineDeleting, Machine: "old"},
		machineCreated("early", timeline.Worker, harness.VersionNew),
		{Kind: timeline.MachineGone, Machine: "old"},
		machineCreated("in-time", timeline.Worker, harness.VersionNew),
	})
	if !slices.Equal(got, []string{"early"}) {
		t.Errorf("got %v", got)
	}
}

func TestOnlyOneReplacementPasses(t *testing.T) {
	c := &harness.Cluster{Run: &harness.Run{Log: &timeline.Log{}}, Spec: harness.Spec{Version: harness.VersionOld}}
	c.Run.Log.Append(machineCreated("old", timeline.Server, harness.VersionOld))
	c.Run.Log.Append(machineCreated("worker", timeline.Worker, harness.VersionNew))
	for replacements, want := range []bool{false, true, false} {
		c.CheckReplacedOnce(timeline.Server, 1)
		if got := c.Run.Findings[replacements]; got.OK != want {
			t.Errorf("%d replacements: %+v", replacements, got)
		}
		c.Run.Log.Append(machineCreated("new", timeline.Server, harness.VersionNew))
	}
}
