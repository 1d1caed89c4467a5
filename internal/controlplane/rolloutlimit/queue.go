// Package rolloutlimit limits the number of control planes that roll out at the same time, and applies the barrier
// between waves.
//
// A slot is an annotation on the control plane, so the slots survive a restart. The queue is only in memory, and
// each reconcile renews its entry. The planner decides when a control plane asks for a slot and releases it.
package rolloutlimit

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/wait"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
)

const (
	// interval is how often free slots are offered.
	interval = time.Second
	// quiet is how long no control plane must have entered the queue before a slot is offered. One commit reaches
	// the control planes one after the other, and the first in the order may be the last to arrive.
	quiet = 10 * time.Second
	// patience is the longest time that a control plane waits for others to enter the queue, or to take their offer.
	patience = 2 * time.Minute
	// waveInterval is how often the barrier between waves is asked while no control plane is reconciled.
	waveInterval = 5 * time.Second
)

// Use is what a control plane without a slot does.
type Use int

// The uses.
const (
	// Idle control planes need no slot now.
	Idle Use = iota
	// Waiting control planes would begin a server if they had a slot.
	Waiting
	// Busy control planes have begun a server, and count as if they had a slot.
	Busy
)

// Queue offers the free slots. A Queue is safe for concurrent use. Note, NoteNoCluster, Pause, Record and Claim accept a nil Queue.
type Queue struct {
	// Limit is the number of slots. Zero means no limit.
	Limit int
	// Soak is how long all earlier waves must have been healthy before a wave begins. Zero means no waves.
	Soak time.Duration
	// Cache lists the control planes.
	Cache client.Reader
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter, empty for none.
	WatchFilter string
	// Wake triggers a reconcile of a control plane that has an offer, or whose state between the waves has changed.
	Wake func(context.Context, client.ObjectKey)
	// Now is the clock.
	Now func() time.Time

	mu      sync.Mutex
	entries map[types.UID]*entry
	// arrived is when a control plane last entered the queue.
	arrived time.Time
	// judged is when the barrier was last asked, and changed is true if a control plane was reconciled since.
	judged  time.Time
	changed bool
}

type entry struct {
	// generation is the spec for which use holds.
	generation int64
	use        Use
	// since is when the control plane entered the queue, and offered when it got its offer, zero for none.
	since, offered time.Time
	// claim is the resource version on which a slot is being written, empty for none.
	claim string
	member
}

// hasOffer reports whether a control plane may take a slot. A write that has failed may be repeated.
func (q *Queue) hasOffer(cp *controlplanev1.RKE2ControlPlane) bool {
	e := q.entry(cp)
	isOffered := !e.offered.IsZero() || (e.claim != "" && e.claim == cp.ResourceVersion)
	return isOffered && (q.Soak == 0 || e.admitted == ChangeOf(cp))
}

func (q *Queue) covers(cp *controlplanev1.RKE2ControlPlane) bool {
	return q.WatchFilter == "" || cp.Labels[clusterv1.WatchLabel] == q.WatchFilter
}

// Note records what a control plane does after a reconcile.
func (q *Queue) Note(cp *controlplanev1.RKE2ControlPlane, use Use) {
	if q == nil {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	e := q.entry(cp)
	if use != Waiting {
		e.offered = time.Time{}
	} else if e.use != Waiting {
		e.since = q.Now()
		q.arrived = q.Now()
	}
	e.generation = cp.Generation
	e.use = use
}

func (q *Queue) entry(cp *controlplanev1.RKE2ControlPlane) *entry {
	if q.entries == nil {
		q.entries = map[types.UID]*entry{}
	}
	if q.entries[cp.UID] == nil {
		q.entries[cp.UID] = &entry{}
	}
	return q.entries[cp.UID]
}

// SlotState returns whether a control plane that needs a slot is queued, has an offer, or has taken the slot.
func (q *Queue) SlotState(cp *controlplanev1.RKE2ControlPlane) model.Slot {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case !desired.HasSlot(cp) && q.hasOffer(cp):
		return model.SlotOffered
	case desired.HasSlot(cp) && (q.Soak == 0 || q.entry(cp).keepsSlot(cp, ChangeOf(cp))):
		return model.SlotTaken
	default:
		return model.SlotQueued
	}
}

// Claim reports whether a control plane may write its slot. The write must have the resource version of cp as its
// precondition: a write without an answer may still succeed, so the slot counts until the cache has a later version.
func (q *Queue) Claim(cp *controlplanev1.RKE2ControlPlane) bool {
	if q == nil {
		return false
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if !q.hasOffer(cp) {
		return false
	}
	q.entry(cp).claim = cp.ResourceVersion
	return true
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

// Offer gives each free slot to the next control plane in the queue.
func (q *Queue) Offer(ctx context.Context) error {
	offers, err := q.offer(ctx)
	for _, key := range offers {
		q.Wake(ctx, key)
	}
	return err
}

// offer returns the control planes to reconcile.
func (q *Queue) offer(ctx context.Context) ([]client.ObjectKey, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := q.Now()
	if !q.isDue(now) {
		return nil, nil
	}
	list, options := &controlplanev1.RKE2ControlPlaneList{}, []client.ListOption{client.UnsafeDisableDeepCopy}
	if q.WatchFilter != "" {
		options = append(options, client.MatchingLabels{clusterv1.WatchLabel: q.WatchFilter})
	}
	if err := q.Cache.List(ctx, list, options...); err != nil {
		return nil, fmt.Errorf("failed to list the control planes: %w", err)
	}
	c := q.count(list.Items, now)
	var wake []client.ObjectKey
	if q.Soak > 0 {
		wake = q.judge(c.all, c.free, now)
		q.judged = now
		q.changed = false
	}
	slices.SortFunc(c.waiting, q.compare)
	for _, cp := range c.waiting {
		e := q.entry(cp)
		if c.free(desired.Order(cp)) <= 0 || (q.Soak > 0 && !e.mayBegin(cp)) {
			continue
		}
		c.used++
		isQuiet := c.complete && now.Sub(q.arrived) >= quiet
		if q.Limit == 0 || isQuiet || now.Sub(e.since) >= patience {
			e.offered = now
			e.admitted = e.change
			wake = append(wake, client.ObjectKeyFromObject(cp))
		}
	}
	return wake, nil
}

func (q *Queue) isDue(now time.Time) bool {
	if q.Soak > 0 {
		return q.changed || now.Sub(q.judged) >= waveInterval
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(q.entries)), func(e *entry) bool { return e.use == Waiting })
}

// compare orders the queue. Within one order, a cluster whose servers differ from each other comes first.
func (q *Queue) compare(a, b *controlplanev1.RKE2ControlPlane) int {
	rank := func(cp *controlplanev1.RKE2ControlPlane) int {
		if isHalfDone(cp) {
			return 0
		}
		return 1
	}
	since := func(cp *controlplanev1.RKE2ControlPlane) time.Time {
		return cmp.Or(pendingSince(cp), q.entry(cp).since)
	}
	return cmp.Or(cmp.Compare(desired.Order(a), desired.Order(b)), cmp.Compare(rank(a), rank(b)), since(a).Compare(since(b)),
		cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name))
}

// census contains the control planes under the limit.
type census struct {
	// waiting are those of all that wait without an offer.
	all, waiting []*controlplanev1.RKE2ControlPlane
	// used is the number of slots that are not free.
	limit, used int
	// behindBarrier are the orders of the control planes that use a slot and wait for an earlier wave.
	behindBarrier []int64
	// complete is true if the current spec of every control plane has been reconciled.
	complete bool
}

// free returns the number of slots for an order. The slot of a later wave that waits for an earlier one counts as free
// for the earlier one: otherwise, with one slot, each would wait for the other.
func (c *census) free(order int64) int {
	if c.limit == 0 {
		return math.MaxInt
	}
	n := c.limit - c.used
	for _, later := range c.behindBarrier {
		if later > order {
			n++
		}
	}
	return n
}

// count forgets deleted control planes and expired offers.
func (q *Queue) count(all []controlplanev1.RKE2ControlPlane, now time.Time) *census {
	c := &census{limit: q.Limit, complete: true}
	current := make(map[types.UID]*entry, len(all))
	for i := range all {
		cp := &all[i]
		if !cp.DeletionTimestamp.IsZero() || desired.IsUnlimited(cp) {
			continue
		}
		e := q.entry(cp)
		current[cp.UID] = e
		c.all = append(c.all, cp)
		c.complete = c.complete && e.generation >= cp.Generation
		if order, err := resourceversion.CompareResourceVersion(cp.ResourceVersion, e.claim); err == nil && order > 0 {
			e.claim = ""
		}
		if !e.offered.IsZero() && now.Sub(e.offered) >= patience {
			e.use = Idle
			e.offered = time.Time{}
		}
		isAboutToTake := e.claim != "" || !e.offered.IsZero()
		switch {
		case desired.HasSlot(cp) || isAboutToTake || e.use == Busy:
			c.used++
			if e.result.Hold.Blocks() {
				c.behindBarrier = append(c.behindBarrier, desired.Order(cp))
			}
		case e.use == Waiting:
			c.waiting = append(c.waiting, cp)
		}
	}
	q.entries = current
	return c
}
