package wave

import (
	"testing"
	"time"
)

func TestOldGapsAreNotComparedWithLaterWaves(t *testing.T) {
	now := time.Unix(1e9, 0)
	changedAt := now.Add(-10 * soak)
	for name, c := range map[string]struct {
		later Member
		gapAt time.Time
		kept  int
	}{
		"shortly before the change":  {Member{Watch: Watch{Last: Sample{Waits: true}}}, changedAt.Add(-soak / 2), 1},
		"before a change in a pause": {Member{Paused: true}, changedAt.Add(-soak / 2), 1},
		"long before the change":     {Member{Watch: Watch{Last: Sample{Waits: true}}}, changedAt.Add(-soak), 0},
		"no change waits":            {Member{}, changedAt, 0},
	} {
		c.later.Record.ChangedAt = changedAt
		members := []Member{{Record: SettingsRecord{GapAt: c.gapAt}}, c.later}
		e := newEarlier(barrier, members, now)
		e.add(&peer{Member: &members[0], result: &Result{}})
		if len(e.gaps) != c.kept {
			t.Errorf("%s: %d gaps, want %d", name, len(e.gaps), c.kept)
		}
	}
}
