package verdict

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestNothingHidesASilentManager(t *testing.T) {
	for name, f := range map[string]Facts{
		"restore":  {Verdict: Verdict{State: Progressing, Activity: Restoring}},
		"deletion": {Verdict: Verdict{State: Progressing, Activity: Deleting}},
		"outage":   {Verdict: Verdict{State: Progressing}, Outage: Unavailable},
	} {
		f.Unreported = Stale
		if a := f.Answer(); a.State != Progressing || a.Topic == Stale {
			t.Errorf("%s, just after an edit: %+v", name, a)
		}
		f.IsLate = true
		if a := f.Answer(); a.State != NeedsOperator || a.Topic != Stale {
			t.Errorf("%s: %+v", name, a)
		}
	}
}

func TestServersWithoutAMachineAreNoOutage(t *testing.T) {
	f := Facts{Verdict: Verdict{State: NeedsOperator}, Waits: []model.Wait{{Rule: plan.CompareBackupWithCluster}}, Outage: Unavailable}
	if a := f.Answer(); a.Topic != Blocked {
		t.Errorf("got %+v", a)
	}
}
