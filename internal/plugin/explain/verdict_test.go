package explain

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// Situations are the samples for the test of all views.
var Situations = situations

// lasted is how long the manager has seen a situation without progress. All others are new.
var lasted = map[string]time.Duration{
	"draining, blocked by a PodDisruptionBudget":      11 * time.Minute,
	"a budget blocks the drain before a restart":      6 * time.Minute,
	"host is not deleted":                             25 * time.Minute,
	"control plane deleted, with a host that remains": 6 * time.Minute,
	"replacement never joins":                         2 * time.Hour,
	"stuck with a place":                              2 * time.Hour,
	"server unhealthy":                                3 * time.Minute,
	"member far behind":                               3 * time.Minute,
	"settled, with an unhealthy server":               3 * time.Minute,
	"a rotation waits for an unhealthy server":        3 * time.Minute,
}

// judged returns a situation with its decision, and with the verdict of a manager.
func judged(name string) *Input {
	in := situations[name]()
	in.Decision = plan.Decide(in.Observation)
	manager := verdict.Input{Observation: in.Observation, Decision: reportedDecision(in.Reported, in.Decision)}
	manager.Observation.Now = ago(lasted[name])
	manager.Last = verdict.Judge(manager).Memory
	manager.Observation.Now = now
	result := verdict.Judge(manager)
	in.Reported.Verdict = &result.Verdict
	if len(in.Reported.Waits) == 0 {
		for _, w := range result.Waits {
			in.Reported.Waits = append(in.Reported.Waits, Wait{Wait: w})
		}
	}
	return in
}

func TestTheManagersVerdictCountsUnlessItIsBehind(t *testing.T) {
	needs := func(c model.WaitCause) *verdict.Verdict {
		return &verdict.Verdict{State: verdict.NeedsOperator, Cause: c}
	}
	for name, c := range map[string]struct {
		situation string
		reported  Reported
		want      State
	}{
		"other pods still leave":              {"draining, blocked by a PodDisruptionBudget", Reported{Verdict: &verdict.Verdict{State: verdict.Progressing}}, InProgress},
		"only the plugin reaches the cluster": {"settled", Reported{Verdict: needs(model.CauseUnreachable)}, Blocked},
		"a corrected spec":                    {"leader moves", Reported{Verdict: needs(model.CausePrerequisite), Stale: true}, InProgress},
		"the end of a hold":                   {"leader moves", Reported{Verdict: needs(model.CauseHold)}, InProgress},
		"a deletion":                          {"two Machines deleted by a user", Reported{Verdict: &verdict.Verdict{State: verdict.Settled}}, InProgress},
		"the loss of quorum":                  {"quorum missing", Reported{Verdict: &verdict.Verdict{State: verdict.Progressing}}, Blocked},
	} {
		in := situations[c.situation]()
		in.Reported = c.reported
		if e := explained(in); e.State != c.want {
			t.Errorf("%s: want %s:\n%s", name, c.want, e.Text())
		}
	}
}
