package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

const (
	// WaitForHealthChecks is the name of the rule that waits for spec.rollout.healthChecks.
	WaitForHealthChecks = "wait_for_health_checks"
	// checksRecheck is the interval of failing checks, which no watch reports.
	checksRecheck = 5 * time.Second
)

// waitForHealthChecks comes before the rules that let a rollout rest, so that a rollout with a slot shows why the
// slot is kept.
var waitForHealthChecks = Rule{
	Name:     WaitForHealthChecks,
	Activity: RollingOut,
	Runbook:  model.RunbookCheckFails,
	Why:      "A change can break the workloads while all servers are Ready. Such a change must not reach further servers or clusters.",
	Next:     "the rollout continues when all checks pass",
	Options: []Option{
		{text: "if the change is the cause, set the spec back to exactly what the servers had before: only such a revert does not wait"},
		{text: "repair the workload, or correct spec.rollout.healthChecks"},
		{text: "to continue without a check, add its name to the annotation rke2.controlplane.cluster.x-k8s.io/ignored-health-checks of the control plane"},
	},
	decide: func(v *view) (model.Decision, bool) {
		if len(v.FailingChecks) == 0 || !v.needsHealth() {
			return pass()
		}
		w := model.Wait{
			Cause: model.CauseHealth, Remedies: []model.WaitRemedy{model.RemedyCorrectBlocker, model.RemedyChangeSpec},
			Message: "the rollout waits, because " + v.failingChecks(), Recheck: checksRecheck,
			NeedsOperator: slices.ContainsFunc(v.FailingChecks, func(c model.FailingCheck) bool { return c.Stuck }),
		}
		for _, c := range v.FailingChecks {
			unblock := "wait until the check passes, repair the workload, or set the spec back (" + model.Manual + "operate/health-checks.md)"
			if c.Progressing {
				unblock = "wait until the workload is rolled out"
			}
			w.Blockers = append(w.Blockers, model.Blocker{Kind: "health check", Name: c.Name, Unblock: unblock})
		}
		return wait(w)
	},
}

// needsHealth reports whether the next step of the rollout rests on the health: the begin of a healthy server for
// a new change, or the release of the slot.
func (v *view) needsHealth() bool {
	if v.allowed.suspendsRollout() || v.announced() != nil || v.repairsByChange() {
		return false
	}
	if v.mayReleaseSlot() {
		return true
	}
	spreadsChange := v.hasRolloutWork() && !v.workerReboots() && !v.ControlPlane.HealthPolicy.Waived
	return spreadsChange && !v.isResting() && v.reverted() == nil
}

// failingChecks describes the first check that fails, or else the first one that waits for a rollout of its workload.
func (v *view) failingChecks() string {
	failing := slices.DeleteFunc(slices.Clone(v.FailingChecks), func(c model.FailingCheck) bool { return c.Progressing })
	if len(failing) == 0 {
		return fmt.Sprintf("health check %s does not pass yet: %s", v.FailingChecks[0].Name, v.FailingChecks[0].Problem)
	}
	text := fmt.Sprintf("health check %s fails: %s", failing[0].Name, failing[0].Problem)
	if n := len(failing); n > 1 {
		text += fmt.Sprintf(" (%d checks fail)", n)
	}
	return text
}

// Unhealthy returns why the desired servers and the health checks are not known to be healthy, empty if they are.
func Unhealthy(s model.Observation) string {
	v := newView(&s)
	for _, m := range v.staying {
		if w, unhealthy := v.unhealthyWait(m); unhealthy {
			return w.Message
		}
	}
	switch {
	case v.reverted() != nil:
		return v.revertedWait(v.reverted()).Message
	case !v.isSteady():
		return "a server joins, leaves or restarts"
	case len(v.FailingChecks) > 0:
		return v.failingChecks()
	default:
		return ""
	}
}
