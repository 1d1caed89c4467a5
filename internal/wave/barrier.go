package wave

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// Member is a control plane in a wave.
type Member struct {
	// Name is the namespace and the name.
	Name string
	Wave int64
	// Current is true if Record and Watch describe the current spec, and the Record is stored.
	Current bool
	Paused  bool
	// Passed is true if an operator has decided that later waves do not wait for the current revision, and
	// PassesStops if nothing that the Member remembers holds its own current revision.
	Passed, PassesStops bool
	// Ready is true if the control plane would begin a server as soon as the barrier opens.
	Ready bool
	// IsLater is the opposite of the last Result.IsFirst.
	IsLater bool
	// IsLast is the last Result.IsLast.
	IsLast bool
	// Shard is the watch filter of the manager that observes the Member, empty for this manager. IsSilent is true if that
	// manager has not answered for model.FailureAfter.
	Shard    string
	IsSilent bool
	// Asks is the question of the Member's Report.
	Asks   string
	Record SettingsRecord
	Watch  Watch
}

func (m *Member) field(name string) Field { return m.Record.Fields[name] }

// provesToOthers reports whether a later wave relies on what the Member has soaked.
func (m *Member) provesToOthers() bool { return !m.IsLast && !m.Passed }

// See updates the Record and the Watch after an observation of a spec.
func (m *Member) See(spec Settings, s Sample, soak time.Duration) {
	m.Record.seeWatch(&m.Watch, s.At, soak, m.provesToOthers())
	m.seeSpec(spec, s.At, func(name string) bool {
		_, isPending := s.Running[name]
		return isPending && s.Waits
	})
	// A release has to soak on the workers too. Workers that have kept an older version for long hold no other change.
	if version := m.field(Version); s.Complete && s.WorkersLag != "" && version.Value != version.Soaked {
		s.Complete = false
		s.Detail = s.WorkersLag
	}
	m.Watch.see(s, m.Record.Revision, soak)
	m.Record.seeWatch(&m.Watch, s.At, soak, m.provesToOthers())
	m.Paused = false
}

// SeePaused updates the Record with the spec of a paused control plane. The soak time begins again after the pause.
func (m *Member) SeePaused(spec Settings, now time.Time) {
	fields := m.Record.Fields
	m.seeSpec(spec, now, func(name string) bool { return spec[name] != fields[name].Soaked })
	m.Watch = Watch{BlocksSince: cmp.Or(m.Watch.BlocksSince, now)}
	m.Paused = true
}

// Result is the result for one Member.
type Result struct {
	// Hold is why the pending change may not begin. Hold is zero if the barrier is open, and without a pending change.
	Hold Hold
	// NeedsOperator is true if the Hold needs a decision, and its Blocker can't ask for one.
	NeedsOperator bool
	// Wait is the next Record.Wait.
	Wait Wait
	// IsFirst is true if there is no earlier wave, and the Member remembers none.
	IsFirst bool
	// IsLast is true if there is no later wave.
	IsLast bool
	// Watched is true while a later wave needs observations of the Member.
	Watched bool
	// Stops is what an operator has to decide about the Member before a later wave can begin, zero for nothing.
	Stops Hold
}

// Barrier has the rules between waves.
type Barrier struct {
	// Soak is how long each Member of the earlier waves must have been healthy.
	Soak time.Duration
	// HasFleets is true if there are other fleets. A wave that a Member remembers may then be one of theirs.
	HasFleets bool
}

// Patience is how long a wait may last for one Member, or while no earlier Member soaks a change, before the wait needs an operator.
func (b Barrier) Patience() time.Duration { return 12*time.Hour + 3*b.Soak }

// Judge returns the Result of each Member.
func (b Barrier) Judge(members []Member, now time.Time) []Result {
	out, peers := make([]Result, len(members)), make([]*peer, len(members))
	e := newEarlier(b, members, now)
	for i := range members {
		peers[i] = &peer{Member: &members[i], result: &out[i]}
	}
	slices.SortStableFunc(peers, func(a, b *peer) int { return cmp.Compare(a.Wave, b.Wave) })
	added := 0
	for _, p := range peers {
		for ; peers[added].Wave < p.Wave; added++ {
			e.add(peers[added])
		}
		e.judge(p)
		p.result.IsLast = p.Wave == peers[len(peers)-1].Wave
	}
	watch(peers[:added], peers, now)
	return out
}

// judge sets the Result of one Member against the earlier waves.
func (e *earlier) judge(p *peer) {
	m, out := p.Member, p.result
	out.Wait = m.Record.Wait
	out.IsFirst = e.first == nil && len(out.Wait.Stops) == 0 && out.Wait.Awaits == nil
	pending := m.Watch.Last.Running
	if m.Paused {
		pending = m.Record.unsoaked()
	} else if !m.Watch.Last.Waits {
		return
	}
	out.Wait.Stops = e.stopsOf(m, pending)
	h := e.holdOfAll(m, pending, &out.Wait)
	if m.Paused {
		return
	}
	out.Hold = h
	isPlanned := slices.Contains([]Reason{Open, Resting, MayArrive}, h.Reason) || (h.Reason == LastLook && !m.Ready)
	out.Wait.Since = since(out.Wait.Since, e.now, !isPlanned)
	progress := e.soakedAt
	if by := e.byName[h.Blocker]; by != nil && !by.Watch.BlocksSince.IsZero() && by.Watch.BlocksSince.Before(progress) {
		progress = by.Watch.BlocksSince
	}
	out.Hold.IsOverdue = !isPlanned && min(e.now.Sub(out.Wait.Since), e.now.Sub(progress)) >= e.Patience()
	e.ask(p)
}

// holdOfAll returns the most urgent Hold of a Member, and updates Awaits.
func (e *earlier) holdOfAll(m *Member, pending Settings, w *Wait) Hold {
	var holds []Hold
	behind := e.withOlderVersion(m, pending)
	switch {
	case e.hasLostAwaitedWave(m, w.Awaits) && !m.PassesStops:
		for _, name := range slices.Sorted(maps.Keys(pending)) {
			h := e.holdOf(m, name, Stop{}) // another canary may have the value
			if h.IsGone {
				h = Hold{Reason: Alone, Wave: *w.Awaits, IsGone: true}
			}
			holds = append(holds, h)
		}
	case e.onTrial.precedes(m):
		w.Awaits = new(e.onTrial.Wave)
	case behind != nil:
		w.Awaits = new(behind.Wave)
	default:
		w.Awaits = nil
	}
	for _, name := range slices.Sorted(maps.Keys(w.Stops)) {
		if _, isPending := pending[name]; isPending && !m.PassesStops {
			holds = append(holds, e.holdOf(m, name, w.Stops[name]))
		}
	}
	if behind != nil {
		holds = append(holds, behind.hold(OlderVersion))
	}
	for r := Failing; r > Open; r-- {
		if p := e.holding[r]; p.precedes(m) && (r != MayArrive || !e.hasWaited(m)) {
			holds = append(holds, p.hold(r))
		}
	}
	return slices.MaxFunc(append(holds, Hold{}), func(a, b Hold) int { return cmp.Compare(a.Reason, b.Reason) })
}

// hasLostAwaitedWave reports whether the wave that a Member has waited for has no control plane any more.
//
// Example: canary and production get v2, and the canary is deleted before v2 has soaked. Production has stored that it
// awaits the canary's wave, so it does not become the first wave, and asks for an operator.
func (e *earlier) hasLostAwaitedWave(m *Member, awaits *int64) bool {
	if awaits == nil || *awaits >= m.Wave {
		return false
	}
	hasEarlier := e.holding[MayArrive].precedes(m)
	return !hasEarlier || e.first.Wave > *awaits
}

// hasWaited reports whether a commit has had the soak time to reach the earlier waves.
func (e *earlier) hasWaited(m *Member) bool { return e.now.Sub(m.Record.ChangedAt) >= e.Soak }

// ask decides who reports a Hold that does not end by itself. One canary asks for hundreds of later Members if it can.
func (e *earlier) ask(later *peer) {
	h := later.result.Hold
	// A stop needs a decision at once if the canary was rolled back after the later Member got its change. Otherwise,
	// the commit that ends the Hold may still be on its way, and has the soak time to arrive.
	stop := later.result.Wait.Stops[h.Field]
	isRollback := stop.Kind == Rejected && !stop.At.Before(later.Record.ChangedAt)
	needsCommit := h.Reason == Stopped || h.Reason == OlderVersion
	isDecided := needsCommit && (isRollback || e.hasWaited(later.Member))
	switch by := e.byName[h.Blocker]; {
	case h.IsGone:
		later.result.NeedsOperator = true
	case isDecided || h.IsOverdue:
		doesNotAsk := !by.Watch.Last.NeedsOperator && (!by.Current || !by.Watch.Last.Complete)
		later.result.NeedsOperator = by.Paused || by.IsSilent || (h.IsOverdue && doesNotAsk)
		if !by.Paused {
			by.result.Stops = h
			later.asksFor = h.Field
		}
	}
}

// watch sets what later waves need from the earlier peers. Both lists are sorted by wave.
func watch(earlier, all []*peer, now time.Time) {
	var waiting *Member
	asked := map[string]*Member{}
	asking, next := int64(math.MinInt64), len(all)-1
	for _, p := range slices.Backward(earlier) {
		for ; all[next].Wave > p.Wave; next-- {
			later := all[next]
			if later.Watch.Last.Waits && (waiting == nil || later.Record.ChangedAt.After(waiting.Record.ChangedAt)) {
				waiting = later.Member
			}
			asked[later.asksFor] = later.Member
			needsLook := later.Ready && slices.Contains([]Reason{LastLook, Unconfirmed}, later.result.Hold.Reason)
			if needsLook || later.Asks == Everyone {
				asking = max(asking, later.Wave)
			}
		}
		if waiting == nil || p.Passed {
			// The soak time of a value runs before a later wave asks for the value.
			isOnTrial := p.Watch.Last.Complete && len(p.Record.unsoaked()) > 0
			p.result.Watched = !p.Passed && p.Watch.Last.HasChecks && isOnTrial
			continue
		}
		isStale := asking > p.Wave && p.Watch.Soaked && now.Sub(p.Watch.HealthyAt) >= model.FailureAfter/2
		p.result.Watched = isStale || p.Watch.needsLook()
		for name, later := range asked {
			if p.rejects(name, later) && p.result.Stops.Reason == Open {
				p.result.Stops = p.stop(Rejected, name)
			}
		}
		if p.Watch.isDown() && p.precedes(waiting) {
			p.result.Stops = p.hold(Failing)
		}
	}
}
