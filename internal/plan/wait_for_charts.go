package plan

import (
	"slices"

	"github.com/drover-project/drover/internal/model"
)

// WaitForCharts is the name of the rule that waits for RKE2's charts.
const WaitForCharts = "wait_for_charts"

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
		// Only the restart of such a server brings the charts back that the other servers can install.
		if slices.ContainsFunc(candidates, func(m *model.Machine) bool { return v.compareRelease(m) > 0 }) {
			return pass()
		}
		return wait(v.chartWait())
	},
}
