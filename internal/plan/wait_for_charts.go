package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

const (
	// WaitForCharts is the name of the rule that waits for RKE2's charts.
	WaitForCharts = "wait_for_charts"
	// chartsRecheck is longer than other short waits, because each observation reads the content of all charts.
	chartsRecheck = 5 * time.Second
)

// waitForCharts holds the next healthy server of a change in place. The first server does not wait,
// and neither does an unhealthy server, because the change may be the repair. The rules that replace servers have the
// same wait, with chartsHold.
var waitForCharts = Rule{
	Name:           WaitForCharts,
	Activity:       RollingOut,
	SubjectRunbook: model.RunbookChartNotReady,
	Why:            "The first server with a new release upgrades RKE2's charts for the whole cluster, also the network plugin and CoreDNS. A restart or a drain meanwhile could interrupt both.",
	Next:           "the next server restarts or leaves",
	Options: []Option{
		{text: "correct what the message names, such as an image that can't be pulled"},
		{text: "to continue without a chart, add its name to the annotation rke2.controlplane.cluster.x-k8s.io/ignored-charts of the control plane"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if v.PendingChart == nil || v.restarting != nil {
			return pass()
		}
		candidates := v.toChange()
		if len(candidates) == 0 || !traitsOf(candidates[0]).FollowsSchedule || slices.ContainsFunc(candidates, v.isRepairedByChange) {
			return pass()
		}
		return wait(v.chartWait())
	},
}

// chartsHold reports whether the deletion of a server waits for a chart. Only a healthy server with an older release
// than the desired one does, so neither a repair nor a revert waits.
func (v *view) chartsHold(m *model.Machine) bool {
	if v.PendingChart == nil || v.IsUnhealthy(m) {
		return false
	}
	running, runningErr := version.Parse(m.RunningVersion())
	desired, desiredErr := version.Parse(v.ControlPlane.Version)
	return runningErr == nil && desiredErr == nil && running.Compare(desired) < 0
}

func (v *view) chartWait() model.Wait {
	chart := v.PendingChart
	w := model.Wait{
		Rule: WaitForCharts, Cause: model.CauseWork,
		Message: fmt.Sprintf("the next server waits for HelmChart %s: %s", chart.Name, chart.Problem), Recheck: chartsRecheck,
		Blockers: []model.Blocker{{Kind: "HelmChart", Name: chart.Name, Since: v.Now.Add(-chart.For), Unblock: "wait until the chart is rolled out"}},
	}
	if chart.Name == "" {
		w.Message = "the next server waits, because the charts of RKE2 can't be read: " + chart.Problem
		w.Blockers[0] = v.clusterBlocker("wait until the workload cluster can be read")
	}
	if chart.For < SlowCharts {
		return w
	}
	if chart.Name != "" {
		w.Blockers[0].Unblock = "correct the cause, or ignore the chart (" + model.Manual + "operate/in-place-fails.md)"
	}
	return forOperator(w, model.CauseOverdue, model.RemedyCorrectBlocker)
}
