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
}

// judge asks the barrier, and wakes the clusters as the queue does.
func (x *expansion) judge(w *world) {
	var members []wave.Member
	var present []*cluster
	for i := range w.clusters {
		if c := &w.clusters[i]; !c.isGone {
			m := c.member
			m.Current, m.Ready = m.Current && c.edits == 0, m.Watch.Last.Waits
			if x.manager.Distorts != nil {
				x.manager.Distorts(&m)
			}
			members, present = append(members, m), append(present, c)
		}
	}
	for i, s := range (wave.Barrier{Soak: soak}).Judge(members, w.now) {
		c := present[i]
		s.Wait.Since = time.Time{} // the model has no overdue waits
		watchBegins := s.Watched && !c.result.Watched
		c.isStale = c.isStale || watchBegins || !reflect.DeepEqual(s.Wait, c.member.Record.Wait)
		c.result, c.member.Record.Wait, c.member.IsLater = s, s.Wait, !s.IsFirst
	}
}

func (x *expansion) restart(w *world, _ *cluster) {
	for i := range w.clusters {
		c := &w.clusters[i]
		c.edits = min(c.edits+uint8(c.member.Record.Generation-c.stored.Generation), 2)
		c.member.Record, c.member.Watch, c.member.Current, c.member.Paused = c.stored, wave.Watch{}, false, false
		c.watchedFor, c.isStale, c.result = -1, !c.isGone, wave.Result{}
		if x.manager.ForgetsRecords {
			c.stored, c.edits = wave.NewRecord(x.settings(i, c.runs), 0, time.Time{}), 0
			c.member.Record = c.stored
		}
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
		m.Current, c.stored = true, m.Record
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
