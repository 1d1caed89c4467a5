package replay

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

// everyFault is the Budget of `kubectl drover replay`: the search must find its way among all faults.
func everyFault() (b environment.Budget) {
	for i := range b {
		b[i] = 9
	}
	return b
}

func TestReplayFollowsRestarts(t *testing.T) {
	need.Time(t)
	for _, servers := range []int{1, 3} {
		for _, every := range []int{1, 5} {
			o := environment.Start{Servers: servers, Surge: 1, InPlace: environment.Prefer, MinorChange: every == 1}
			if err := replay(record(t, o, every)); err != nil {
				t.Errorf("%d servers, every %d steps: %v", servers, every, err)
			}
			// A trace does not show why a host reverts a change.
			o.AtRest, o.MinorChange = true, false
			if err := replayWith(everyFault(), record(t, o, every, environment.UserBreaksAPIServer)); err != nil {
				t.Errorf("a bad change of %d servers, every %d steps: %v", servers, every, err)
			}
		}
	}
}

// The only server shows its Node as not Ready while its API server is already back.
func TestReplayFollowsANodeThatIsNotReadyAfterItsRestart(t *testing.T) {
	all := record(t, environment.Start{Servers: 1, InPlace: environment.Require}, 1)
	at := slices.IndexFunc(all, func(x observed) bool {
		return x.decision.Rule == plan.WaitForRestart && x.seen.Etcd.Members.Known && x.seen.Etcd.Members.Value[0].Leader
	})
	if at < 0 {
		t.Fatal("the server is never seen during its restart")
	}
	for _, ready := range []model.ConditionStatus{model.ConditionFalse, model.ConditionUnknown} {
		seen := all[at].seen
		seen.Machines = slices.Clone(seen.Machines)
		seen.Machines[0].Node.Value.Ready = ready
		if err := replay(slices.Insert(slices.Clone(all), at+1, observed{seen: seen, decision: plan.Decide(seen)})); err != nil {
			t.Errorf("Ready %q: %v", ready, err)
		}
	}
}
