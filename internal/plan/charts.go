package plan

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// chartsRecheck is longer than other short waits, because each observation reads the content of all charts.
const chartsRecheck = 5 * time.Second

// chartsHold reports whether the deletion of a server waits for a chart. Only a healthy server with an older release
// than the desired one does, so neither a repair nor a revert waits.
func (v *view) chartsHold(m *model.Machine) bool {
	return v.PendingChart != nil && !v.IsUnhealthy(m) && v.compareRelease(m) < 0
}

// compareRelease compares the release of a server with the desired one. The result is 0 if either is invalid.
func (v *view) compareRelease(m *model.Machine) int {
	running, runningErr := version.Parse(m.RunningVersion())
	desired, desiredErr := version.Parse(v.ControlPlane.Version)
	if runningErr != nil || desiredErr != nil {
		return 0
	}
	return running.Compare(desired)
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
		w.Blockers[0].Unblock = "correct the cause, or ignore the chart (" + model.RunbookChartNotReady + ")"
	}
	return forOperator(w, model.CauseOverdue, model.RemedyCorrectBlocker)
}
