package workers

import (
	"flag"
	"maps"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/test/support/need"
)

var moreFaults = flag.Uint("more-faults", 0, "Number of additional faults on each path of TestSeveralFaults.")

var runs = map[string]Options{
	"patch":               {Update: true, Prefer: true, Faults: 3},
	"minor":               {Update: true, Minor: true, Faults: 3},
	"reboot":              {Update: true, Reboots: true, Minor: true, Faults: 3},
	"reboot and rotation": {Update: true, Reboots: true, Minor: true, Rotation: true, Faults: 1},
	"rotation":            {Rotation: true, Faults: 3},
	"pool":                {Rotation: true, NoMachine: true, Faults: 3},
	"both":                {Update: true, Rotation: true, Prefer: true, Faults: 1},
	"skew":                {Update: true, Rotation: true, Minor: true, Skew: true, Faults: 1},
}

func explore(t *testing.T, rules worker.Rules, o Options) Result {
	result, err := Explore(rules, o)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func holds(t *testing.T, name string, o Options) {
	result := explore(t, worker.All(), o)
	t.Logf("%s, faults: %d, states: %d", name, o.Faults, result.States)
	for invariant, path := range result.Violations {
		t.Errorf("%s violates %s:\n%s", name, invariant, path)
	}
}

func TestOneFault(t *testing.T) {
	for name, o := range runs {
		o.Faults = 1
		holds(t, name, o)
	}
}

func TestSeveralFaults(t *testing.T) {
	need.Time(t)
	for name, o := range runs {
		o.Faults += uint8(*moreFaults)
		t.Run(name, func(t *testing.T) { holds(t, name, o) })
	}
}

func TestEachRuleIsNeeded(t *testing.T) {
	need.Time(t)
	without := map[string]struct {
		run      string
		faults   uint8
		violates Invariant
	}{
		"require_current_record":       {"rotation", 1, RemediationHeldOff},
		"drop_needless_restart":        {"pool", 1, NoDeadEnd},
		"respect_frozen_machine":       {"patch", 1, PauseIsRespected},
		"remove_marks_without_record":  {"both", 1, NoDeadEnd},
		"repeat_failed_rotation":       {"rotation", 1, NextWorkerWaits},
		"end_reverted_change":          {"patch", 1, NoDeadEnd},
		"retry_canceled_restart":       {"patch", 1, NoDeadEnd},
		"accept_proven_restart":        {"patch", 0, NoDeadEnd},
		"forget_failed_host":           {"patch", 2, SettingBackEndsUpdate},
		"drop_withdrawn_restart":       {"reboot", 2, SettingBackEndsUpdate},
		"allow_remediation":            {"patch", 1, RemediationResumes},
		"wait_for_restarted_node":      {"patch", 0, WaitNamesBlocker},
		"check_failed_change_again":    {"patch", 1, WaitNamesBlocker},
		"wait_for_restart":             {"patch", 0, NoDeadEnd},
		"drop_undesired_change":        {"minor", 1, NoMarkLeft},
		"complete_update":              {"patch", 0, NoDeadEnd},
		"never_repeat_reverted_change": {"patch", 1, NoDeadEnd},
		"respect_paused_rollout":       {"patch", 1, PauseIsRespected},
		"wait_for_maintenance_window":  {"patch", 1, WindowIsRespected},
		"replace_in_mode_never":        {"patch", 1, NoDeadEnd},
		"require_change_in_place":      {"minor", 1, NoDeletionWithoutCause},
		"replace_for_obstacle":         {"patch", 1, NoDeadEnd},
		"one_cause_at_a_time":          {"both", 0, OneRestartAtATime},
		"require_fit_worker":           {"patch", 1, NoRestartWithoutCause},
		"require_marks":                {"rotation", 4, RemediationHeldOff},
		"offer_worker_to_planner":      {"rotation", 0, NextWorkerWaits},
		"prepare_before_restart":       {"patch", 0, NoDeadEnd},
		"give_up_preparation":          {"rotation", 1, NoDeadEnd},
		"retry_blocked_preparation":    {"patch", 1, PreparedBeforeRestart},
		"wait_for_preparation":         {"patch", 0, PreparedBeforeRestart},
		"announce_restart":             {"patch", 0, NoDeadEnd},
		"drain_before_restart":         {"minor", 0, DrainedBeforeRestart},
		"wait_for_drain":               {"minor", 0, DrainedBeforeRestart},
		"confirm_drain":                {"minor", 2, DrainedBeforeRestart},
		"restart_worker":               {"patch", 0, NoDeadEnd},
	}
	for i, rule := range worker.All() {
		t.Run(rule.Name, func(t *testing.T) {
			c, listed := without[rule.Name]
			if !listed || rule.Why == "" {
				t.Fatal("the rule needs a reason, and a row in this test")
			}
			o := runs[c.run]
			o.Faults = c.faults
			found := explore(t, slices.Delete(worker.All(), i, i+1), o).Violations
			if _, violated := found[c.violates]; !violated {
				t.Errorf("without the rule, want a violation of %s, got %v", c.violates, slices.Sorted(maps.Keys(found)))
			}
		})
	}
}

// The invariants must also notice a wrong order of writes.
func TestOrderOfWritesIsNeeded(t *testing.T) {
	for _, c := range []struct {
		run      string
		cause    model.RestartPurpose
		step     worker.Step
		violates Invariant
	}{
		{"patch", model.ForChange, worker.Switch, RecordsAreTrue},
		{"patch", model.ForChange, worker.Accept, RecordsAreTrue},
		{"minor", model.ForChange, worker.GiveUp, NoMarkLeft},
	} {
		all := procedures[c.cause]
		writes := all[slices.IndexFunc(all, func(p procedure) bool { return p.step == c.step })].writes
		o := runs[c.run]
		o.Faults = 2
		slices.Reverse(writes)
		_, violated := explore(t, worker.All(), o).Violations[c.violates]
		slices.Reverse(writes)
		if !violated {
			t.Errorf("with the writes of %s in reverse order, want a violation of %s", c.step, c.violates)
		}
	}
}
