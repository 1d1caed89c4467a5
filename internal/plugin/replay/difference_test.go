package replay

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
)

func TestDifferenceIgnoresOnlyNamesOfRulesAndTexts(t *testing.T) {
	seen := 0
	for _, x := range record(t, environment.Start{Servers: 3, Surge: 1}, 1) {
		deletion, ok := x.decision.Action.(model.DeleteMachine)
		if !ok {
			continue
		}
		seen++
		deletion.Why = "other words"
		if got := Difference(x.seen, model.Decision{Rule: "surplus_server_is_deleted", Action: deletion}); got != "" {
			t.Errorf("reworded: %s", got)
		}
		if Difference(x.seen, model.Decision{Rule: "unhealthy_server_is_replaced", Action: deletion}) == "" {
			t.Error("another rule is no difference")
		}
		deletion.Machine = "another"
		if Difference(x.seen, model.Decision{Rule: x.decision.Rule, Action: deletion}) == "" {
			t.Error("another Machine is no difference")
		}
	}
	if seen != 3 {
		t.Errorf("%d deletions", seen)
	}
}
