package wave

import "time"

// Health is what an observation shows about a control plane.
type Health int

// The values of Health.
const (
	// NotChecked means that no server shows a problem, and that the health checks were not read.
	NotChecked Health = iota
	// Healthy means that all servers are healthy, and that all health checks hold.
	Healthy
	// Unhealthy means that a server or a health check has a problem.
	Unhealthy
	// Unreachable means that the workload cluster could not be read.
	Unreachable
)

// Sighting is one observation of a control plane.
type Sighting struct {
	// At is the time by Drover's own clock.
	At time.Time
	// Running has an entry for each field in which a server differs from the spec: the value of that server.
	Running Settings
	// Waits is true if the pending change may not begin before the barrier opens.
	Waits bool
	// HasBegun is true if the control plane has a rollout slot.
	HasBegun bool
	// IsStep is true if the topology asks for a later version than the spec.
	IsStep bool
	// Complete is true if no change is pending, and the control plane has released its rollout slot.
	Complete bool
	// Watched is true if the observation was made for a later wave.
	Watched bool
	Health  Health
	// HealthyFor is how long Healthy has been observed without interruption.
	HealthyFor time.Duration
	// NeedsOperator is the control plane's own verdict.
	NeedsOperator bool
	// Detail is the problem, or what the rollout waits for. Detail is for messages only.
	Detail string
	// LastRestart describes the container that has restarted last, for messages.
	LastRestart string
}

// maxSetbacks is the number of Setbacks that show a problem: a container in a crash loop is healthy most of the time.
const maxSetbacks = 3

// Watch is what the manager remembers about the current revision of a control plane. The zero value proves nothing.
type Watch struct {
	Revision int64
	Last     Sighting
	// Each time is zero unless the last Sighting shows the state.
	WaitsSince, CompleteSince, UnhealthySince time.Time
	// Soaked is true if the control plane has been healthy for the soak time, and not unhealthy since.
	Soaked bool
	// Setbacks counts how often the soak time has begun again, up to maxSetbacks.
	Setbacks int
	// HealthyAt is the last time at which the control plane was Healthy, zero after a problem.
	HealthyAt time.Time
}

// see returns the Watch after a Sighting of a revision.
func (w Watch) see(s Sighting, revision int64, soak time.Duration) Watch {
	if revision != w.Revision {
		w = Watch{Revision: revision}
	}
	since := func(before time.Time, holds bool) time.Time {
		switch {
		case !holds:
			return time.Time{}
		case before.IsZero():
			return s.At
		default:
			return before
		}
	}
	isObserved := s.Health == Healthy || s.Health == Unhealthy
	if w.Last.Health == Healthy && isObserved && s.HealthyFor < w.Last.HealthyFor {
		w.Setbacks = min(w.Setbacks+1, maxSetbacks)
	}
	w.Last = s
	w.WaitsSince = since(w.WaitsSince, s.Waits)
	w.CompleteSince = since(w.CompleteSince, s.Complete)
	w.UnhealthySince = since(w.UnhealthySince, s.Health == Unhealthy)
	switch {
	case !s.Complete, s.Health == Unhealthy:
		w.Soaked, w.HealthyAt = false, time.Time{}
	case s.Health == Unreachable: // a bad link is no failure of the change
		w.HealthyAt = time.Time{}
	case s.Health == Healthy:
		w.HealthyAt = s.At
		w.Soaked = w.Soaked || min(s.HealthyFor, s.At.Sub(w.CompleteSince)) >= soak
	}
	if w.Soaked || !s.Complete {
		w.Setbacks = 0
	}
	return w
}
