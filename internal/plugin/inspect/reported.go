package inspect

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// Reported returns what the manager has reported in the status of a control
// plane.
func Reported(cp *controlplanev1.RKE2ControlPlane) explain.Reported {
	out := explain.Reported{Etcd: reportedEtcd(cp.Status.Etcd)}
	for _, w := range cp.Status.Waits {
		if len(w.Blockers) == 0 {
			out.Failures = append(out.Failures, w.Message)
			continue
		}
		out.Waits = append(out.Waits, explain.Wait{Since: w.Since.Time, Wait: report.WaitOf(w)})
	}
	if upkeep := controlplanev1.UpkeepSucceededCondition; conditions.IsFalse(cp, upkeep) {
		out.Failures = append(out.Failures, "the upkeep fails: "+conditions.GetMessage(cp, upkeep))
	}
	if last, found := report.RecordOf(cp); found {
		out.Verdict = &last.Verdict
		out.Stale = cp.Status.ObservedGeneration < cp.Generation
	} else {
		out.QuorumLost = reportsNoQuorumWithoutVerdict(cp)
	}
	changes := func(kind string) bool { return !conditions.IsFalse(cp, kind) }
	out.Settled = len(cp.Status.Waits) == 0 && !slices.ContainsFunc([]string{
		controlplanev1.RollingOutCondition, controlplanev1.ScalingUpCondition, controlplanev1.ScalingDownCondition, controlplanev1.DeletingCondition,
	}, changes)
	if c := conditions.Get(cp, controlplanev1.AvailableCondition); c != nil {
		out.AvailableUnknown = c.Status == metav1.ConditionUnknown
	}
	for _, kind := range []string{controlplanev1.AvailableCondition, controlplanev1.EtcdClusterHealthyCondition, controlplanev1.ControlPlaneComponentsHealthyCondition} {
		if c := conditions.Get(cp, kind); c != nil && c.Status != metav1.ConditionTrue {
			out.Health = append(out.Health, kind+" is "+string(c.Status)+": "+strings.Join(strings.Fields(c.Reason+" "+c.Message), " "))
		}
	}
	return out
}

func reportedEtcd(status *controlplanev1.EtcdStatus) *explain.ReportedEtcd {
	if status == nil {
		return nil
	}
	out := &explain.ReportedEtcd{FailureTolerance: status.FailureTolerance}
	for _, m := range status.Members {
		out.Members = append(out.Members, explain.ReportedMember{Name: m.Name, Machine: m.Machine, Role: string(m.Role), Problem: m.Problem})
	}
	return out
}

// reportedOutdated returns how a Machine differs from the spec, as the manager
// has reported. For a Machine that is being deleted the reasons are not known.
func reportedOutdated(cp *controlplanev1.RKE2ControlPlane, m *clusterv1.Machine) []string {
	if p := pending(cp, m.Name); p.Machine != "" {
		return p.Reasons
	}
	if conditions.IsFalse(m, controlplanev1.MachineUpToDateCondition) {
		return []string{"not up-to-date"}
	}
	return nil
}

// pending returns what the manager has reported of an outdated Machine, the zero value for none.
func pending(cp *controlplanev1.RKE2ControlPlane, machine string) controlplanev1.PendingReplacement {
	for _, p := range ptr.Deref(cp.Status.Rollout, controlplanev1.RolloutStatus{}).Pending {
		if p.Machine == machine {
			return p
		}
	}
	return controlplanev1.PendingReplacement{}
}

// reportedOverdue reports whether the manager takes the restart of a Machine for overdue. A failed change also needs
// an operator, but the manager allows remediation only after the time has passed.
func reportedOverdue(cp *controlplanev1.RKE2ControlPlane, m *model.Machine) bool {
	return !m.Change.SkipsRemediation && slices.ContainsFunc(cp.Status.Waits, func(w controlplanev1.Wait) bool {
		isAboutRestart := w.Rule == plan.WaitForOverdueRestart || w.Rule == plan.WaitForRestartedServer
		return w.Machine == m.Name && w.NeedsOperator && isAboutRestart
	})
}

// completeChart takes the age of a pending chart from the manager's wait. If the operator may not read the charts, only
// that wait shows that a chart is pending.
func completeChart(v *Seen, refused bool) {
	chart := v.Observation.PendingChart
	if chart == nil {
		return
	}
	for _, w := range v.scope.ControlPlane.Status.Waits {
		if w.Rule == plan.WaitForCharts {
			if w.NeedsOperator {
				chart.For = plan.SlowCharts
			}
			return
		}
	}
	if chart.Name == "" && refused {
		v.Observation.PendingChart = nil
	}
}
