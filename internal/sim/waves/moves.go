package waves

import (
	"fmt"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

// Invariant is a promise of the barrier.
type Invariant string

// The invariants.
const (
	// BadChangeStops means that no cluster begins a bad change that an earlier wave was given.
	BadChangeStops Invariant = "a bad change stays in its first wave"
	// EarlierWavesFirst means that each earlier cluster has completed the commit, and has run it for the soak time.
	EarlierWavesFirst Invariant = "earlier waves have run the change for the soak time"
	// TroubleStops means that no cluster begins while an earlier cluster is unhealthy, offline or paused.
	TroubleStops Invariant = "a lasting problem of an earlier wave stops later waves"
	// NoWatchAtRest means that no cluster is watched unless a later wave waits.
	NoWatchAtRest Invariant = "no idle cluster is watched"
	// NoDeadEnd means that all commits can still take effect, without an operator's pass.
	NoDeadEnd Invariant = "the last commit reaches its clusters"
)

// Manager is the code under test.
type Manager struct {
	Checks []wave.Check
	// ForgetsRecords is a mistake for tests: a restart loses the Records.
	ForgetsRecords bool
}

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
	members := make([]wave.Member, len(w.clusters))
	for k, c := range w.clusters {
		members[k] = c.member
		members[k].Current = c.member.Current && c.edits == 0
		members[k].Ready = c.member.Watch.Last.Waits
	}
	for k, s := range (wave.Barrier{Soak: soakTicks * tick, Checks: x.manager.Checks}).Judge(members, now) {
		c := &w.clusters[k]
		c.isStale = c.isStale || (s.Watched && !c.standing.Watched)
		c.standing, c.member.AskedAt = s, s.AskedAt
	}
	x.moves = append(x.moves, move{w, what, i})
}

// fault adds a move that no path to the goal may rely on.
func (x *expansion) fault(possible bool, what string, i int, change func(*world, *cluster)) {
	x.event(possible && x.from.faults > 0, what, i, func(w *world, c *cluster) {
		w.faults--
		change(w, c)
	})
}

func (x *expansion) expand(w world) {
	x.from, x.moves, x.violated = w, x.moves[:0], x.violated[:0]
	x.event(x.mayCommit(), "commit", fleet, x.commit)
	x.event(x.mayTick(), "time passes", fleet, passTime)
	x.fault(true, "the manager restarts", fleet, x.restart)
	for i, c := range w.clusters {
		x.event(c.isDue, "gets the commit", i, func(_ *world, c *cluster) { c.isDue = false; c.edit(c.git) })
		// A tool rolls back after a failure or a timeout, so also before the rollout has begun.
		isSeen := c.edits == 0 || x.allowsGap()
		isTools := c.git == Bad && !c.isDue && isSeen && c.standing.IsFirst
		x.event(isTools && c.spec == Bad, "is rolled back", i, func(_ *world, c *cluster) { c.hasShownHarm = true; c.edit(c.released) })
		x.event(isTools && c.spec == Bad && c.released != Old, "is rolled back twice", i, func(_ *world, c *cluster) { c.edit(Old) })
		x.event(isTools && c.spec != Bad && x.Retries, "is tried again", i, func(_ *world, c *cluster) { c.edit(Bad) })
		x.event(c.isStale, "is reconciled", i, func(_ *world, c *cluster) { x.reconcile(i, c) })
		x.rollOut(i)
		x.troubles(i)
		x.expect(NoWatchAtRest, !c.standing.Watched || w.any(func(c cluster) bool { return c.member.Watch.Last.Waits }))
	}
}

// mayCommit states an assumption: a correction follows a harm that has shown in a canary.
func (x *expansion) mayCommit() bool {
	w := x.from
	if int(w.commits) == len(x.Commits) || w.any(func(c cluster) bool { return c.isDue || c.isStale }) {
		return false
	}
	return x.Commits[w.commits].Value != Corrected || w.any(func(c cluster) bool { return c.hasShownHarm })
}

// allowsGap states an assumption. If the manager has seen neither a change nor its rollback, the next commit has
// to reach all clusters.
func (x *expansion) allowsGap() bool {
	isPartial := func(c Commit) bool { return !c.reaches(x.Waves[0]) || !c.reaches(x.Waves[len(x.Waves)-1]) }
	return !slices.ContainsFunc(x.Commits, isPartial)
}

func (w world) any(matches func(cluster) bool) bool { return slices.ContainsFunc(w.clusters, matches) }

func (c *cluster) edit(v Value) {
	if v == Bad && c.spec != Bad {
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
		if c := &w.clusters[i]; commit.reaches(c.member.Wave) {
			c.git, c.isDue = commit.Value, true
		}
	}
}

func (c Commit) reaches(wave int64) bool { return c.First <= wave && wave <= c.Last }

// mayTick states two assumptions. A reconcile is much shorter than a tick. A commit reaches all clusters within the soak
// time, unless the commit changes the version.
func (x *expansion) mayTick() bool {
	isLate := x.from.lag+1 >= soakTicks && (x.Kind != Version || x.from.commits > 1)
	return !x.from.any(func(c cluster) bool { return c.isStale || (c.isDue && isLate) })
}

func passTime(w *world, _ *cluster) {
	if w.lag = min(w.lag+1, soakTicks); !w.any(func(c cluster) bool { return c.isDue }) {
		w.lag = 0
	}
	for i := range w.clusters {
		c := &w.clusters[i]
		for _, t := range c.times() {
			if !t.IsZero() && now.Sub(*t) < soakTicks*tick {
				*t = t.Add(-tick)
			}
		}
		c.age = min(c.age+1, soakTicks)
		c.troubleLasts = c.broken || c.offline || c.paused
		c.isStale = c.standing.Watched
		if !c.standing.Watched {
			c.watchedFor = -1
		} else if c.watchedFor >= 0 {
			c.watchedFor = min(c.watchedFor+1, soakTicks)
		}
	}
}

func (x *expansion) restart(w *world, _ *cluster) {
	for i := range w.clusters {
		c := &w.clusters[i]
		c.edits = min(c.edits+uint8(c.member.Record.Generation-c.stored.Generation), 2)
		c.member = wave.Member{Name: c.member.Name, Wave: c.member.Wave, Record: c.stored}
		c.watchedFor, c.isStale = -1, true
		if x.manager.ForgetsRecords {
			c.stored, c.edits = wave.NewRecord(x.settings(i, c.runs), 0), 0
			c.member.Record = c.stored
		}
	}
}

func (x *expansion) reconcile(i int, c *cluster) {
	c.isStale = false
	m := &c.member
	if c.paused {
		m.SeePaused(x.settings(i, c.spec), m.Record.Generation+int64(c.edits))
		m.Current, c.edits, c.watchedFor = false, 0, -1
		return
	}
	s := wave.Sighting{At: now, Waits: c.needsTurn(), Complete: c.spec == c.runs, Watched: c.standing.Watched, Running: x.running(i, c)}
	switch {
	case c.offline:
		s.Health = wave.Unreachable
	case !s.Watched:
		s.Health = wave.NotChecked
	case c.isUnhealthy():
		s.Health, c.hasShownHarm = wave.Unhealthy, c.hasShownHarm || c.spec == Bad && s.Complete
	default:
		s.Health = wave.Healthy
	}
	if c.watchedFor = max(c.watchedFor, 0); s.Health != wave.Healthy {
		c.watchedFor = -1
	}
	s.HealthyFor = time.Duration(max(c.watchedFor, 0)) * tick
	m.See(x.settings(i, c.spec), m.Record.Generation+int64(c.edits), s, soakTicks*tick)
	m.Current, c.edits, c.stored = true, 0, m.Record
}

// rollOut lets a cluster begin. A revert does not ask the barrier.
func (x *expansion) rollOut(i int) {
	c := &x.from.clusters[i]
	isOpen := c.member.Watch.Last.Waits && c.standing.Hold.Reason == wave.Open
	if c.spec == c.runs || c.isStale || c.paused || c.offline || (c.needsTurn() && !isOpen) {
		return
	}
	if c.needsTurn() {
		x.inspect(c)
	}
	x.event(true, "rolls out", i, func(_ *world, c *cluster) {
		if c.needsTurn() {
			c.from = c.runs
		}
		c.runs, c.age, c.watchedFor, c.isStale = c.spec, 0, -1, true
	})
}

// inspect compares the begin of a rollout with the truth about the earlier waves.
func (x *expansion) inspect(later *cluster) {
	last := x.Commits[x.from.commits-1]
	for _, e := range x.from.clusters {
		if e.member.Wave >= later.member.Wave {
			continue
		}
		x.expect(TroubleStops, !e.troubleLasts)
		x.expect(BadChangeStops, later.spec != Bad)
		if later.spec == last.Value && last.reaches(e.member.Wave) {
			x.expect(EarlierWavesFirst, e.runs == last.Value && e.age >= soakTicks)
		}
	}
}

// troubles begins and ends the problems that have nothing to do with a change. Only a watch notices a failed workload.
func (x *expansion) troubles(i int) {
	c := x.from.clusters[i]
	hasLater := c.member.Wave < x.Waves[len(x.Waves)-1]
	isFine := hasLater && !c.broken && !c.offline && !c.paused
	x.fault(isFine, "fails", i, func(_ *world, c *cluster) { c.broken, c.isStale = true, c.isStale || c.standing.Watched })
	x.fault(isFine, "goes offline", i, func(_ *world, c *cluster) { c.offline, c.isStale = true, true })
	x.fault(isFine, "is paused", i, func(_ *world, c *cluster) { c.paused, c.isStale = true, true })
	x.event(hasLater && !isFine, "recovers", i, func(_ *world, c *cluster) {
		c.broken, c.offline, c.paused, c.troubleLasts, c.isStale = false, false, false, false, true
	})
}
