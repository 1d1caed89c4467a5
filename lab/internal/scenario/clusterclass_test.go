package scenario

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func machineCreated(name string, role timeline.Role, version string) timeline.Event {
	return timeline.Event{Kind: timeline.MachineCreated, Machine: name, Role: role, Version: version}
}

func TestAWorkerBesideAnOlderServerIsEarly(t *testing.T) {
	got := earlyWorkers([]timeline.Event{
		machineCreated("old", timeline.Server, versionOld),
		machineCreated("first", timeline.Worker, versionOld),
		machineCreated("new", timeline.Server, versionNew),
		{Kind: timeline.MachineDeleting, Machine: "old"},
		machineCreated("early", timeline.Worker, versionNew),
		{Kind: timeline.MachineGone, Machine: "old"},
		machineCreated("in-time", timeline.Worker, versionNew),
	})
	if !slices.Equal(got, []string{"early"}) {
		t.Errorf("got %v", got)
	}
}

func TestOnlyOneReplacementPasses(t *testing.T) {
	c := &Cluster{r: &Run{Log: &timeline.Log{}}, Spec: Spec{Version: versionOld}}
	c.r.Log.Append(machineCreated("old", timeline.Server, versionOld))
	c.r.Log.Append(machineCreated("worker", timeline.Worker, versionNew))
	for replacements, want := range []bool{false, true, false} {
		c.checkReplacedOnce(timeline.Server, 1)
		if got := c.r.findings[replacements]; got.OK != want {
			t.Errorf("%d replacements: %+v", replacements, got)
		}
		c.r.Log.Append(machineCreated("new", timeline.Server, versionNew))
	}
}
