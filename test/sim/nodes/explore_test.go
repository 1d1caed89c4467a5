package nodes

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/plan/node"
)

func TestInvariantsHold(t *testing.T) {
	states, violations := Explore(node.All(), 5)
	t.Logf("states: %d", states)
	for invariant, path := range violations {
		t.Errorf("violated: %s\n%s", invariant, path)
	}
}

func TestEachRuleIsNeeded(t *testing.T) {
	without := map[string]Invariant{
		"respect_frozen_machine":        UserIsRespected,
		"keep_worker_during_restore":    WorkerStays,
		"wait_for_restored_data":        WorkerStays,
		"keep_worker_with_foreign_node": WorkerStays,
		"wait_for_node_deletion":        WorkerStays,
		"keep_node_for_new_server":      NodeInUseStays,
		"keep_node_with_pods":           NodeInUseStays,
		"delete_node_of_removed_worker": WorkerGetsItsNode,
		"follow_renamed_node":           WorkerGetsItsNode,
		"respect_protected_worker":      UserIsRespected,
		"register_worker_again":         WorkerGetsItsNode,
		"mark_node":                     WorkerGetsItsNode,
		"wait_for_worker":               WorkerStays,
		"release_worker":                WorkerGetsItsNode,
	}
	checkEachRule(t, node.All(), Explore, without)
}

func TestInvariantsOfHostsHold(t *testing.T) {
	_, violations := ExploreHosts(node.AllForHost(), 6)
	for invariant, path := range violations {
		t.Errorf("violated: %s\n%s", invariant, path)
	}
}

func TestEachRuleOfHostsIsNeeded(t *testing.T) {
	checkEachRule(t, node.AllForHost(), ExploreHosts, map[string]Invariant{
		"respect_paused_worker":    UserIsRespected,
		"keep_host_without_server": HostIsDrained,
		"wait_for_server":          HostIsDrained,
		"wait_for_true_budgets":    BudgetHolds,
		"release_host":             HostGoes,
	})
}

func checkEachRule[F any](
	t *testing.T, rules node.Rules[F], explore func(node.Rules[F], uint8) (int, map[Invariant]string), without map[string]Invariant,
) {
	t.Helper()
	for i, rule := range rules {
		_, found := explore(slices.Delete(slices.Clone(rules), i, i+1), 2)
		if _, isViolated := found[without[rule.Name]]; !isViolated || rule.Why == "" {
			t.Errorf("the rule %s needs a reason, and a row whose invariant is violated without the rule: %v", rule.Name, found)
		}
	}
}
