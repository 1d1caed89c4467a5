package waves

import (
	"maps"
	"slices"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

// keyWriter builds a text that is the same for states that behave the same.
type keyWriter struct {
	now   time.Time
	bytes []byte
	// ordered are the times of which only the order matters.
	ordered []time.Time
}

func (w world) key() string {
	k := &keyWriter{now: w.now, bytes: []byte{w.commits, w.lag, w.faults}}
	for i := range w.clusters {
		if c := &w.clusters[i]; c.isGone {
			k.flags(true, c.isElsewhere)
		} else {
			k.cluster(c, w)
		}
	}
	ranks := slices.CompactFunc(slices.SortedFunc(slices.Values(k.ordered), time.Time.Compare), time.Time.Equal)
	for _, t := range k.ordered {
		k.bytes = append(k.bytes, byte(slices.IndexFunc(ranks, t.Equal)))
	}
	return string(k.bytes)
}

func (k *keyWriter) cluster(c *cluster, w world) {
	m, watch := &c.member, &c.member.Watch
	k.bytes = append(k.bytes, byte(c.git), byte(c.spec), byte(c.runs), byte(c.from), byte(c.released), c.age, byte(c.watchedFor), c.edits)
	k.bytes = append(k.bytes, byte(watch.Last.Health), byte(len(watch.Last.Running)), byte(m.Record.Generation-c.stored.Generation))
	k.flags(c.isDue, c.broken, c.offline, c.paused, c.troubleLasts, c.isStale, c.isNoisy, c.hasShownHarm)
	k.flags(m.Current, m.Paused, m.Passed, m.PassesStops, watch.Revision == m.Record.Revision, watch.Last.NeedsOperator)
	k.flags(watch.Soaked, watch.Last.Waits, watch.Last.Complete, watch.Last.Watched, m.IsLater, m.IsLast)
	k.age(watch.CalmSince, soakTicks)
	k.age(watch.SoakingSince, soakTicks)
	k.age(watch.UnhealthySince, 1)
	k.age(watch.HealthyAt, 1)
	k.flags(watch.Last.At.Sub(watch.UnhealthySince) >= tick)
	for _, other := range w.clusters {
		k.flags(m.Record.ChangedAt.Sub(other.member.Record.GapAt) < soak)
	}
	k.record(&m.Record)
	k.record(&c.stored)
	if r := &c.report; r.Shard != "" {
		k.flags(c.hasNoManager, r.Waits, r.Complete, r.Watched, r.NeedsOperator, r.Soaked, r.IsDown, r.Asks != "")
		k.bytes = append(k.bytes, byte(r.Health), byte(len(r.Running)))
		k.age(r.HealthyAt, 1)
	}
}

func (k *keyWriter) record(r *wave.SettingsRecord) {
	k.flags(r.Failed, r.Unfinished, r.HasRun, r.Wait.Awaits != nil, r.Wait.Awaits != nil && *r.Wait.Awaits == 0)
	k.age(r.ChangedAt, soakTicks)
	k.age(r.GapAt, soakTicks)
	k.order(r.ChangedAt, r.GapAt)
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		f, stop := r.Fields[name], r.Wait.Stops[name]
		k.bytes = append(k.bytes, f.Value+","+f.Soaked+","+f.Previous+","+stop.By...)
		k.bytes = append(k.bytes, byte(stop.Kind))
		k.flags(f.IsDropped)
		k.order(f.Since, f.RejectedAt, f.RejectedFrom, f.Cleared, stop.At, stop.From)
	}
}

func (k *keyWriter) order(times ...time.Time) {
	k.ordered = append(append(k.ordered, time.Time{}), times...)
}

func (k *keyWriter) age(t time.Time, limit time.Duration) {
	k.flags(t.IsZero())
	k.bytes = append(k.bytes, byte(min(k.now.Sub(t)/tick, limit)))
}

func (k *keyWriter) flags(all ...bool) {
	var bits byte
	for i, set := range all {
		if set {
			bits |= 1 << i
		}
	}
	k.bytes = append(k.bytes, bits)
}
