package wave

import (
	"maps"
	"slices"
	"time"
)

// Wait is what a control plane remembers about the earlier waves, so that no barrier opens because a canary is gone.
type Wait struct {
	// Stops has the fields in question.
	Stops map[string]Stop `json:"stops,omitempty"`
	// Awaits is the first wave in which a change has yet to soak, nil for none.
	Awaits *int64 `json:"awaits,omitzero"`
	// Since is when the wait began, zero during a wait that is planned.
	Since time.Time `json:"since,omitzero"`
}

// WithoutNames returns the Wait with the same Stops, of which those of hidden canaries have no name.
func (w Wait) WithoutNames(isHidden func(canary string) bool) Wait {
	w.Stops = maps.Clone(w.Stops)
	for name, stop := range w.Stops {
		if isHidden(stop.By) {
			stop.By = ""
			w.Stops[name] = stop
		}
	}
	return w
}

// Stop is why a change of one field may not begin.
type Stop struct {
	Kind Kind `json:"kind"`
	// By is the canary, empty if it is in another fleet now. At and From are RejectedAt and RejectedFrom for the Kind
	// Rejected. Otherwise, From is zero.
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	From time.Time `json:"from,omitzero"`
}

// Kind is what has happened to a canary. The values are stored, and a higher one replaces a lower one.
type Kind int

// The kinds.
const (
	// Failed ends when the canary has soaked again.
	Failed Kind = iota + 1
	// Dropped means that the canary had the value of the later control plane, and gave it up before it had soaked.
	Dropped
	// Missed means that the canary had a spec which Drover did not see, and which may have been bad.
	Missed
	// Rejected means that the canary has rolled back or corrected a value of the field. That stops any value of the
	// later control plane, because a list may still contain the bad item.
	Rejected
)

// replaces reports whether a Stop counts instead of an old one. What a canary shows now counts even with an earlier time,
// because the Offset of its shard may have been corrected.
func (s Stop) replaces(old Stop) bool {
	if s.Kind != old.Kind {
		return s.Kind > old.Kind
	}
	isBack := old.By == "" && s.At.Equal(old.At)
	return s.By == old.By || s.At.After(old.At) || isBack
}

// stopsOf returns the stored Stops that still hold, with the new ones.
func (e *earlier) stopsOf(m *Member, pending Settings) map[string]Stop {
	var stops map[string]Stop
	add := func(name string, stop Stop) {
		if stop.replaces(stops[name]) {
			if stops == nil {
				stops = map[string]Stop{}
			}
			stops[name] = stop
		}
	}
	for name, stop := range m.Record.Wait.Stops {
		if !e.hasEnded(stop) {
			add(name, stop)
		}
	}
	for name := range pending {
		f := m.Record.Fields[name]
		// Failed: both have v2, and the canary becomes unhealthy while m waits.
		if p := e.holding[Failing]; p.precedes(m) && stops[name].Kind == 0 {
			add(name, Stop{Kind: Failed, By: p.Name, At: e.now})
		}
		// Dropped: the canary went from v2 to v3 before v2 had soaked, and m asks for v2.
		if p := e.dropped[setting{name, f.Value}]; p != nil {
			add(name, Stop{Kind: Dropped, By: p.Name, At: p.field(name).Since})
		}
		// Missed: the manager was down while the canary got two edits, and the canary lacks the v2 that m asks for. The
		// edits may have been v2 and its rollback.
		for _, p := range e.gaps {
			if m.Record.ChangedAt.Sub(p.Record.GapAt) < e.Soak && p.field(name).Value != f.Value {
				add(name, Stop{Kind: Missed, By: p.Name, At: p.Record.GapAt})
			}
		}
		// Rejected: the canary went from the list [a] to [a, bad] and back, and m asks for [a, bad, c]. No canary had that
		// value, but it may contain what was rejected.
		if p := e.rejected[name]; p != nil && p.rejects(name, m) {
			add(name, Stop{Kind: Rejected, By: p.Name, At: p.field(name).RejectedAt, From: p.field(name).RejectedFrom})
		}
	}
	return stops
}

// hasEnded reports whether the canary of a stored Stop was passed, or has recovered from a failure. A Stop outlives its
// canary.
func (e *earlier) hasEnded(stop Stop) bool {
	by := e.canaryOf(stop)
	if by == nil {
		return false
	}
	hasRecovered := stop.Kind == Failed && by.reason < Resting
	return by.Passed || hasRecovered
}

// canaryOf returns the canary of a Stop. The result is nil if the canary is gone, also if a new one has its name.
func (e *earlier) canaryOf(stop Stop) *peer {
	if by := e.byName[stop.By]; by != nil && !by.Record.Created.After(stop.At) {
		return by
	}
	return nil
}

// rejects reports whether the peer has a rejection of a field that concerns a later Member.
//
// Example: the canary got v2 at 10:00 and was rolled back. That does not concern a Member that was created after 10:00,
// or that has withdrawn or completed a change of the field since.
func (p *peer) rejects(name string, later *Member) bool {
	from := p.field(name).RejectedFrom
	return !from.IsZero() && !from.Before(later.field(name).Cleared) && !from.Before(later.Record.Created)
}

// holdOf returns why a Stop holds. The result is zero if a canary has soaked the value.
func (e *earlier) holdOf(m *Member, name string, stop Stop) Hold {
	by, wanted := e.canaryOf(stop), setting{name, m.field(name).Value}
	if p := e.dropped[wanted]; p != nil {
		return p.stop(Dropped, name)
	}
	if stop.Kind == Failed && by != nil {
		return by.hold(max(by.reason, Soaking))
	}
	h := by.stop(stop.Kind, name)
	h.Blocker = stop.By
	for _, p := range []*peer{by, e.latest[wanted]} {
		if p == nil || p.field(name).Value != wanted.value || p.field(name).Since.Before(stop.At) {
			continue
		}
		h.Detail = p.missingCorrection(m, stop)
		if h.Detail == "" {
			return p.hold(p.reason)
		}
	}
	return h
}

// missingCorrection returns a field that the peer has changed since a rejection, and in which a later Member differs.
//
// Example: the canary has rejected a file, and then soaks it together with a new argument. A Member that asks for the
// file without the argument stays stopped, because the argument may be what makes the file work.
func (p *peer) missingCorrection(later *Member, stop Stop) string {
	for _, name := range slices.Sorted(maps.Keys(p.Record.Fields)) {
		mayCorrect := stop.Kind >= Missed && name != Restart && !p.field(name).Since.Before(stop.At)
		if mayCorrect && p.field(name).Value != later.field(name).Value {
			return name
		}
	}
	return ""
}
