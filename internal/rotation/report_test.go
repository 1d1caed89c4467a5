package rotation

import (
	"slices"
	"testing"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestWaitOfAnotherStepIsNotShown(t *testing.T) {
	shown := func(rule string, step model.RotationStep) bool {
		cp := &controlplanev1.RKE2ControlPlane{}
		cp.Status.Waits = []controlplanev1.Wait{{Rule: rule, Message: "a wait"}}
		op := &record.Operation{Kind: record.Rotations, Record: &record.Record{Phase: record.Started, Rotation: &record.Rotation{Step: step}}}
		return waitOf(cp, op) == ": a wait"
	}
	for _, step := range []model.RotationStep{model.RotationPrepare, model.RotationCall, model.RotationRestart, model.RotationWorkers} {
		if !shown(plan.RequireHealthyControlPlane, step) || shown(plan.WaitForRestart, step) != (step == model.RotationRestart) {
			t.Errorf("step %s hides a repair, or shows the restart of another step", step)
		}
		for rule, steps := range stepsOfRule {
			if plan.Of(rule).Name == "" || shown(rule, step) != slices.Contains(steps, step) {
				t.Errorf("rule %s does not exist, or is wrong in step %s", rule, step)
			}
		}
	}
}
