package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// The rules of a restore always decide, so the test leaves them out.
func TestRestoreAllowsNoOrdinaryAction(t *testing.T) {
	ordinary := slices.DeleteFunc(plan.Rules(), func(r plan.Rule) bool { return strings.Contains(r.Name, "restore") })
	for rule, c := range map[string]change{
		"create_missing_server": replicas(5),
		"delete_surplus_server": replicas(1),
		"keep_deletion_hooks":   machine(1, func(m *model.Machine) { m.PreDrainHook = false }),
	} {
		if d := plan.DecideWith(ordinary, healthy(3, c)); d.Action == nil || d.Rule != rule {
			t.Errorf("%s without an operation: %+v", rule, d)
		}
		d := plan.DecideWith(ordinary, healthy(3, c, restoring()))
		checkWaits(t, d)
		if d.Action != nil || d.Rule != rule || !blames(d, "back") || !strings.Contains(d.Waits[0].Message, "RKE2Restore back") {
			t.Errorf("%s during a restore: %+v", rule, d)
		}
	}
}
