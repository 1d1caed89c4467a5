package rolloutlimit

import (
	"cmp"
	"maps"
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
	// waiting are those of all that wait without an offer.
	all, waiting []*listed
	// occupying are those whose slot may last.
	occupying []*controlplanev1.RKE2ControlPlane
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

// count sorts the control planes into fleets, and forgets those that are deleted. wake are the control planes to
// reconcile.
func (q *Queue) count(all []controlplanev1.RKE2ControlPlane, owners clusters, now time.Time) (fleets map[string]*census, wake []client.ObjectKey) {
	fleets = map[string]*census{}
	namespaces, wake := q.locate(all)
	for i := range all {
		cp, at := &all[i], namespaces[all[i].Namespace]
		if !cp.DeletionTimestamp.IsZero() || desired.IsUnlimited(cp) || q.hasNoManager(cp) {
			continue
		}
		q.locked(func() {
			l := &listed{cp: cp, e: q.entryOfListed(cp)}
			l.e.join(at.fleet)
			if why, counts := owners.check(cp, l.e, now); !counts {
				l.e.withdraw()
				wake = append(wake, q.exclude(l, why)...)
				return
			}
			c := fleets[at.fleet]
			if c == nil {
				c = &census{name: at.fleet, limit: q.Limit, complete: true, shards: map[string]*shard{}}
				fleets[at.fleet] = c
			}
			c.unreadable = cmp.Or(c.unreadable, at.err)
			if !q.covers(cp) {
				q.follow(l, c.shardOf(cp, q.fleets[at.fleet]), owners.isPaused(cp), now)
			}
			c.add(l, now)
		})
	}
	q.locked(func() {
		q.fleets = fleets
		maps.DeleteFunc(q.entries, func(_ types.UID, e *entry) bool { return e.round != q.round })
	})
	return fleets, wake
}

// entryOfListed returns the entry of a control plane. If a reconcile has seen another shard since the round began, the
// list may be older, and must not replace the entry.
func (q *Queue) entryOfListed(cp *controlplanev1.RKE2ControlPlane) *entry {
	if e := q.entries[cp.UID]; e != nil && e.round == q.round && e.shard != q.shardName(cp) {
		return &entry{shard: q.shardName(cp), claim: e.claim, offered: e.offered}
	}
	return q.entry(cp)
}

// add counts a control plane, and forgets an expired offer.
func (c *census) add(l *listed, now time.Time) {
	cp, e := l.cp, l.e
	c.all = append(c.all, l)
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
		c.waiting = append(c.waiting, l)
	}
}

// serve applies the barrier and the limit to one fleet, and returns the control planes to reconcile.
func (q *Queue) serve(c *census, now time.Time) (wake []client.ObjectKey) {
	if c.unreadable != nil {
		return q.suspend(c, now)
	}
	q.each(c.all, func(l *listed) {
		l.e.unreadableSince = time.Time{}
		wake = append(wake, q.exclude(l, model.Exclusion{})...)
	})
	if q.Soak > 0 {
		wake = append(wake, q.judge(c, now)...)
		wake = append(wake, q.converse(c, now)...)
	}
	return append(wake, q.assign(c, now)...)
}

// assign offers the free slots of a fleet. All shards compute the same order, and each offers only to its own control planes.
func (q *Queue) assign(c *census, now time.Time) (wake []client.ObjectKey) {
	isQuiet := c.complete
	q.each(c.all, func(l *listed) { isQuiet = isQuiet && now.Sub(l.e.since) >= quiet })
	q.each(q.inOrder(c.waiting), func(l *listed) {
		cp, e := l.cp, l.e
		if e.use != Waiting || c.free(desired.Order(cp)) <= 0 || !q.keepsTurn(c, l) {
			e.other.turnSince = time.Time{}
			return
		}
		c.used++
		isDue := q.Limit == 0 || isQuiet || now.Sub(e.since) >= patience
		switch {
		case !isDue:
		case !q.covers(cp):
			c.shards[e.shard].await(&e.other, now)
		case q.Soak == 0 || (l.isJudged() && e.mayBegin(cp)):
			e.offered = now
			e.admitted = e.change
			wake = append(wake, client.ObjectKeyFromObject(cp))
		}
	})
	return wake
}

// keepsTurn reports whether a free slot is for a control plane that waits, and not for the next one.
func (q *Queue) keepsTurn(c *census, l *listed) bool {
	cp, e := l.cp, l.e
	if !q.covers(cp) {
		return !c.shards[e.shard].hasMissedTurn
	}
	// The status does not show a last look, so other shards leave the slot to this control plane.
	isExpected := len(c.shards) > 0 && e.result.Hold.Reason == wave.LastLook && !e.result.Hold.Blocks()
	return q.Soak == 0 || e.mayBegin(cp) || isExpected
}

// inOrder returns the sorted queue. Within one order, a cluster whose servers differ from each other comes first.
func (q *Queue) inOrder(waiting []*listed) []*listed {
	type ticket struct {
		*listed
		order, rank int64
		since       time.Time
	}
	tickets := make([]ticket, 0, len(waiting))
	q.each(waiting, func(l *listed) {
		t := ticket{listed: l, order: desired.Order(l.cp), rank: 1, since: cmp.Or(pendingSince(l.cp), l.e.since)}
		if isHalfDone(l.cp) {
			t.rank = 0
		}
		tickets = append(tickets, t)
	})
	slices.SortFunc(tickets, func(a, b ticket) int {
		return cmp.Or(cmp.Compare(a.order, b.order), cmp.Compare(a.rank, b.rank), a.since.Compare(b.since),
			cmp.Compare(a.cp.Namespace, b.cp.Namespace), cmp.Compare(a.cp.Name, b.cp.Name))
	})
	out := make([]*listed, len(tickets))
	for i, t := range tickets {
		out[i] = t.listed
	}
	return out
}

// exclude records why a control plane can't be in the queue, and returns the control plane if its status has to change.
func (q *Queue) exclude(l *listed, why model.Exclusion) []client.ObjectKey {
	cp, e := l.cp, l.e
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
