// Package rolloutlimit limits the number of control planes that roll out at the same time, and applies the barrier
// between waves.
//
// A slot is an annotation on the control plane, so the slots survive a restart. The queue is only in memory, and
// each reconcile renews its entry. The planner decides when a control plane asks for a slot and releases it.
//
// Each fleet has its own slots and waves. A fleet may span several shards, which are managers with different watch
// filters: they learn about each other only from the control planes.
package rolloutlimit

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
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
	// waveInterval is how often the fleets are counted while no control plane is reconciled.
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

// Queue offers the free slots. A Queue is safe for concurrent use. Note, NoteNoCluster, Pause, Record, Fleet and Claim
// accept a nil Queue.
type Queue struct {
	// Limit is the number of slots of each fleet. Zero means no limit.
	Limit int
	// Soak is how long all earlier waves must have been healthy before a wave begins. Zero means no waves.
	Soak time.Duration
	// Cache lists the control planes of all shards.
	Cache client.Reader
	// Clusters lists the Clusters. With nil, a control plane has a Cluster unless NoteNoCluster was called.
	Clusters client.Reader
	// FleetOf returns the name of the fleet of a Namespace, and must not block. Nil means that there is one fleet.
	FleetOf func(namespace string) (string, error)
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter, empty for none.
	WatchFilter string
	// Wake triggers a reconcile of a control plane that has an offer, or whose state between the waves has changed.
	Wake func(context.Context, client.ObjectKey)
	// Occupied receives the control planes of all shards that occupy a slot. Occupied may be nil.
	Occupied func(map[client.ObjectKey]bool)
	// Now is the clock.
	Now func() time.Time

	// mu is held for the work on one control plane, and never for a whole round: each reconcile needs mu.
	mu      sync.Mutex
	entries map[types.UID]*entry
	// fleets and namespaces are those of the last count.
	fleets     map[string]*census
	namespaces map[string]location
	// judged is when the fleets were last counted, and changed is true if a control plane was reconciled since.
	judged  time.Time
	changed bool
	// round counts the rounds that have begun.
	round int64
}

type entry struct {
	// round is the last round in which the entry was used, and samples counts the changes of the member by reconciles.
	round, samples int64
	// generation is the spec for which use holds.
	generation int64
	use        Use
	// since is when the control plane entered the queue, and offered when it got its offer, zero for none.
	since, offered time.Time
	// claim is the resource version on which a slot is being written, empty for none.
	claim string
	// fleet is that of the last count, and shard the value of the label, if the manager has a watch filter.
	fleet, shard string
	// hasNoCluster is true for a control plane that no Cluster has, since aloneSince.
	hasNoCluster bool
	aloneSince   time.Time
	// excluded is why the control plane is in no queue, and unreadableSince since when its fleet is unknown.
	excluded        model.Exclusion
	unreadableSince time.Time
	member
	other other
}

// hasOffer reports whether a control plane may take a slot. A write that has failed may be repeated.
func (q *Queue) hasOffer(cp *controlplanev1.RKE2ControlPlane) bool {
	e := q.entry(cp)
	isOffered := !e.offered.IsZero() || (e.claim != "" && e.claim == cp.ResourceVersion)
	if !isOffered || e.excluded.Kind != "" || !q.isInItsFleet(cp) {
		return false
	}
	return q.Soak == 0 || e.admitted == ChangeOf(cp)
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
	}
	e.generation = cp.Generation
	e.use = use
	e.hasNoCluster = false
}

// entry returns the entry of a control plane. What one shard has in memory does not hold for the next one.
func (q *Queue) entry(cp *controlplanev1.RKE2ControlPlane) *entry {
	if q.entries == nil {
		q.entries = map[types.UID]*entry{}
	}
	e := q.entries[cp.UID]
	if e == nil || e.shard != q.shardName(cp) {
		e = &entry{shard: q.shardName(cp)}
		q.entries[cp.UID] = e
	}
	e.round = q.round
	return e
}

func (q *Queue) shardName(cp *controlplanev1.RKE2ControlPlane) string {
	if q.WatchFilter == "" {
		return ""
	}
	return cp.Labels[clusterv1.WatchLabel]
}

// SlotState returns whether a control plane that needs a slot is queued, has an offer, or has taken the slot.
func (q *Queue) SlotState(cp *controlplanev1.RKE2ControlPlane) model.Slot {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case q.entry(cp).excluded.Kind == clusterv1.ClusterKind: // its slot is not counted
		return model.SlotQueued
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
