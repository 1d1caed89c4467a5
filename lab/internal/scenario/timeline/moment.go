package timeline

import (
	"slices"
	"time"
)

// stampUnit is the resolution of the API server's time stamps.
const stampUnit = time.Second

// earliest is the first moment at which the change may have happened.
func (e Event) earliest() time.Time {
	if e.Since.IsZero() {
		return e.At
	}
	return e.Since
}

// moment words when a change happened.
func (e Event) moment() string {
	if from := e.earliest(); from.Before(e.At) {
		return "between " + clock(from) + " and " + clock(e.At)
	}
	return "at " + clock(e.At)
}

// order is the result of a comparison of two changes.
type order int

const (
	// untold means that either may have been the first.
	untold order = iota
	before
	// after includes one write that did both.
	after
)

// compare reports whether a certainly happened before or after b: by revision if both have one, and otherwise by the
// ranges of time in which they happened.
func compare(a, b Event) order {
	known := a.Revision != 0 && b.Revision != 0
	switch {
	case known && a.Revision < b.Revision:
		return before
	case known:
		return after
	case a.At.Before(b.earliest()):
		return before
	case b.At.Before(a.earliest()):
		return after
	default:
		return untold
	}
}

// Before reports whether e certainly happened before another event.
func (e Event) Before(other Event) bool { return compare(e, other) == before }

// Dated returns the events sorted by time, each with the shortest range [Since, At] in which the event can have
// happened. On a busy computer, observations are late. Therefore time stamps of the components take precedence: etcd's
// log for the removal of a member, and the API server's time stamp for a write. A change without a time stamp, such as
// a deletion, happened between the previous and the next write to the same cluster. Nodes are named as in Apart.
func Dated(events []Event) []Event {
	events = Apart(events)
	stamped := stampsOf(events)
	for i := range events {
		e := &events[i]
		switch {
		case e.Kind == LeaseRenewed:
			// At is the kubelet's own time.
		case e.Kind == MemberGone:
			dateRemoval(e, events)
		case !e.Written.IsZero():
			e.Since = maxTime(e.Since, e.Written)
			e.At = minTime(e.At, e.Written.Add(stampUnit))
		case e.Revision != 0:
			stamped.date(e)
		}
	}
	slices.SortStableFunc(events, func(a, b Event) int { return a.At.Compare(b.At) })
	return events
}

// dateRemoval takes the time from the first member that applied the removal. A member that joins later applies the
// removal again, long after the member has left the list.
func dateRemoval(gone *Event, events []Event) {
	from := gone.Since
	for _, e := range events {
		if e.Kind == MemberRemoved && e.Object == gone.Object && !e.At.Before(from) && !e.At.After(gone.At) {
			gone.Since, gone.At = e.At, e.At
		}
	}
}

// stamp means that the write with this revision happened at or after from, and before until.
type stamp struct {
	revision    int64
	from, until time.Time
}

type stamps []stamp

func stampsOf(events []Event) stamps {
	var out stamps
	for _, e := range events {
		if e.Revision == 0 || e.Written.IsZero() {
			continue
		}
		s := stamp{revision: e.Revision, from: e.Written, until: e.Written.Add(stampUnit)}
		if e.Kind == LeaseRenewed {
			// The kubelet sets the time in the Lease before sending the Lease.
			s.from = maxTime(s.from, e.At)
		}
		out = append(out, s)
	}
	return out
}

// date shortens the range of a change with the writes before and after the change.
func (s stamps) date(e *Event) {
	since := e.Since
	for _, other := range s {
		switch {
		case other.revision <= e.Revision:
			since = maxTime(since, other.from)
		default:
			e.At = minTime(e.At, other.until)
		}
	}
	// Without an earlier write, only the observation is known.
	if since.Before(e.At) {
		e.Since = since
	}
}

func maxTime(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func minTime(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}
