package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestHoldNamesEachSettingThatHolds(t *testing.T) {
	for by, want := range map[model.HoldSetting][2]bool{model.HeldByAnnotation: {true, false}, model.HeldByField: {false, true}, model.HeldByBoth: {true, true}} {
		waits := plan.RolloutHeld(healthy(3, func(s *model.Observation) { s.ControlPlane.RolloutHeld, s.ControlPlane.HeldBy = "freeze", by }))
		unblock := waits[0].Blockers[0].Unblock
		if got := [2]bool{strings.Contains(unblock, "/hold-rollout"), strings.Contains(unblock, "spec.rollout.hold")}; got != want {
			t.Errorf("held by %q: %s", by, unblock)
		}
	}
}

func TestHeldRollout(t *testing.T) {
	held := func(s *model.Observation) { s.ControlPlane.RolloutHeld = "freeze until Monday" }
	pending := func(s *model.Observation) { s.Cluster.PendingVersion = "v1.37.0+rke2r1" }
	old := "the Machine is outdated: version v1.36.3+rke2r1, desired v1.36.3+rke2r2"
	const rule = "hold_rollout"
	run(t, []tcase{
		{name: "by the user", given: healthy(3, outdated(1, 2, 3), held), rule: rule, blames: "cp"},
		{name: "by the user, without surge", given: healthy(3, surge(0), outdated(1), held), rule: rule, blames: "cp"},
		{name: "by the topology", given: healthy(3, outdated(1), pending), rule: rule, blames: "demo"},
		{name: "by both", given: healthy(3, outdated(1), held, pending), rule: rule, blames: "demo"},
		{name: "nothing to hold", given: healthy(3, held, pending), rule: plan.Settled},
		{name: "a replacement that was made is the end of the old one", given: healthy(4, replicas(3), outdated(1, 2), held),
			action: model.DeleteMachine{Machine: "cp-1", Why: old}, rule: "delete_surplus_server"},
		{name: "without surge, one that went is replaced", given: healthy(2, replicas(3), surge(0), outdated(1, 2), held),
			action: model.CreateMachine{Purpose: model.ScaleUp}, rule: "create_missing_server"},
		{name: "a deleted server leaves", given: healthy(3, outdated(1, 2), held, deleting(1, model.PhaseWaitingForPreDrain)),
			action: model.CreateMachine{Purpose: model.Rescue}},
		{name: "a failed server that was marked is replaced", given: healthy(3, outdated(1, 2, 3), dead(2), marked(2), held), action: remediate("2", 0)},
	})
	if waits := plan.RolloutHeld(healthy(3, held, pending)); len(waits) != 2 {
		t.Errorf("held by %v", waits)
	}
}

func TestDepartureOrder(t *testing.T) {
	for name, c := range map[string]struct {
		given model.Observation
		want  []string
	}{
		"none":           {healthy(3), nil},
		"oldest first":   {healthy(3, outdated(1, 2, 3)), []string{"cp-1", "cp-2", "cp-3"}},
		"only outdated":  {healthy(3, outdated(2)), []string{"cp-2"}},
		"not who leaves": {healthy(3, outdated(1, 2), deleting(1, model.PhaseDraining)), []string{"cp-2"}},
		"as the user wishes": {healthy(3, outdated(1, 2), machine(2, func(m *model.Machine) { m.DeletionPriority = true })),
			[]string{"cp-2", "cp-1"}},
		"too many":                {healthy(5, replicas(3)), []string{"cp-1", "cp-2"}},
		"too many, some outdated": {healthy(4, replicas(3), outdated(2, 3)), []string{"cp-2", "cp-3"}},
		"too many, one wished for": {healthy(4, replicas(3), outdated(1), machine(3, func(m *model.Machine) { m.DeletionPriority = true })),
			[]string{"cp-3", "cp-1"}},
		"another one is wished for": {healthy(3, outdated(1, 2), machine(3, func(m *model.Machine) { m.DeletionPriority = true })),
			[]string{"cp-1", "cp-2"}},
	} {
		if got := plan.DepartureOrder(c.given); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// Where RKE2 brings no network plugin and none was ever there, Nodes are never
// Ready, and that must not keep servers from being replaced. A kubelet that
// does not report is another matter.
func TestReplacingWithoutANetwork(t *testing.T) {
	without := func(s *model.Observation) {
		s.ControlPlane.NetworkOptional = true
		for i := range s.Machines {
			s.Machines[i].Node.Value.Ready = model.ConditionFalse
		}
	}
	run(t, []tcase{
		{name: "begins", given: healthy(3, outdated(1), without), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "goes on", given: healthy(4, replicas(3), outdated(1), without),
			action: model.DeleteMachine{Machine: "cp-1", Why: "the Machine is outdated: version v1.36.3+rke2r1, desired v1.36.3+rke2r2"}},
		{name: "not with a silent kubelet", given: healthy(3, outdated(1), without, machine(2, func(m *model.Machine) { m.Node.Value.Ready = model.ConditionUnknown })),
			rule: "require_healthy_control_plane", blames: "cp-2"},
		{name: "not without a Node", given: healthy(3, outdated(1), without, machine(2, func(m *model.Machine) { m.Node.Value = model.Node{} })),
			rule: "require_healthy_control_plane", blames: "cp-2"},
		{name: "not where there was a network", given: healthy(3, outdated(1), without, func(s *model.Observation) { s.ControlPlane.NetworkOptional = false }),
			rule: "require_healthy_control_plane", blames: "cp-1"},
	})
}
