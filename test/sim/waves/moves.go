package waves

import (
	"fmt"
	"slices"

	"github.com/drover-project/drover/internal/wave"
)

// Invariant is a promise of the barrier.
type Invariant string

// The invariants.
const (
	// BadChangeStops means that no later cluster begins a harmful change, also not as a part of another change.
	BadChangeStops Invariant = "a bad change stays in its first wave"
	// EarlierWavesFirst means that each earlier cluster has completed the commit, and has run it for the soak time.
	EarlierWavesFirst Invariant = "earlier waves have run the change for the soak time"
	// TroubleStops means that no cluster begins while an earlier cluster is unhealthy, offline or paused.
	TroubleStops Invariant = "a lasting problem of an earlier wave stops later waves"
	// NoiseIsNoFailure means that noise neither ends a completed soak time, nor lets a good change need an operator.
	NoiseIsNoFailure Invariant = "noise is no failure"
	// FleetsStayApart means that no wait names a cluster of another fleet.
	FleetsStayApart Invariant = "no wait names another fleet"
	// NoWatchAtRest means that no cluster is watched unless a later wave waits.
	NoWatchAtRest Invariant = "no idle cluster is watched"
	// NoDeadEnd means that all commits can still take effect. An operator passes a change only if Drover asks.
	NoDeadEnd Invariant = "the last commit reaches its clusters"
)

type move struct {
	to      world
	what    string
	cluster int
}

// fleet is the cluster of a move that concerns all clusters.
const fleet = -1

func (m move) String() string {
	if m.cluster == fleet {
		return m.what
	}
	return fmt.Sprintf("cluster %d %s", m.cluster, m.what)
}

// expansion collects the moves and the violations of one state.
type expansion struct {
	Options
	manager  Manager
	from     world
	moves    []move
	violated []Invariant
}

func (x *expansion) expect(i Invariant, holds bool) {
	if !holds {
		x.violated = append(x.violated, i)
	}
}

// event adds a move. The manager asks the barrier after each move.
func (x *expansion) event(possible bool, what string, i int, change func(*world, *cluster)) {
	if !possible {
		return
	}
	w := x.from.clone()
	change(&w, &w.clusters[max(i, 0)])
	x.judge(&w)
	x.moves = append(x.moves, move{w, what, i})
}

func (x *expansion) fault(kind Fault, possible bool, what string, i int, change func(*world, *cluster)) {
	x.event(possible && x.Faults&kind != 0 && x.from.faults > 0, what, i, func(w *world, c *cluster) {
		w.faults--
		change(w, c)
	})
}

func (x *expansion) expand(w world) {
	x.from, x.moves, x.violated = w, x.moves[:0], x.violated[:0]
	x.event(x.mayCommit(), "commit", fleet, x.commit)
	x.event(x.mayTick(), "time passes", fleet, passTime)
	x.fault(Restarts, true, "the manager restarts", fleet, x.restart)
	isOnlyNoisy := x.Faults == Noise && len(x.Commits) == 1 && !x.Commits[0].Value.harms()
	for i, c := range w.clusters {
		if c.isGone {
			continue
		}
		x.event(c.isDue, "gets the commit", i, func(_ *world, c *cluster) { c.isDue = false; c.edit(c.git) })
		// A tool rolls back after a failure or a timeout, so also before the rollout has begun.
		isTools := c.git.harms() && !c.isDue && c.member.Wave == x.Waves[0]
		x.event(isTools && c.spec.harms(), "is rolled back", i, func(_ *world, c *cluster) { c.hasShownHarm = true; c.edit(c.released) })
		x.event(isTools && !c.spec.harms() && x.Retries, "is tried again", i, func(_ *world, c *cluster) { c.edit(c.git) })
		x.event(c.isStale && !c.hasNoManager, "is reconciled", i, func(w *world, c *cluster) {
			wasSoaked := c.member.Watch.Soaked && c.edits == 0
			x.reconcile(i, c, w.now)
			x.expect(NoiseIsNoFailure, !isOnlyNoisy || !wasSoaked || c.member.Watch.Soaked)
		})
		x.rollOut(i)
		x.troubles(i)
		x.outages(i)
		x.pass(i)
		x.expect(NoiseIsNoFailure, !isOnlyNoisy || (c.result.Stops.Reason == wave.Open && !c.result.NeedsOperator))
		x.expect(FleetsStayApart, !w.any(func(e cluster) bool { return e.isElsewhere && e.member.Name == c.result.Hold.Blocker }))
		x.expect(NoWatchAtRest, !c.result.Watched || w.any(func(c cluster) bool { return c.member.Watch.Last.Waits || c.report.Waits }))
	}
}

// mayCommit states an assumption: people give the canaries a correction only after a rollback, or when a canary runs the harm.
func (x *expansion) mayCommit() bool {
	w := x.from
	if int(w.commits) == len(x.Commits) || !w.isCalm() {
		return false
	}
	return x.Commits[w.commits].Value&Fix == 0 || w.any(func(c cluster) bool {
		hasJustGotHarm := c.runs.harms() && c.age == 0
		return c.hasShownHarm || c.git&Fix != 0 || hasJustGotHarm
	})
}

func (w world) isCalm() bool { return !w.any(func(c cluster) bool { return c.isDue || c.isStale }) }

func (c *cluster) edit(v Value) {
	if v.harms() && !c.spec.harms() {
		c.released = c.spec
	}
	if c.spec != v {
		c.spec, c.edits, c.isStale = v, min(c.edits+1, 2), true
	}
}

func (x *expansion) commit(w *world, _ *cluster) {
	commit := x.Commits[w.commits]
	w.commits, w.lag = w.commits+1, 0
	for i := range w.clusters {
		if c := &w.clusters[i]; commit.reaches(c.member.Wave) && !c.isGone {
			c.git = commit.Value
			c.isDue = true
			if commit.Adds {
				c.git |= c.spec
			}
		}
	}
}

func (c Commit) reaches(wave int64) bool { return c.First <= wave && wave <= c.Last }

// mayTick states two assumptions. A reconcile is much shorter than a tick. A commit reaches all clusters within the soak
// time, unless the commit changes the version.
func (x *expansion) mayTick() bool {
	isLate := x.from.lag+1 >= soakTicks && (x.Kind != Version || x.from.commits > 1)
	return !x.from.any(func(c cluster) bool { return (c.isStale && !c.hasNoManager) || (c.isDue && isLate) })
}

func passTime(w *world, _ *cluster) {
	w.now = w.now.Add(tick)
	w.lag = min(w.lag+1, soakTicks)
	if !w.any(func(c cluster) bool { return c.isDue }) {
		w.lag = 0
	}
	for i := range w.clusters {
		c := &w.clusters[i]
		c.age = min(c.age+1, soakTicks)
		c.troubleLasts = c.broken || c.offline || c.paused
		c.isStale = !c.isGone && (c.result.Watched || c.offline)
		if !c.result.Watched {
			c.watchedFor = -1
		} else if c.watchedFor >= 0 {
			c.watchedFor = min(c.watchedFor+1, soakTicks)
		}
	}
}

// rollOut lets a cluster begin. A revert does not ask the barrier.
func (x *expansion) rollOut(i int) {
	c := &x.from.clusters[i]
	isOpen := c.member.Watch.Last.Waits && (c.result.Hold.Reason == wave.Open || c.result.Hold.Reason == x.manager.Ignores)
	isUnavailable := c.isStale || c.paused || c.offline
	if c.hasNoManager {
		return
	}
	isHeld := c.followsSchedule() && !isOpen
	if c.spec == c.runs || isUnavailable || isHeld {
		return
	}
	if c.followsSchedule() && c.member.Wave > x.Waves[0] {
		x.inspect(c)
	}
	x.event(true, "rolls out", i, func(_ *world, c *cluster) {
		if c.followsSchedule() {
			c.from = c.runs
		}
		c.runs, c.age, c.watchedFor, c.isStale = c.spec, 0, -1, true
	})
}

// inspect compares the begin of a rollout with the truth about the earlier waves.
func (x *expansion) inspect(later *cluster) {
	x.expect(BadChangeStops, !later.spec.harms())
	last := x.Commits[x.from.commits-1]
	for _, e := range x.from.clusters {
		if e.member.Wave >= later.member.Wave || e.isGone || e.member.Passed {
			continue
		}
		x.expect(TroubleStops, !e.troubleLasts)
		reachesBoth := last.reaches(e.member.Wave) && last.reaches(later.member.Wave)
		if later.spec == later.git && reachesBoth && !e.git.harms() {
			x.expect(EarlierWavesFirst, e.runs == e.git && e.age >= soakTicks)
		}
	}
}

// pass lets an operator run the command that Drover prints, once all commits have arrived.
func (x *expansion) pass(i int) {
	w := x.from
	c := &w.clusters[i]
	allHaveArrived := int(w.commits) >= len(x.Commits) && w.isCalm()
	if !x.Operator || !allHaveArrived || c.spec.harms() {
		return
	}
	h := c.result.Hold
	x.event(c.result.NeedsOperator && h.IsGone, "is passed", i, func(_ *world, c *cluster) { c.member.PassesStops = true })
	by := slices.IndexFunc(w.clusters, func(e cluster) bool { return e.member.Name == h.Blocker && !e.isGone })
	if by >= 0 && w.clusters[by].result.Stops.Reason != wave.Open {
		x.event(true, "is passed", by, func(_ *world, c *cluster) { c.member.Passed = true })
	}
}

// outages stops and starts the manager of a canary. The explorations with outages have one canary.
func (x *expansion) outages(i int) {
	c := x.from.clusters[i]
	x.fault(Outages, c.member.Wave == x.Waves[0] && !c.hasNoManager, "loses its manager", i, func(_ *world, c *cluster) {
		x.forget(i, c)
		c.hasNoManager = true
	})
	x.event(c.hasNoManager, "has a manager again", i, func(_ *world, c *cluster) { c.hasNoManager, c.isStale = false, true })
}

// troubles begins and ends the problems that have nothing to do with a change. Only a watch notices a failed workload.
func (x *expansion) troubles(i int) {
	c := x.from.clusters[i]
	hasLater := c.member.Wave < x.Waves[len(x.Waves)-1]
	isFine := hasLater && !c.broken && !c.offline && !c.paused
	x.fault(Troubles, isFine, "fails", i, func(_ *world, c *cluster) {
		c.broken, c.isStale = true, c.isStale || c.result.Watched
	})
	x.fault(Troubles, isFine, "goes offline", i, func(_ *world, c *cluster) {
		c.offline, c.isStale = true, true
	})
	x.fault(Troubles, isFine, "is paused", i, func(_ *world, c *cluster) {
		c.paused, c.isStale = true, true
	})
	x.fault(Noise, isFine && c.result.Watched, "lacks a pod", i, func(_ *world, c *cluster) {
		c.isNoisy, c.isStale = true, true
	})
	// A commit that comes after its canary has left is one without a canary.
	mayVanish := c.member.Wave == x.Waves[0] && x.from.commits > 0 && x.from.isCalm()
	x.fault(Vanishing, mayVanish, "vanishes", i, func(_ *world, c *cluster) {
		c.isGone, c.member.Watch, c.result = true, wave.Watch{}, wave.Result{}
	})
	x.fault(Regrouping, mayVanish, "joins another fleet", i, func(_ *world, c *cluster) {
		c.isGone, c.isElsewhere, c.member.Watch, c.result = true, true, wave.Watch{}, wave.Result{}
	})
	x.event(hasLater && !isFine, "recovers", i, func(_ *world, c *cluster) {
		c.broken, c.offline, c.paused, c.troubleLasts, c.isStale = false, false, false, false, true
	})
}
