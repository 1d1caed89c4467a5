package wave

import (
	"cmp"
	"maps"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Health is what an observation shows about a control plane.
type Health int

// The values of Health, which a Report stores.
const (
	// NotChecked means that no server shows a problem, and that the health checks were not read.
	NotChecked Health = iota
	// Healthy means that all servers are healthy, and that all health checks hold.
	Healthy
	// Unhealthy means that a server or a health check has a problem.
	Unhealthy
	// Unreachable means that the workload cluster could not be read.
	Unreachable
	// Progressing means that only an ordinary rollout of a checked workload, or a worker that restarts or joins, keeps the control plane from being Healthy.
	Progressing
)

// Sample is one observation of a control plane.
type Sample struct {
	At time.Time
	// Running has an entry for each field in which a server differs from the spec: the value of that server.
	Running Settings
	// Waits is true if the pending change may not begin before the barrier opens.
	Waits bool
	// HasBegun is true if the control plane has a rollout slot, and Rests if the rollout is held or waits for a window.
	HasBegun, Rests bool
	// IsStep is true if the topology asks for a later version than the spec.
	IsStep bool
	// Complete is true if no change is pending, and the control plane has released its rollout slot.
	Complete bool
	// WorkersLag is why workers keep an older version than the servers, empty if none do.
	WorkersLag string
	// Watched is true if the observation was made for a later wave.
	Watched bool
	// HasChecks is true if the control plane has health checks, which only a Watched observation reads.
	HasChecks bool
	Health    Health
	// HealthyFor is how long Healthy has been observed without interruption.
	HealthyFor time.Duration
	// Restarts counts the restarts of each container. Restarts is read only while Watched.
	Restarts map[string]int
	// NeedsOperator is the control plane's own verdict.
	NeedsOperator bool
	// Detail is the problem, or what the rollout waits for. LastRestart describes a container. Both are for messages.
	Detail, LastRestart string
}

const (
	// calmAfter is the time without a restart after which the kubelet ends its back-off.
	calmAfter = 10 * time.Minute
	// cleanEnd is the last part of a soak time, in which not even noise is allowed. No busy cluster has a day without noise.
	cleanEnd = 30 * time.Minute
)

// Watch is what the manager remembers about the current revision of a control plane. The zero value proves nothing.
type Watch struct {
	Revision int64
	Last     Sample
	// CalmSince is when the rollout or the last known problem ended.
	CalmSince time.Time
	// Each time is zero unless the last Sample shows the state. A control plane blocks while it is paused, or is watched and has not soaked.
	UnhealthySince, BlocksSince time.Time
	// HealthyAt is the last time at which the control plane was Healthy, and SoakingSince is when the soak time began.
	HealthyAt, SoakingSince time.Time
	// Soaked is true if the control plane has been healthy for the soak time. Only a lasting problem ends that.
	Soaked bool
	// MayLoop is true if one container has restarted model.CrashLoopRestarts times without calmAfter between the restarts.
	// Loops is true if a further restart has proven the crash loop.
	MayLoop, Loops bool

	// counts are the last known restarts, calm those after the last calm time, and restartedAt is when counts last rose.
	counts, calm map[string]int
	restartedAt  time.Time
}

// see updates the Watch after a Sample of a revision.
func (w *Watch) see(s Sample, revision int64, soak time.Duration) {
	if revision != w.Revision || !s.Complete {
		*w = Watch{Revision: revision}
	}
	w.Last = s
	if !s.Complete {
		return
	}
	if w.CalmSince.IsZero() || s.Health == Unhealthy || s.NeedsOperator {
		w.CalmSince = s.At
	}
	w.UnhealthySince = since(w.UnhealthySince, s.At, s.Health == Unhealthy)
	w.BlocksSince = since(w.BlocksSince, s.At, s.Watched && !w.Soaked)
	hasRestarted := s.Watched && s.Health != Unreachable && w.seeRestarts(&s)
	if w.isFailing() || hasRestarted || !s.Watched {
		w.SoakingSince = time.Time{}
	}
	switch {
	case w.isDown():
		w.Soaked = false
	case s.Health == Healthy:
		healthyFor := min(s.HealthyFor, s.At.Sub(w.CalmSince))
		w.HealthyAt = s.At
		w.SoakingSince = cmp.Or(w.SoakingSince, s.At.Add(-healthyFor))
		// Example: a pod was missing for a moment in the third of 24 hours. The soak time still ends after 24 hours.
		hasSoakedWithNoise := s.At.Sub(w.SoakingSince) >= soak && healthyFor >= cleanEnd
		w.Soaked = w.Soaked || healthyFor >= soak || hasSoakedWithNoise
	}
}

func since(before, now time.Time, holds bool) time.Time {
	if !holds {
		return time.Time{}
	}
	return cmp.Or(before, now)
}

// seeRestarts reports whether a container has restarted since the last Sample, and updates MayLoop and Loops. It compares
// the counts of restarts, which also show what has happened between two observations that are days apart.
func (w *Watch) seeRestarts(s *Sample) (hasRestarted bool) {
	isFirst, mayLoop := w.counts == nil, false
	counts := map[string]int{}
	if s.Health != Healthy { // a check that was not read has no containers
		maps.Copy(counts, w.counts)
	}
	for container, n := range s.Restarts {
		counts[container] = n
		if rose := n > w.counts[container]; rose && !isFirst {
			hasRestarted = true
			w.Loops = w.Loops || w.counts[container]-w.calm[container] >= model.CrashLoopRestarts
		}
		mayLoop = mayLoop || n-w.calm[container] >= model.CrashLoopRestarts
	}
	if hasRestarted {
		w.restartedAt = s.At
	}
	w.counts = counts
	w.MayLoop = mayLoop
	if s.At.Sub(w.restartedAt) >= calmAfter {
		w.calm = counts
		w.MayLoop = false
		w.Loops = false
	}
	return hasRestarted
}

// isDown reports a lasting problem that the control plane's own verdict does not cover.
func (w *Watch) isDown() bool {
	isUnhealthy := !w.UnhealthySince.IsZero() && w.Last.At.Sub(w.UnhealthySince) >= model.FailureAfter
	return isUnhealthy || (w.Loops && w.Last.Watched)
}

func (w *Watch) isFailing() bool { return w.Last.NeedsOperator || w.isDown() }

// needsLook reports whether the control plane has yet to show that it is healthy.
func (w *Watch) needsLook() bool {
	isFine := w.Last.Health == Healthy || w.Last.Health == NotChecked
	isInDoubt := w.MayLoop || !isFine || w.isFailing()
	return w.Last.Complete && (!w.Soaked || isInDoubt)
}
