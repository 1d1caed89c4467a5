package waves

import (
	"reflect"
	"time"

	"github.com/drover-project/drover/internal/wave"
)

// Manager contains mistakes around the code under test, for tests of the explorer. The zero value makes none.
type Manager struct {
	// Distorts changes what the barrier is told about a Member. The function must not write to the maps of the Member.
	Distorts func(*wave.Member)
	// Ignores is a Reason in spite of which a cluster begins.
	Ignores wave.Reason
	// ForgetsRecords lets a restart lose the Records.
	ForgetsRecords bool
	// TrustsOldReports takes the health in a Report for the present one.
	TrustsOldReports bool
}

// judge lets each manager that runs ask the barrier.
func (x *expansion) judge(w *world) {
	isFirst := func(c *cluster) bool { return x.Shards && c.member.Wave == x.Waves[0] }
	x.judgeAs(w, func(c *cluster) bool { return !isFirst(c) })
	if x.Shards {
		x.judgeAs(w, func(c *cluster) bool { return isFirst(c) && !c.hasNoManager })
	}
}

// judgeAs asks the barrier as the manager of some clusters, and wakes them as the queue does.
func (x *expansion) judgeAs(w *world, isOwn func(*cluster) bool) {
	var members []wave.Member
	var present []*cluster
	for i := range w.clusters {
		if c := &w.clusters[i]; !c.isGone {
			m := c.member
			m.Current, m.Ready = m.Current && c.edits == 0, m.Watch.Last.Waits
			if !isOwn(c) {
				m = x.reported(c, w.now)
			}
			m.Record.Wait = m.Record.Wait.WithoutNames(func(canary string) bool {
				return w.any(func(e cluster) bool { return e.isElsewhere && e.member.Name == canary })
			})
			if x.manager.Distorts != nil {
				x.manager.Distorts(&m)
			}
			members, present = append(members, m), append(present, c)
		}
	}
	for i, s := range (wave.Barrier{Soak: soak}).Judge(members, w.now) {
		c := present[i]
		if !isOwn(c) {
			continue
		}
		s.Wait.Since = time.Time{} // the model has no overdue waits
		watchBegins := s.Watched && !c.result.Watched
		c.isStale = c.isStale || watchBegins || !reflect.DeepEqual(s.Wait, c.member.Record.Wait)
		c.result, c.member.Record.Wait, c.member.IsLater, c.member.IsLast = s, s.Wait, !s.IsFirst, s.IsLast
		c.report.Asks = ""
		if s.Hold.Reason == wave.LastLook || s.Hold.Reason == wave.Unconfirmed {
			c.report.Asks = wave.Everyone
		}
	}
}

// reported returns a cluster as the other shard sees it. A Report arrives at once.
func (x *expansion) reported(c *cluster, now time.Time) wave.Member {
	r, isRecorded := c.report, c.edits == 0 && c.member.Record.Generation == c.stored.Generation
	m := wave.Member{
		Name: c.member.Name, Wave: c.member.Wave, Shard: r.Shard, Current: isRecorded, Paused: c.paused,
		Passed: c.member.Passed && isRecorded, PassesStops: c.member.PassesStops,
	}
	var offset wave.Offset
	offset.See(&r, "reader", r.At)
	m.SeeReport(c.stored, &r, r.Answers("reader", now), offset)
	if x.manager.TrustsOldReports {
		m.Watch.HealthyAt = now
	}
	return m
}

func (x *expansion) restart(w *world, _ *cluster) {
	for i := range w.clusters {
		x.forget(i, &w.clusters[i])
	}
}

// forget drops what a manager has in memory about a cluster.
func (x *expansion) forget(i int, c *cluster) {
	c.edits = min(c.edits+uint8(c.member.Record.Generation-c.stored.Generation), 2)
	c.member.Record, c.member.Watch, c.member.Current, c.member.Paused = c.stored, wave.Watch{}, false, false
	c.watchedFor, c.isStale, c.result = -1, !c.isGone, wave.Result{}
	if x.manager.ForgetsRecords {
		c.stored, c.edits = wave.NewRecord(x.settings(i, c.runs), 0, time.Time{}), 0
		c.member.Record = c.stored
	}
}

func (x *expansion) reconcile(i int, c *cluster, now time.Time) {
	m, revision := &c.member, c.member.Record.Revision
	if c.edits > 1 {
		m.Record.GapAt = now
	}
	m.Record.Generation += int64(c.edits)
	c.isStale, c.edits = false, 0
	if c.paused {
		m.SeePaused(x.settings(i, c.spec), now)
		m.Current, c.watchedFor = false, -1
	} else {
		m.See(x.settings(i, c.spec), x.observe(i, c, now), soak)
		m.Current, c.stored, c.report = true, m.Record, x.reportOf(m)
	}
	if m.Record.Revision != revision {
		m.Passed, m.PassesStops = false, false
	}
}

func (x *expansion) observe(i int, c *cluster, now time.Time) wave.Sample {
	s := wave.Sample{At: now, Waits: c.followsSchedule(), Complete: c.spec == c.runs, Watched: c.result.Watched}
	s.Running = wave.Differences(x.settings(i, c.runs), x.settings(i, c.spec))
	switch {
	case c.offline:
		s.Health, s.NeedsOperator = wave.Unreachable, c.troubleLasts
	case !s.Watched:
		s.Health = wave.NotChecked
	case c.isUnhealthy():
		s.Health = wave.Unhealthy
		if c.runs.harms() && c.age > 0 && s.Complete {
			c.hasShownHarm = true
		}
	default:
		s.Health = wave.Healthy
	}
	c.watchedFor = max(c.watchedFor, 0)
	if s.Health != wave.Healthy {
		c.watchedFor = -1
	}
	s.HealthyFor = time.Duration(max(c.watchedFor, 0)) * tick
	c.isStale, c.isNoisy = c.isNoisy, false
	return s
}
