package explain

import (
	"cmp"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// phrases describe the activities.
var phrases = map[verdict.Topic]string{
	verdict.Deleting: "being deleted", verdict.Restoring: "restoring data", verdict.Provisioning: "not started yet",
	verdict.Repairing: "replacing an unhealthy server", verdict.PreparingRotation: "a rotation is requested", verdict.Rebooting: "rebooting hosts",
	verdict.RenewingWorkers: "renewing the certificates of workers", verdict.RollingOut: "rolling out", verdict.ScalingUp: "scaling up",
	verdict.ScalingDown: "scaling down", verdict.Starting: "a new server is starting",
}

// doing returns the activity of the verdict as a phrase, with details for some activities.
func doing(s model.Observation, d model.Decision, e Explanation, v verdict.Verdict) string {
	rule, rollsOut := plan.Of(d.Rule), v.Activity == verdict.RollingOut || v.Activity == verdict.Rebooting
	switch {
	case v.Activity == verdict.Restoring && !s.Restore.Started:
		return "a restore is requested"
	case v.Activity == verdict.Provisioning && s.ControlPlane.Initialized:
		return phrases[verdict.Starting]
	case v.Activity == verdict.Rotating, v.Activity == verdict.PreparingRotation && s.Rotation.Active():
		return "rotating " + Subject(s.Rotation.What)
	case rollsOut && rule.Phrase != "":
		return rule.Phrase
	case rollsOut && e.awaitsLastingHealth():
		return confirming(s, e.Waits[0].Since)
	case rollsOut && e.Servers.NotBegun && e.Servers.Rollout == 1:
		return plan.RolloutWaits
	case v.Activity != verdict.Idle:
		return phrases[v.Activity]
	case !d.Settled():
		return cmp.Or(string(rule.Activity), "waiting") // a later release can have other rules
	case v.State == verdict.Settled:
		return "the servers are ready"
	case v.Cause == model.CauseUnhealthy:
		return steps[v.Cause]
	default:
		return cmp.Or(problems[v.Cause], "finishing")
	}
}

// confirming describes the wait for lasting health. A container that restarts begins the time again, which the status
// does not show. So the time that is left is a minimum, and is left out once it has passed.
func confirming(s model.Observation, began time.Time) string {
	if left := plan.RequiredHealth(s) - s.Now.Sub(began); !began.IsZero() && left >= time.Second {
		return "confirming health, " + Age(left) + " left"
	}
	return "confirming health"
}

// hasNotBegun reports whether the rollout waits before a server, and has not touched that server.
func hasNotBegun(s model.Observation, d model.Decision, n Servers) bool {
	hasChange := func(m model.Machine) bool { return m.Change != nil }
	hasEnded := func(m model.Machine) bool { return m.Change != nil && m.Change.Step == model.StepEnded }
	switch {
	case n.Rollout == 0, d.Action != nil, slices.ContainsFunc(s.Machines, hasEnded):
		return false
	case plan.Of(d.Rule).Activity == plan.RollingOut:
		return true
	default:
		return n.Leaving == 0 && n.Current == n.Desired && !slices.ContainsFunc(s.Machines, hasChange) && !slices.ContainsFunc(s.Machines, model.Machine.IsInTransit)
	}
}
