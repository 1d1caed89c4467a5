package plan

import (
	"fmt"

	"github.com/drover-project/drover/internal/model"
)

// WaitForLastingHealth is the name of the rule that waits for the minimum time of health.
const WaitForLastingHealth = "wait_for_lasting_health"

// waitForLastingHealth does not apply before the first server, and not to a control plane without its slot:
// a queued control plane is not observed often enough to measure the time.
var waitForLastingHealth = Rule{
	Name:     WaitForLastingHealth,
	Activity: RollingOut,
	Runbook:  model.RunbookCheckFails,
	Why:      "A container in a crash loop is Ready for moments, and a workload may fail only some time after a change.",
	Next:     "the change of the next server begins, or the rollout slot is released",
	Options: []Option{
		{text: "if containers restart again and again, correct the spec, or set the spec back"},
		{text: "to wait less, lower spec.rollout.minHealthySeconds or spec.rollout.minHealthySecondsBetweenServers"},
	},
	decide: func(v *view) (model.Decision, bool) {
		required := v.requiredHealth()
		if v.HealthyFor >= required || !v.needsHealth() {
			return pass()
		}
		message := fmt.Sprintf("the rollout waits until the cluster has been healthy for %s without a restart of a container", required)
		if v.LastRestart != "" {
			message += "; the last restart was that of " + v.LastRestart
		}
		return wait(model.Wait{
			Cause: model.CauseHealth, Remedies: []model.WaitRemedy{model.RemedyChangeSpec, model.RemedyCorrectBlocker},
			Message: message, Recheck: min(max(required-v.HealthyFor, soon), later),
			Blockers: []model.Blocker{v.clusterBlocker("wait; if containers restart again and again, set the spec back (" + model.Manual + "operate/health-checks.md)")},
		})
	},
}
