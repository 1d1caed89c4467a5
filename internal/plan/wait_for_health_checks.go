package plan

import (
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
