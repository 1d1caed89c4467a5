package remediations

import (
	"flag"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/plan/remediation"
)

var moreEdits = flag.Uint("more-edits", 0, "Number of additional edits on each path of TestInvariantsHold.")

func TestInvariantsHold(t *testing.T) {
	result := Explore(Options{Decide: remediation.Next, Edits: 4 + uint8(*moreEdits)})
	t.Logf("states: %d", result.States)
	for invariant, path := range result.Violations {
		t.Errorf("%s is violated:\n%s", invariant, path)
	}
}

func expectViolation(t *testing.T, o Options, want Invariant) {
	t.Helper()
	found := Explore(o).Violations
	if _, violated := found[want]; !violated {
		t.Errorf("want a violation of %s, got %v", want, slices.Sorted(maps.Keys(found)))
	}
}

func TestEachRuleIsNeeded(t *testing.T) {
	without := map[string]Invariant{
		"leave_recovered_worker":       ClusterAPIWouldDelete,
		"leave_running_rollout":        ClusterAPIGoesFirst,
		"leave_current_revision":       ClusterAPIGoesFirst,
		"leave_shrinking_set":          ReplacementFollows,
		"require_owners":               ReplacementFollows,
		"respect_pause":                ClusterAPIWouldDelete,
		"respect_skip_remediation":     ClusterAPIWouldDelete,
		"leave_updating_worker":        UpdateIsNotInterrupted,
		"require_working_servers":      ReplacementFollows,
		"require_current_health_check": ClusterAPIWouldDelete,
		"respect_short_circuit":        ClusterAPIWouldDelete,
		"respect_external_remediation": ClusterAPIWouldDelete,
		"respect_max_in_flight":        ClusterAPIWouldDelete,
		"respect_preflight_checks":     ClusterAPIWouldDelete,
		"require_creating_set":         ReplacementFollows,
		"require_templates":            ReplacementFollows,
		"one_worker_at_a_time":         ClusterAPIWouldDelete,
		"require_previous_replacement": ReplacementFollows,
		"delete_failed_worker":         FailedWorkerGoes,
	}
	for i, rule := range remediation.All() {
		t.Run(rule.Name, func(t *testing.T) {
			violates, listed := without[rule.Name]
			if !listed || rule.Why == "" {
				t.Fatal("the rule needs a reason, and a row in this test")
			}
			expectViolation(t, Options{Decide: slices.Delete(remediation.All(), i, i+1).Next, Edits: 1}, violates)
		})
	}
}

// A rule can read several facts, and the model has to know each new fact.
func TestEachFactIsNeeded(t *testing.T) {
	var due objects
	due.runHealthCheck(health{nodeFailed: true})
	harmless := reflect.ValueOf(due.facts())
	for i := range harmless.NumField() {
		blind := func(f remediation.Facts) remediation.Decision {
			reflect.ValueOf(&f).Elem().Field(i).Set(harmless.Field(i))
			return remediation.Next(f)
		}
		if len(Explore(Options{Decide: blind, Edits: 1}).Violations) == 0 {
			t.Errorf("without the fact %s, no invariant is violated", harmless.Type().Field(i).Name)
		}
	}
}

func TestLiveReadsAreNeeded(t *testing.T) {
	expectViolation(t, Options{Decide: remediation.Next, Edits: 1, ReadsCache: true}, ClusterAPIWouldDelete)
}

func TestThePreconditionIsNeeded(t *testing.T) {
	expectViolation(t, Options{Decide: remediation.Next, Edits: 1, NoPrecondition: true}, ClusterAPIWouldDelete)
}
