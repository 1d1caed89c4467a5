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
		{name: "nor does a missing server", given: inPlace(3, changed(2), pending(cilium), replicas(5)), action: model.CreateMachine{Purpose: model.ScaleUp}},
	})
	mustSay(t, inPlace(3, changed(2), pending(cilium)), "HelmChart rke2-cilium: an image is missing")
	for cilium.For = plan.SlowCharts - 1; cilium.For <= plan.SlowCharts; cilium.For++ {
		if w := plan.Decide(inPlace(3, changed(2), pending(cilium))).Waits[0]; w.NeedsOperator != (cilium.For == plan.SlowCharts) {
			t.Errorf("after %s: %+v", cilium.For, w)
		}
	}
}
