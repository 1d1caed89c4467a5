package model

import (
	"slices"
	"time"
)

// Health is the evidence that a change works. Health is observed only during a rollout, and while Watched is true.
type Health struct {
	// FailingChecks are the health checks that are not known to hold.
	FailingChecks []FailingCheck `json:"failingChecks,omitzero"`
	// FailingFor is how long Drover has observed FailingChecks without interruption, and without progress of a rollout.
	FailingFor time.Duration `json:"failingForNanoseconds,omitzero"`
	// ProgressedAt is when Drover last saw the rollout of a checked workload begin, advance or end while no check failed
	// for another reason. Zero if this manager has seen no progress.
	ProgressedAt time.Time `json:"progressedAt,omitzero"`
	// HealthyFor is how long Drover has observed without interruption that all servers are healthy, that all checks
	// hold, and that no container restarts, by Drover's own clock.
	HealthyFor time.Duration `json:"healthyForNanoseconds,omitzero"`
	// LastRestart describes the container that has restarted last, empty for none. LastRestart is for messages only.
	LastRestart string `json:"lastRestart,omitzero"`
	// Restarts counts the restarts by the UID of the pod and the name of the container, only while Watched is true.
	Restarts map[string]int `json:"restarts,omitzero"`
	// Watched is true while another control plane depends on this Health.
	Watched bool `json:"watched,omitzero"`
}

// FailingCheck is an item of spec.rollout.healthChecks that does not hold, or could not be read.
type FailingCheck struct {
	Name    string `json:"name"`
	Problem string `json:"problem"`
	// Progressing is true if the check does not hold only because an ordinary rollout of the workload is under way.
	Progressing bool `json:"progressing,omitzero"`
	// Stuck is true if a rollout of the workload is past its deadline, or has made no progress for the Timeout.
	Stuck bool `json:"stuck,omitzero"`
	// Rollouts are the reason for Progressing.
	Rollouts []WorkloadRollout `json:"rollouts,omitzero"`
}

// WorkloadRollout is the rollout of an object that a health check selects.
type WorkloadRollout struct {
	// Object is the kind, the namespace and the name.
	Object string `json:"object"`
	// Revision differs for each rollout of the object.
	Revision string `json:"revision,omitzero"`
	// StepsLeft falls while the rollout of one Revision advances.
	StepsLeft int `json:"stepsLeft,omitzero"`
	// Deadline is the time without progress that the object allows itself, zero for none.
	Deadline time.Duration `json:"deadlineNanoseconds,omitzero"`
}

// OnlyRolloutsFail reports whether all FailingChecks are Progressing. That includes the case of no FailingChecks.
func (h Health) OnlyRolloutsFail() bool {
	return !slices.ContainsFunc(h.FailingChecks, func(c FailingCheck) bool { return !c.Progressing })
}

// HealthPolicy is the evidence that a rollout requires.
type HealthPolicy struct {
	// BeforeRelease is the minimum of HealthyFor before the slot is released.
	BeforeRelease time.Duration `json:"beforeReleaseNanoseconds,omitzero"`
	// BetweenServers is the minimum of HealthyFor before a further server is begun.
	BetweenServers time.Duration `json:"betweenServersNanoseconds,omitzero"`
	// Timeout is how much longer a rollout may wait for health before the verdict asks for an operator.
	Timeout time.Duration `json:"timeoutNanoseconds,omitzero"`
	// AfterChange is true if a change has reached a server, even if the spec has changed again since.
	AfterChange bool `json:"afterChange,omitzero"`
	// Waived is true if the outdated servers get no new change: the spec was set back, or certificates are renewed.
	Waived bool `json:"waived,omitzero"`
}
