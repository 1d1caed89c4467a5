package observe

import (
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// progress compares successive observations of the rollouts of checked workloads.
type progress struct {
	mu sync.Mutex
	// clusters are by UID. A cluster is forgotten after a gap.
	clusters map[string]*rollouts
	// sweptAt is when forgotten clusters were last removed.
	sweptAt time.Time
}

// rollouts is what is known about one cluster.
type rollouts struct {
	seenAt, progressedAt time.Time
	// calm is true if, in the last observation, no check failed for another reason than an ordinary rollout of its workload.
	calm bool
	// objects are the rollouts since all checks last held, by object.
	objects map[string]advance
}

// advance is the furthest state of a rollout. A pod that becomes available again and again is no progress.
type advance struct {
	model.WorkloadRollout
	// at is the time of that state, and seenAt that of the last observation of the rollout.
	at, seenAt time.Time
}

// follow sets ProgressedAt, lets FailingFor begin with the last progress, and finds the rollouts that are stuck.
func (p *progress) follow(cluster string, observed *model.Observation) {
	if observed.ControlPlane.HealthPolicy == (model.HealthPolicy{}) && len(observed.FailingChecks) == 0 {
		return // at rest
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.of(cluster, observed.Now)
	progressed := false
	for i := range observed.FailingChecks {
		progressed = r.see(&observed.FailingChecks[i], observed.Now, observed.ControlPlane.HealthPolicy.Timeout) || progressed
	}
	if len(observed.FailingChecks) == 0 {
		progressed = r.calm && len(r.objects) > 0
		clear(r.objects)
	}
	r.seenAt = observed.Now
	r.calm = observed.OnlyRolloutsFail()
	if progressed && r.calm {
		r.progressedAt = observed.Now
	}
	observed.ProgressedAt = r.progressedAt
	if !r.progressedAt.IsZero() {
		observed.FailingFor = min(observed.FailingFor, observed.Now.Sub(r.progressedAt))
	}
}

// of returns what is known about a cluster, which is nothing after a gap. The other clusters are visited at most once
// in maxGap, because all observations share the lock.
func (p *progress) of(cluster string, now time.Time) *rollouts {
	isForgotten := func(_ string, r *rollouts) bool { return now.Sub(r.seenAt) > maxGap }
	if now.Sub(p.sweptAt) > maxGap {
		maps.DeleteFunc(p.clusters, isForgotten)
		p.sweptAt = now
	}
	r := p.clusters[cluster]
	if r == nil || isForgotten(cluster, r) {
		r = &rollouts{objects: map[string]advance{}}
		p.clusters[cluster] = r
	}
	return r
}

// see reports whether a rollout of a check has begun or advanced, and marks a check that is stuck.
func (r *rollouts) see(check *model.FailingCheck, now time.Time, timeout time.Duration) (progressed bool) {
	for _, rollout := range check.Rollouts {
		furthest, known := r.objects[rollout.Object]
		switch {
		case !known: // a new manager can't tell for how long the rollout has been there
			furthest = advance{WorkloadRollout: rollout, at: now}
			progressed = progressed || r.calm
		case rollout.Revision != furthest.Revision && furthest.seenAt.Before(r.seenAt): // the previous rollout has ended
			furthest = advance{WorkloadRollout: rollout, at: now}
			progressed = true
		case rollout.Revision != furthest.Revision: // else a template that changes all the time would wait forever
			furthest.WorkloadRollout = rollout
		case rollout.StepsLeft < furthest.StepsLeft:
			furthest = advance{WorkloadRollout: rollout, at: now}
			progressed = true
		}
		furthest.seenAt = now
		r.objects[rollout.Object] = furthest
		// Kubernetes applies the deadline, unless a pod in a crash loop is ready for moments.
		if limit := rollout.Deadline + timeout; now.Sub(furthest.at) > limit && !check.Stuck {
			check.Progressing = false
			check.Stuck = true
			if len(check.Rollouts) > 1 {
				check.Problem = rollout.Object + " is rolling out"
			}
			check.Problem += fmt.Sprintf(", and has made no progress for %s", limit)
		}
	}
	return progressed
}
