package verdict

import (
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// timeToConnect is how long a new manager may need for its first complete observation of a cluster.
const timeToConnect = time.Minute

// forHealth returns two timers for a wait for health checks or for lasting health. Both kinds of wait share the first
// timer, because a crash loop alternates between them. Progress starts the first timer again. The second timer
// ignores progress, and limits the total time of a wait for lasting health.
func (j *judge) forHealth(c concern) []concern {
	policy := j.s.ControlPlane.HealthPolicy
	required := max(policy.BeforeRelease, policy.BetweenServers)
	total := concern{subject: c.subject + "/total", cause: c.cause, wait: c.wait, neverStalls: c.neverStalls}
	c.patience = policy.Timeout + required
	c.progressed = j.s.ProgressedAt
	if c.wait.Rule != plan.WaitForLastingHealth {
		c.patience += j.longestDeadline()
		return []concern{c, total}
	}
	// While health lasts, the wait ends by itself. So only a further interruption lets a timer expire.
	c.patience += j.s.HealthyFor
	total.patience = RestartPatience + c.patience
	if j.isHealthySinceManagerStarted() {
		c.patience = total.patience
		if j.s.HealthyFor >= model.FailureAfter {
			c.progressed = j.s.Now.Add(-j.s.HealthyFor)
		}
	}
	return []concern{c, total}
}

// longestDeadline returns the time without progress that the workloads allow themselves, if only rollouts are awaited.
func (j *judge) longestDeadline() time.Duration {
	if !j.s.OnlyRolloutsFail() {
		return 0
	}
	var longest time.Duration
	for _, check := range j.s.FailingChecks {
		for _, rollout := range check.Rollouts {
			longest = max(longest, rollout.Deadline)
		}
	}
	return longest
}

// isHealthySinceManagerStarted reports whether the time of health began with the manager, and not after a fault.
func (j *judge) isHealthySinceManagerStarted() bool {
	wasSeenEarlier := func(m model.Machine) bool { return m.SeenFor > j.s.HealthyFor+timeToConnect }
	return len(j.s.Machines) > 0 && !slices.ContainsFunc(j.s.Machines, wasSeenEarlier)
}
