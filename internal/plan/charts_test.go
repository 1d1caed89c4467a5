package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestNextServerWaitsForCharts(t *testing.T) {
	pending := func(chart model.PendingChart) change { return func(s *model.Observation) { s.PendingChart = &chart } }
	cilium := model.PendingChart{Name: "rke2-cilium", Problem: "an image is missing"}
	run(t, []tcase{
		{name: "rolled out", given: inPlace(3, changed(2)), action: model.AnnounceRestart{Machine: "cp-3"}},
		{name: "pending", given: inPlace(3, changed(2), pending(cilium)), rule: plan.WaitForCharts, blames: "rke2-cilium"},
		{name: "unknown", given: inPlace(3, changed(2), pending(model.PendingChart{Problem: "timeout"})), rule: plan.WaitForCharts, blames: "demo"},
		{name: "a repair does not wait", given: inPlace(3, changed(2), pending(cilium), crashing(1, "kube-scheduler")), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "nor does the way back", given: inPlace(3, changed(2), pending(cilium), machine(3, func(m *model.Machine) { m.Version = "v1.36.9+rke2r1" })), action: model.AnnounceRestart{Machine: "cp-3"}},
		{name: "nor does a missing server", given: inPlace(3, changed(2), pending(cilium), replicas(5)), action: model.CreateMachine{Purpose: model.ScaleUp}},
	})
	mustSay(t, inPlace(3, changed(2), pending(cilium)), "HelmChart rke2-cilium: an image is missing")
	for cilium.For = plan.SlowCharts - 1; cilium.For <= plan.SlowCharts; cilium.For++ {
		if w := plan.Decide(inPlace(3, changed(2), pending(cilium))).Waits[0]; w.NeedsOperator != (cilium.For == plan.SlowCharts) {
			t.Errorf("after %s: %+v", cilium.For, w)
		}
	}
}

func TestDeletionInAnUpgradeWaitsForCharts(t *testing.T) {
	const older, newer = "v1.36.2+rke2r1", "v1.36.3+rke2r1"
	pending := func(s *model.Observation) { s.PendingChart = &model.PendingChart{Name: "rke2-coredns"} }
	// The last server has the desired version.
	rollout := func(n int, from, to string, changes ...change) model.Observation {
		all := []change{versions(from, to), replicas(3), machine(n, func(m *model.Machine) { m.Version = to })}
		for i := 1; i < n; i++ {
			all = append(all, outdated(i))
		}
		return healthy(n, append(all, changes...)...)
	}
	first := model.DeleteMachine{Machine: "cp-1", Why: "the Machine is outdated: version v1.36.3+rke2r1, desired v1.36.3+rke2r2"}
	run(t, []tcase{
		{name: "rolled out", given: rollout(4, older, newer), action: first},
		{name: "the replacement does not wait", given: rollout(3, older, newer, pending), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "nor does a revert", given: rollout(4, newer, older, pending), action: first},
		{name: "nor another change", given: rollout(4, older, older, pending), action: first},
		{name: "nor a repair", given: rollout(4, older, newer, pending, crashing(1, "kube-scheduler")), action: first},
	})
	for name, s := range map[string]model.Observation{"surge": rollout(4, older, newer, pending), "no surge": rollout(3, older, newer, pending, surge(0))} {
		if d := plan.Decide(s); d.Action != nil || d.Waits[0].Rule != plan.WaitForCharts {
			t.Errorf("%s: %+v", name, d)
		}
	}
}
