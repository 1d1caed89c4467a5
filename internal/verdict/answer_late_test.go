package verdict

import "testing"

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
