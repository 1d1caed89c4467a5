package wave

import (
	"cmp"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// peer is a Member as later waves see it.
type peer struct {
	*Member
	result *Result
	// reason is why the Member holds every later change, Open for no reason.
	reason Reason
	// asksFor is the field about which the Member waits for a decision, empty for none.
	asksFor string
}

type setting struct{ field, value string }

// earlier summarizes the waves so far, so that no later Member has to be compared with each earlier one.
type earlier struct {
	Barrier
	now    time.Time
	byName map[string]*peer
	// holding has the oldest peer for each Reason, and versions for each version.
	holding  map[Reason]*peer
	versions map[string]*peer
	// first is of the first wave, and onTrial of the first wave with a change that has not soaked.
	first, onTrial *peer
	// soakedAt is the last progress.
	soakedAt time.Time
	// oldestWait is the earliest ChangedAt of the Members that may be held.
	oldestWait time.Time
	// gaps are the peers that have missed a spec which may belong to the change of such a Member.
	gaps []*peer
	// rejected has, for each field, the peer that was the last to get a value which it then rejected.
	rejected map[string]*peer
	// dropped has the last peer that gave up a value before it had soaked, and latest the last one that got a value and
	// may soak it.
	dropped, latest map[setting]*peer
}

// newEarlier returns the summary of no wave.
func newEarlier(b Barrier, members []Member, now time.Time) *earlier {
	e := &earlier{
		Barrier: b, now: now, oldestWait: now, byName: map[string]*peer{}, holding: map[Reason]*peer{}, versions: map[string]*peer{},
		rejected: map[string]*peer{}, dropped: map[setting]*peer{}, latest: map[setting]*peer{},
	}
	for i := range members {
		if m := &members[i]; (m.Paused || m.Watch.Last.Waits) && m.Record.ChangedAt.Before(e.oldestWait) {
			e.oldestWait = m.Record.ChangedAt
		}
	}
	return e
}

// add adds a peer, whose own Result is complete, to the summary.
func (e *earlier) add(p *peer) {
	e.byName[p.Name] = p
	e.first = cmp.Or(e.first, p)
	// Even a peer that an operator has passed holds a new change for the soak time. Example: the canary was passed with
	// v2. The commit with v3 reaches production first, while the canary still has v2 and its pass. Production must wait:
	// when v3 arrives at the canary, the pass ends, and v3 has to soak.
	e.holding[MayArrive] = older(e.holding[MayArrive], p)
	if p.Passed {
		return
	}
	r := &p.Record
	p.reason = p.reasonAt(e.now)
	e.holding[p.reason] = older(e.holding[p.reason], p)
	e.versions[r.Fields[Version].Value] = older(e.versions[r.Fields[Version].Value], p)
	if e.onTrial == nil && len(r.unsoaked()) > 0 {
		e.onTrial = p
	}
	if r.SoakedAt.After(e.soakedAt) {
		e.soakedAt = r.SoakedAt
	}
	// A record keeps its last gap permanently. Only gaps since the soak time before a change concern that change.
	if !r.GapAt.IsZero() && e.oldestWait.Sub(r.GapAt) < e.Soak {
		e.gaps = append(e.gaps, p)
	}
	isStopped := p.result.Hold.Reason >= Alone
	for name, f := range r.Fields {
		if has := (setting{name, f.Value}); !isStopped && f.Since.After(e.latest[has].since(name)) {
			e.latest[has] = p
		}
		if had := (setting{name, f.Previous}); f.IsDropped && !f.Since.Before(e.dropped[had].since(name)) {
			e.dropped[had] = p
		}
		if last := e.rejected[name]; last == nil || f.RejectedFrom.After(last.field(name).RejectedFrom) {
			e.rejected[name] = p
		}
	}
}

func (p *peer) since(name string) time.Time {
	if p == nil {
		return time.Time{}
	}
	return p.field(name).Since
}

// older returns the peer that was created first. a may be nil. Among peers of one age it prefers the first wave, and
// there the last name: rollout slots go by name, so that peer completes last, and a wait that names it changes least.
func older(a, b *peer) *peer {
	if a == nil || cmp.Or(b.Record.Created.Compare(a.Record.Created), cmp.Compare(b.Wave, a.Wave), cmp.Compare(a.Name, b.Name)) < 0 {
		return b
	}
	return a
}

// precedes reports whether the peer exists, and was created before the change of a later Member.
func (p *peer) precedes(later *Member) bool {
	return p != nil && !p.Record.Created.After(later.Record.ChangedAt)
}

// reasonAt returns why the peer holds every later change, Open if it does not.
func (p *peer) reasonAt(now time.Time) Reason {
	w := &p.Watch
	switch {
	case p.Paused:
		return Paused
	case w.isFailing():
		return Failing
	case p.IsSilent:
		return Silent
	case !p.Current:
		return NotObserved
	case !w.Last.Complete && (w.Last.Rests || p.result.Hold.Blocks()):
		return Resting
	case !w.Last.Complete:
		return Incomplete
	case !w.Soaked, w.MayLoop:
		return Soaking
	case now.Sub(w.HealthyAt) < model.FailureAfter:
		return Open
	case w.needsLook():
		return Unconfirmed
	default:
		return LastLook
	}
}

// withOlderVersion returns a peer that has yet to get the version of a later Member, nil for none. A peer with a
// version before that of the later servers belongs to another series.
//
// Example: production goes from v1.35 to v1.36. A canary with v1.35 holds production until it has v1.36. A canary with
// v1.34 is not asked for that version.
func (e *earlier) withOlderVersion(later *Member, pending Settings) *peer {
	from, fromErr := version.Parse(pending[Version])
	to, toErr := version.Parse(later.field(Version).Value)
	var found *peer
	for text, p := range e.versions {
		v, err := version.Parse(text)
		isBetween := cmp.Or(err, fromErr, toErr) == nil && v.Compare(from) >= 0 && v.Compare(to) < 0
		if isBetween && p.precedes(later) {
			found = older(found, p)
		}
	}
	return found
}
