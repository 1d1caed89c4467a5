package model

import "time"

// Health is the evidence that a change works. Health is observed only during a rollout, and while Watched is true.
type Health struct {
	// FailingChecks are the health checks that are not known to hold.
	FailingChecks []FailingCheck `json:"failingChecks,omitzero"`
	// FailingFor is how long Drover has observed FailingChecks without interruption.
	FailingFor time.Duration `json:"failingForNanoseconds,omitzero"`
	// HealthyFor is how long Drover has observed without interruption that all servers are healthy, that all checks
	// hold, and that no container restarts, by Drover's own clock.
	HealthyFor time.Duration `json:"healthyForNanoseconds,omitzero"`
	// LastRestart describes the container that has restarted last, empty for none. LastRestart is for messages only.
	LastRestart string `json:"lastRestart,omitzero"`
	// Watched is true while another control plane depends on this Health.
	Watched bool `json:"watched,omitzero"`
}

// FailingCheck is an item of spec.rollout.healthChecks that does not hold, or could not be read.
type FailingCheck struct {
	Name    string `json:"name"`
	Problem string `json:"problem"`
}

// HealthPolicy is the evidence that a rollout requires.
type HealthPolicy struct {
	// BeforeRelease is the minimum of HealthyFor before the place is released.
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
