package waves

import (
	"maps"
	"slices"
	"strings"

	"github.com/drover-project/drover/internal/wave"
)

// key returns the same text for states that behave the same.
func (w world) key() string {
	b := []byte{w.commits, w.lag, w.faults}
	for i := range w.clusters {
		c := &w.clusters[i]
		r, watch := c.member.Record, c.member.Watch
		b = append(b, byte(c.git), byte(c.spec), byte(c.runs), byte(c.from), byte(c.released), c.age, byte(c.watchedFor), c.edits)
		b = append(b, byte(watch.Last.Health), byte(watch.Setbacks), byte(watch.Last.HealthyFor/tick))
		b = append(b, flags(c.isDue, c.broken, c.offline, c.paused, c.troubleLasts, c.isStale, c.member.Current, c.member.Paused))
		b = append(b, flags(watch.Soaked, watch.Last.Waits, watch.Last.Complete, watch.Revision == r.Revision, watch.Last.Watched, c.hasShownHarm))
		for _, t := range c.times() {
			b = append(b, byte(min(now.Sub(*t)/tick, soakTicks+1)))
		}
		for _, name := range slices.Sorted(maps.Keys(watch.Last.Running)) {
			b = append(b, name[:1]+watch.Last.Running[name]...)
		}
		b = append(b, byte(min(r.Generation-c.stored.Generation, 2)))
		b = appendRecord(appendRecord(b, r), c.stored)
	}
	return string(b)
}

// appendRecord leaves out the numbers of revisions, because only their order matters.
func appendRecord(b []byte, r wave.Record) []byte {
	b = append(b, flags(r.Failed, r.Unfinished, r.HasGap, r.Worked == 0, r.Worked == r.Revision))
	names := slices.Sorted(maps.Keys(r.Fields))
	for _, name := range names {
		f := r.Fields[name]
		b = append(b, flags(f.Returned, f.Revision <= r.Worked, f.Revision == r.Revision))
		b = append(b, f.Value+"/"+f.Previous+"/"+strings.Join(f.Corrections, "/")...)
		for _, k := range f.Known {
			isFollowed := func(other string) bool { return other != name && r.Fields[other].Revision > k.FailedIn }
			isSuspect := k.Value == f.Value && k.FailedIn >= r.Worked
			b = append(append(b, k.Value...), flags(k.HasLasted, k.WasUndone, k.FailedIn > 0, isSuspect, slices.ContainsFunc(names, isFollowed)))
		}
	}
	return append(b, '|')
}

func flags(all ...bool) byte {
	var bits byte
	for i, set := range all {
		if set {
			bits |= 1 << i
		}
	}
	return bits
}
