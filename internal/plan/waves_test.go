package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

var canary = model.WaveHold{ControlPlane: "edge/canary", Message: "the canary has rolled back", Unblock: "revert"}

func waves(w model.Waves) change { return func(s *model.Observation) { s.ControlPlane.Waves = w } }

func TestWaitNamesTheEarlierWave(t *testing.T) {
	for blocker, w := range map[string]model.Waves{"edge/canary": {WaitsFor: canary, WithoutLimit: true}, "--wave-soak-time": {WithoutLimit: true}} {
		s := healthy(3, slot(model.SlotQueued), waves(w))
		s.Machines[0].Outdated = []string{"spec.version"}
		if d := plan.Decide(s); d.Rule != plan.WaitForRolloutSlot || !blames(d, blocker) || d.Waits[0].NeedsOperator {
			t.Errorf("%s: %+v", blocker, d)
		}
	}
}

func TestAClosedWindowHidesNoStop(t *testing.T) {
	for _, c := range []struct {
		isStopped, needsOperator bool
		rule                     string
		cause                    model.WaitCause
	}{
		{false, false, plan.WaitForMaintenanceWindow, model.CauseWindow},
		{true, false, plan.WaitForRolloutSlot, model.CauseQueue},
		{true, true, plan.WaitForRolloutSlot, model.CauseWave},
	} {
		hold := canary
		hold.IsStopped, hold.NeedsOperator = c.isStopped, c.needsOperator
		s := healthy(3, slot(model.SlotQueued), waves(model.Waves{WaitsFor: hold}), windowClosed)
		s.Machines[0].Outdated = []string{"spec.version"}
		if d := plan.Decide(s); d.Rule != c.rule || d.Waits[0].Cause != c.cause || d.Waits[0].NeedsOperator != c.needsOperator {
			t.Errorf("%+v: %+v", c, d)
		}
	}
}

func TestCanaryAsksForAnOperatorOnlyWhenIdle(t *testing.T) {
	s := healthy(3, waves(model.Waves{Stops: canary}))
	if d := plan.Decide(s); d.Rule != plan.StopLaterWaves || !d.Waits[0].NeedsOperator || d.Waits[0].Message != canary.Message {
		t.Errorf("at rest: %+v", d)
	}
	s.Machines[0].Outdated = []string{"spec.version"}
	if d := plan.Decide(s); d.Action == nil {
		t.Errorf("with a change: %+v", d)
	}
	s.Machines[0].Outdated, s.Machines[0].Node.Value.Ready = nil, model.ConditionFalse
	if d := plan.Decide(s); d.Rule == plan.StopLaterWaves {
		t.Errorf("the rule hides an unhealthy server: %+v", d)
	}
}
