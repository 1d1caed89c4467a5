package rolloutlimit

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// listed is a control plane in one round. Reconciles go on during the round, so the entry can be newer than the object.
type listed struct {
	cp *controlplanev1.RKE2ControlPlane
	e  *entry
	// judged is the value of entry.samples that the barrier has seen.
	judged int64
}

// isJudged reports whether the barrier has seen the last reconcile. If not, its result allows nothing, and the next
// round follows within a second.
func (l *listed) isJudged() bool { return l.judged == l.e.samples }

// locked does one step of a round.
func (q *Queue) locked(step func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	step()
}

// each does one step for each control plane, and lets reconciles pass between the steps.
func (q *Queue) each(all []*listed, step func(*listed)) {
	for _, l := range all {
		q.locked(func() { step(l) })
	}
}

// Start offers slots until the context ends. Only the leader of several managers runs Start.
func (q *Queue) Start(ctx context.Context) error {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		if err := q.Offer(ctx); err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "Failed to offer rollout slots")
		}
	}, interval)
	return nil
}

// Offer runs one round, which gives each free slot to the next control plane in the queue. Rounds must not overlap.
func (q *Queue) Offer(ctx context.Context) error {
	now, isDue := q.beginRound()
	if !isDue {
		return nil
	}
	wake, err := q.offer(ctx, now)
	if err != nil {
		q.locked(func() { q.changed = true })
	}
	for _, key := range wake {
		q.Wake(ctx, key)
	}
	return err
}

func (q *Queue) beginRound() (now time.Time, isDue bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now = q.Now()
	if !q.isDue(now) {
		return now, false
	}
	q.round++
	q.judged = now
	q.changed = false
	return now, true
}

func (q *Queue) isDue(now time.Time) bool {
	if q.changed || now.Sub(q.judged) >= waveInterval {
		return true
	}
	return q.Soak == 0 && slices.ContainsFunc(slices.Collect(maps.Values(q.entries)), func(e *entry) bool { return e.use == Waiting })
}

// offer returns the control planes to reconcile.
func (q *Queue) offer(ctx context.Context, now time.Time) ([]client.ObjectKey, error) {
	list := &controlplanev1.RKE2ControlPlaneList{}
	if err := q.Cache.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("failed to list the control planes: %w", err)
	}
	owners, err := q.listClusters(ctx)
	if err != nil {
		return nil, err
	}
	fleets, wake := q.count(list.Items, owners, now)
	occupied := map[client.ObjectKey]bool{}
	for _, name := range slices.Sorted(maps.Keys(fleets)) {
		c := fleets[name]
		wake = append(wake, q.serve(c, now)...)
		for _, cp := range c.occupying {
			occupied[client.ObjectKeyFromObject(cp)] = true
		}
		q.locked(func() { *c = census{shards: c.shards} }) // the next census needs nothing else
	}
	if q.Occupied != nil {
		q.Occupied(occupied)
	}
	return wake, nil
}
