package wave

import (
	"cmp"
	"slices"
	"time"
)

// Member is a control plane in a wave.
type Member struct {
	// Name is the namespace and the name.
	Name string
	Wave int64
	// Current is true if Record and Watch describe the current spec, and the Record is stored.
	Current bool
	Paused  bool
	// Passed is true if an operator has decided that later waves do not wait for the current revision.
	Passed bool
	// Ready is true if the control plane would begin a server as soon as the barrier opens.
	Ready  bool
	Record Record
	Watch  Watch
	// AskedAt is that of the last Standing.
	AskedAt time.Time
}

// See updates the Record and the Watch after an observation of a spec.
func (m *Member) See(spec Settings, generation int64, s Sighting, soak time.Duration) {
	r := m.Record.withWatch(m.Watch, s.At, soak).withSpec(spec, generation)
	m.Watch = m.Watch.see(s, r.Revision, soak)
	m.Record, m.Paused = r.withWatch(m.Watch, s.At, soak), false
}

// SeePaused updates the Record with the spec of a paused control plane. The soak time begins again after the pause.
func (m *Member) SeePaused(spec Settings, generation int64) {
	m.Record, m.Watch, m.Paused = m.Record.withSpec(spec, generation), Watch{}, true
}

// Standing is the result for one Member.
type Standing struct {
	// Hold is why the pending change may not begin. Hold is zero if the barrier is open, and without a pending change.
	Hold Hold
	// IsFirst is true if there is no earlier wave.
	IsFirst bool
	// AskedAt is since when the Member waits only for a last look at the earlier waves, zero otherwise.
	AskedAt time.Time
	// Watched is true while a later wave needs observations of the Member.
	Watched bool
	// Stops is what an operator has to decide about the Member before a later wave can begin, zero for nothing.
	Stops Hold
}

// Barrier has the rules between waves.
type Barrier struct {
	// Soak is how long each Member of the earlier waves must have been healthy.
	Soak time.Duration
	// Checks are asked in their order, see AllChecks.
	Checks []Check
}

// Judge returns the Standing of each Member.
func (b Barrier) Judge(members []Member, now time.Time) []Standing {
	out := make([]Standing, len(members))
	if len(members) == 0 {
		return out
	}
	first := slices.MinFunc(members, func(a, b Member) int { return cmp.Compare(a.Wave, b.Wave) }).Wave
	for i := range members {
		later := &members[i]
		out[i].IsFirst = later.Wave == first
		if !out[i].IsFirst && later.Watch.Last.Waits {
			b.judge(members, i, out, now)
		}
	}
	return out
}

// judge sets the Hold of one Member, and what that Member needs from the earlier waves.
func (b Barrier) judge(members []Member, i int, out []Standing, now time.Time) {
	later := &members[i]
	p := pair{later: later, soak: b.Soak, now: now, askedAt: cmp.Or(later.AskedAt, now), changes: changesOf(later)}
	var worst Hold
	var stale []int
	for k := range members {
		if p.earlier = &members[k]; p.earlier.Wave >= later.Wave {
			continue
		}
		h := p.hold(b.Checks)
		if h.Reason == LastLook {
			stale = append(stale, k)
		}
		out[k].Watched = out[k].Watched || p.needsWatch()
		if p.needsOperator(h.Reason) && (out[k].Stops.Reason == Open || h.isBefore(out[k].Stops)) {
			out[k].Stops = h
		}
		if h.Reason != Open && (worst.Reason == Open || h.isBefore(worst)) {
			worst = h
		}
	}
	out[i].Hold = worst
	if worst.Reason != LastLook || !later.Ready {
		return
	}
	out[i].AskedAt = p.askedAt
	for _, k := range stale {
		out[k].Watched = true
	}
}
