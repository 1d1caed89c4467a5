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

func TestOnlyTheManagerKnowsHowLongAMemberIsUnreachable(t *testing.T) {
	in := healthy(3)
	m := &in.Observation.Machines[0]
	in.Observation.Etcd.Members.Value[0].Answers = model.Unknown[bool]("no route to host", now)
	m.Deleting, m.Phase = true, model.PhaseWaitingForPreDrain
	m.Node.Value.Excluded, m.UnhealthyFor = true, model.FailureAfter
	in.Observation.Etcd.Members.Value[0].SilentFor = model.FailureAfter
	manager := plan.Decide(in.Observation).Waits[0]
	m.UnhealthyFor, in.Observation.Etcd.Members.Value[0].SilentFor = 0, 0
	if own := explained(in).Waits[0]; own.Cause != model.CauseUnreachable || own.Message == manager.Message {
		t.Fatalf("without a report: %+v", own)
	}
	in.Reported.Waits = []Wait{{Wait: manager}}
	if shown := explained(in).Waits[0]; shown.Message != manager.Message {
		t.Errorf("%q, want %q", shown.Message, manager.Message)
	}
}
