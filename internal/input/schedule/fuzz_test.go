package schedule

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/robfig/cron/v3"
)

// FuzzSchedules compares with a scheduler that is set up as in RKE2, and with a search through the calendar.
func FuzzSchedules(f *testing.F) {
	for _, text := range []string{
		"", "0 */6 * * *", "@daily", "@every 90m", "0 0 29 2 *", "0 0 30 2 *", "0 0 31 feb,apr mon", "1-5/2 ? * JAN-mar 0", "* * * * * *",
		", * * * *", "TZ=UTC", "CRON_TZ=UTC\t@daily", "CRON_TZ=Europe/Berlin 30 2 25-31 3 *", "TZ=America/Havana 0 0 * * 0",
	} {
		f.Add(text, uint16(len(text)*400))
	}
	f.Fuzz(func(t *testing.T, text string, hours uint16) {
		got, err := Parse(text)
		want := ofRKE2(text)
		if runs := want != nil && hasDate(want); runs != (err == nil) {
			t.Fatalf("%q: RKE2 takes snapshots: %t, but the error is %v", text, runs, err)
		}
		if err != nil {
			return
		}
		now := time.Date(2026, 1, 1, int(hours), 0, 0, 0, time.UTC)
		if next := got.Next(now); !next.After(now) || !next.Equal(want.Next(now)) {
			t.Errorf("%q after %s: %s, want %s", text, now, next, want.Next(now))
		}
	})
}

// ofRKE2 returns nil if the scheduler refuses the text or panics. RKE2 trims each value of config.yaml.
func ofRKE2(text string) cron.Schedule {
	defer func() { _ = recover() }()
	scheduler := cron.New()
	id, _ := scheduler.AddFunc(strings.TrimSpace(cmp.Or(text, rke2Default)), func() {})
	return scheduler.Entry(id).Schedule
}

func hasDate(schedule cron.Schedule) bool {
	s, ok := schedule.(*cron.SpecSchedule)
	if !ok {
		return true
	}
	const star = 1 << 63
	for d := time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC); d.Year() == 2028; d = d.AddDate(0, 0, 1) {
		day := s.Dom>>d.Day() | s.Dow>>d.Weekday()
		if (s.Dom|s.Dow)&star != 0 {
			day = (s.Dom >> d.Day()) & (s.Dow >> d.Weekday())
		}
		if day&(s.Month>>d.Month())&1 == 1 {
			return s.Minute != 0 && s.Hour != 0
		}
	}
	return false
}
