package wave

import (
	"cmp"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/version"
)

// freshFor is the greatest age of the last look at a control plane that has been healthy for the soak time.
const freshFor = time.Minute

// Check is one condition that a control plane of an earlier wave must meet.
type Check struct {
	Reason Reason
	// One of the two functions is set. fails is about the control plane, and rejects is about one changed field.
	fails   func(*pair) bool
	rejects func(Field, change, *pair) bool
}

// AllChecks returns the checks in the order of their Reasons.
func AllChecks() []Check {
	return []Check{
		{Reason: Withdrawn, rejects: func(f Field, c change, _ *pair) bool { return f.hasWithdrawn(c.to) }},
		{Reason: RolledBack, rejects: isRolledBack},
		{Reason: Corrected, fails: func(p *pair) bool { return p.missingCorrection() != "" }},
		{Reason: Gap, rejects: func(_ Field, _ change, p *pair) bool { return p.earlier.Record.HasGap }},
		{Reason: Failing, fails: (*pair).isFailing},
		{Reason: Unstable, fails: func(p *pair) bool { return p.earlier.Watch.Setbacks == maxSetbacks }},
		{Reason: Paused, fails: func(p *pair) bool { return p.earlier.Paused }},
		{Reason: Offline, fails: (*pair).isOffline},
		{Reason: OlderVersion, rejects: func(f Field, c change, _ *pair) bool { return c.field == Version && isBetween(f.Value, c) }},
		{Reason: NotObserved, fails: func(p *pair) bool { return !p.earlier.Current }},
		{Reason: Incomplete, fails: func(p *pair) bool { return !p.earlier.Watch.Last.Complete }},
		{Reason: Soaking, fails: func(p *pair) bool { return !p.earlier.Watch.Soaked }},
		{Reason: MayArrive, fails: func(p *pair) bool { return !p.hasWaited() }},
		{Reason: LastLook, fails: func(p *pair) bool { return p.askedAt.Sub(p.earlier.Watch.HealthyAt) > freshFor }},
	}
}

// change is a field in which the servers of a control plane differ from its spec.
type change struct{ field, from, to string }

// changesOf returns the pending changes of a Member, sorted by field.
func changesOf(m *Member) []change {
	var out []change
	for name, from := range m.Watch.Last.Running {
		out = append(out, change{name, from, m.Record.Fields[name].Value})
	}
	slices.SortFunc(out, func(a, b change) int { return cmp.Compare(a.field, b.field) })
	return out
}

// isRolledBack reports whether the earlier field has returned to a value without the later field. The check is for
// clusters that have different values for one change, such as the name of the cluster in a file.
func isRolledBack(earlier Field, c change, p *pair) bool {
	if c.field == Restart { // a request that is removed after its rollout is no rollback
		return false
	}
	later := p.later.Record.Fields[c.field]
	isSameChange := earlier.hasReturnedLike(later) || (earlier.isRetry() && !later.Returned)
	isRevertedInBoth := later.known(earlier.Previous).WasUndone
	return earlier.Returned && !isSameChange && !isRevertedInBoth
}

// isBetween reports whether a version has yet to make a change. A version before the change belongs to another series.
func isBetween(text string, c change) bool {
	v, err := version.Parse(text)
	from, fromErr := version.Parse(c.from)
	to, toErr := version.Parse(c.to)
	return cmp.Or(err, fromErr, toErr) == nil && v.Compare(from) >= 0 && v.Compare(to) < 0
}

// pair is a Member with a pending change, and a Member of an earlier wave.
type pair struct {
	earlier, later *Member
	changes        []change
	soak           time.Duration
	now, askedAt   time.Time
}

// hold returns the result of the first check that fails, zero if there is none.
func (p *pair) hold(checks []Check) Hold {
	e := p.earlier
	for _, check := range checks {
		// A pass may be left from an earlier commit, and the next commit ends it only on its arrival.
		if e.Passed && check.Reason != MayArrive {
			continue
		}
		h := Hold{Reason: check.Reason, Blocker: e.Name, Wave: e.Wave, Revision: e.Record.Revision}
		if check.fails != nil {
			if check.fails(p) {
				h.Detail = p.detail(check.Reason)
				return h
			}
			continue
		}
		for _, c := range p.changes {
			if f := e.Record.Fields[c.field]; f.Value != c.to && check.rejects(f, c, p) {
				h.Detail = c.field
				return h
			}
		}
	}
	return Hold{}
}

// detail returns the Detail of a Hold.
func (p *pair) detail(r Reason) string {
	switch r {
	case Corrected:
		return p.missingCorrection()
	case Failing, Incomplete:
		return p.earlier.Watch.Last.Detail
	case Unstable:
		return p.earlier.Watch.Last.LastRestart
	default:
		return ""
	}
}

// missingCorrection returns a field that has changed in the earlier Member after a failure of the pending change, and
// not in the later Member. The result is empty for none.
func (p *pair) missingCorrection() string {
	for _, c := range p.changes {
		failed := p.earlier.Record.Fields[c.field]
		if hasMovedOn := failed.Value == c.from; hasMovedOn {
			continue
		}
		if i := slices.IndexFunc(failed.Corrections, p.lacks); i >= 0 {
			return failed.Corrections[i]
		}
	}
	return ""
}

// lacks reports whether the later Member lacks the last change of a field of the earlier Member. Any pending value
// that the earlier Member has never had counts as that change, because each cluster may have its own values.
func (p *pair) lacks(name string) bool {
	earlier, later := p.earlier.Record.Fields[name], p.later.Record.Fields[name]
	_, isPending := p.later.Watch.Last.Running[name]
	mayBeOwn := isPending && earlier.indexOf(later.Value) < 0
	return earlier.Value != later.Value && !mayBeOwn && !earlier.hasReturnedLike(later)
}

// isFailing ignores the health during a rollout, because a server that restarts or joins is not healthy.
func (p *pair) isFailing() bool {
	s := &p.earlier.Watch.Last
	return s.Health != Unreachable && (s.NeedsOperator || (s.Complete && s.Health == Unhealthy))
}

// isOffline ignores the planned outage of a rollout that restarts its only server.
func (p *pair) isOffline() bool {
	s := &p.earlier.Watch.Last
	return s.Health == Unreachable && (s.Complete || s.NeedsOperator)
}

// hasWaited reports whether a commit has had the soak time to reach the earlier waves.
func (p *pair) hasWaited() bool { return p.now.Sub(p.later.Watch.WaitsSince) >= p.soak }

// needsWatch reports whether the earlier Member has yet to show that it is healthy.
func (p *pair) needsWatch() bool {
	w := &p.earlier.Watch
	return !p.earlier.Passed && w.Last.Complete && (!w.Soaked || w.Last.Health == Unreachable)
}

// needsOperator reports whether a Reason does not end by itself. The earlier Member's own verdict covers its rollout,
// its servers, a hold and a lost connection.
func (p *pair) needsOperator(r Reason) bool {
	w := &p.earlier.Watch
	switch r {
	case Withdrawn, RolledBack, Unstable:
		return true
	case Corrected, Gap, OlderVersion: // a commit may still be on its way
		return p.hasWaited()
	case Failing:
		return !w.UnhealthySince.IsZero() && p.now.Sub(w.UnhealthySince) >= model.FailureAfter
	default:
		return false
	}
}
