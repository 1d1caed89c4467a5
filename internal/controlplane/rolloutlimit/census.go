package rolloutlimit

import (
	"cmp"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/wave"
)

// census contains the control planes of one fleet, in all shards.
type census struct {
	name string
	// waiting are those of all that wait without an offer, and occupying those whose slot may last.
	all, waiting, occupying []*controlplanev1.RKE2ControlPlane
	// used is the number of slots that are not free.
	limit, used int
	// behindBarrier are the orders of the control planes that use a slot and wait for an earlier wave.
	behindBarrier []int64
	// complete is true if the current spec of every control plane has been reconciled.
	complete bool
	// shards are the other shards with a control plane in the fleet.
	shards map[string]*shard
	// unreadable is why it is unknown which control planes are in the fleet, nil if that is known.
	unreadable error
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

// count sorts the control planes into fleets, and forgets those that are deleted. The result are the control planes to
// reconcile.
func (q *Queue) count(all []controlplanev1.RKE2ControlPlane, owners clusters, now time.Time) (wake []client.ObjectKey) {
	before := q.fleets
	q.fleets = map[string]*census{}
	namespaces, wake := q.locate(all)
	current := make(map[types.UID]*entry, len(all))
	for i := range all {
		cp := &all[i]
		if !cp.DeletionTimestamp.IsZero() || desired.IsUnlimited(cp) || q.hasNoManager(cp) {
			continue
		}
		e, at := q.entry(cp), namespaces[cp.Namespace]
		current[cp.UID] = e
		e.join(at.fleet)
		if why, counts := owners.check(cp, e, now); !counts {
			e.withdraw()
			wake = append(wake, q.exclude(cp, why)...)
			continue
		}
		c := q.fleets[at.fleet]
		if c == nil {
			c = &census{name: at.fleet, limit: q.Limit, complete: true, shards: map[string]*shard{}}
			q.fleets[at.fleet] = c
		}
		c.unreadable = cmp.Or(c.unreadable, at.err)
		if !q.covers(cp) {
			q.follow(cp, c.shardOf(cp, before[at.fleet]), owners.isPaused(cp), now)
		}
		c.add(cp, e, now)
	}
	q.entries = current
	return wake
}

// add counts a control plane, and forgets an expired offer.
func (c *census) add(cp *controlplanev1.RKE2ControlPlane, e *entry, now time.Time) {
	c.all = append(c.all, cp)
	c.complete = c.complete && e.generation >= cp.Generation
	if order, err := resourceversion.CompareResourceVersion(cp.ResourceVersion, e.claim); err == nil && order > 0 {
		e.claim = ""
	}
	if !e.offered.IsZero() && now.Sub(e.offered) >= patience {
		e.use = Idle
		e.offered = time.Time{}
	}
	occupies := desired.HasSlot(cp) || e.use == Busy
	if occupies {
		c.occupying = append(c.occupying, cp)
	}
	switch {
	case occupies || e.claim != "" || !e.offered.IsZero():
		c.used++
		if e.result.Hold.Blocks() {
			c.behindBarrier = append(c.behindBarrier, desired.Order(cp))
		}
	case e.use == Waiting:
		c.waiting = append(c.waiting, cp)
	}
}

// serve applies the barrier and the limit to one fleet, and returns the control planes to reconcile.
func (q *Queue) serve(c *census, now time.Time) (wake []client.ObjectKey) {
	if c.unreadable != nil {
		return q.suspend(c, now)
	}
	for _, cp := range c.all {
		q.entry(cp).unreadableSince = time.Time{}
		wake = append(wake, q.exclude(cp, model.Exclusion{})...)
	}
	if q.Soak > 0 {
		wake = append(wake, q.judge(c, now)...)
		wake = append(wake, q.converse(c, now)...)
	}
	return append(wake, q.assign(c, now)...)
}

// assign offers the free slots of a fleet. All shards compute the same order, and each offers only to its own control planes.
func (q *Queue) assign(c *census, now time.Time) (wake []client.ObjectKey) {
	isQuiet := c.complete && !slices.ContainsFunc(c.all, func(cp *controlplanev1.RKE2ControlPlane) bool {
		return now.Sub(q.entry(cp).since) < quiet
	})
	slices.SortFunc(c.waiting, q.compare)
	for _, cp := range c.waiting {
		e := q.entry(cp)
		if c.free(desired.Order(cp)) <= 0 || !q.keepsTurn(c, cp) {
			e.other.turnSince = time.Time{}
			continue
		}
		c.used++
		isDue := q.Limit == 0 || isQuiet || now.Sub(e.since) >= patience
		switch {
		case !isDue:
		case !q.covers(cp):
			c.shards[e.shard].await(&e.other, now)
		case q.Soak == 0 || e.mayBegin(cp):
			e.offered = now
			e.admitted = e.change
			wake = append(wake, client.ObjectKeyFromObject(cp))
		}
	}
	return wake
}

// keepsTurn reports whether a free slot is for a control plane that waits, and not for the next one.
func (q *Queue) keepsTurn(c *census, cp *controlplanev1.RKE2ControlPlane) bool {
	e := q.entry(cp)
	if !q.covers(cp) {
		return !c.shards[e.shard].hasMissedTurn
	}
	// The status does not show a last look, so other shards leave the slot to this control plane.
	isExpected := len(c.shards) > 0 && e.result.Hold.Reason == wave.LastLook && !e.result.Hold.Blocks()
	return q.Soak == 0 || e.mayBegin(cp) || isExpected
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

// exclude records why a control plane can't be in the queue, and returns the control plane if its status has to change.
func (q *Queue) exclude(cp *controlplanev1.RKE2ControlPlane, why model.Exclusion) []client.ObjectKey {
	e := q.entry(cp)
	isNews := e.excluded != why
	e.excluded = why
	if isNews && q.covers(cp) && e.use == Waiting {
		return []client.ObjectKey{client.ObjectKeyFromObject(cp)}
	}
	return nil
}

// withdraw takes back what the queue has allowed a control plane. A slot that is taken stays valid for its change.
func (e *entry) withdraw() {
	e.offered = time.Time{}
	e.admitted = ""
	e.result.IsFirst = false
}
