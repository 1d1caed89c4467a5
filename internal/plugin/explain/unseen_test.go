package explain

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// The plugin sends no dry run, and would announce the start.
func TestRefusedDryRunOfTheManagerIsShown(t *testing.T) {
	refused, admitted := model.Fact[bool]{Known: true, Reason: "denied by the site"}, model.Known(true, now)
	for name, operation := range map[string]func(dryRun model.Fact[bool]) model.Operation{
		"restore": func(dryRun model.Fact[bool]) model.Operation {
			return model.Operation{Restore: &model.Restore{Name: "back", Copy: admitted, LossAccepted: true, Writes: &dryRun}}
		},
		"rotation": func(dryRun model.Fact[bool]) model.Operation {
			return model.Operation{Rotation: &model.Rotation{Name: "audit", What: model.Token, Step: model.RotationPending, Possible: dryRun}}
		},
	} {
		in := healthy(3)
		in.Observation.Cluster.BootstrapData, in.Observation.Operation = admitted, operation(refused)
		manager := plan.Decide(in.Observation).Waits[0]
		in.Observation.Operation = operation(admitted)
		in.Decision = plan.Decide(in.Observation)
		if e := Explain(*in); e.Action == "" {
			t.Fatalf("%s: no start without a report: %+v", name, e.Waits)
		}
		in.Reported.Waits = []Wait{{Wait: manager}}
		if e := Explain(*in); e.Action != "" || e.State != Blocked || e.Waits[0].Message != manager.Message {
			t.Errorf("%s: %s, action %q, waits %+v", name, e.State, e.Action, e.Waits)
		}
	}
}
