// Package window is the calendar of maintenance windows.
package window

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/duration"
)

const (
	day  = 24 * time.Hour
	week = 7 * day
)

// Calendar contains the windows of a control plane. An empty Calendar is always open.
type Calendar []window

type window struct {
	// days is empty for every day.
	days []time.Weekday
	// start is the time that clocks show, counted from 00:00. length is elapsed time.
	start, length time.Duration
	zone          *time.Location
}

// Parse returns the Calendar of the windows at path. The Calendar is valid only without errors.
func Parse(path *field.Path, windows []controlplanev1.MaintenanceWindow) (Calendar, field.ErrorList) {
	var out Calendar
	var errs field.ErrorList
	for i, w := range windows {
		refuse := func(name, value, advice string) {
			errs = append(errs, field.Invalid(path.Index(i).Child(name), value, advice))
		}
		var days []time.Weekday
		for j, text := range w.Days {
			d, _ := weekdayOf(string(text))
			days = append(days, d)
			errs = append(errs, CheckDay(path.Index(i).Child("days").Index(j), string(text))...)
		}
		start, ok := startOf(w.Start)
		if !ok {
			refuse("start", w.Start, `not a time of day: use "00:00" to "23:59"`)
		}
		length, ok := duration.Parse(w.Length)
		if !ok || length < time.Minute || length > week {
			refuse("length", w.Length, "not a length from 1m to 168h: use days, hours and minutes, such as 1d, 4h or 1h30m")
		}
		zone, ok := zoneOf(w.TimeZone)
		if !ok {
			refuse("timeZone", w.TimeZone, "unknown time zone: use a name of the IANA database, such as Europe/Berlin or UTC")
		}
		out = append(out, window{days: days, start: start, length: length, zone: zone})
	}
	return out, errs
}

// CheckDay returns an error unless an item of days is a day.
func CheckDay(path *field.Path, text string) field.ErrorList {
	if _, ok := weekdayOf(text); ok {
		return nil
	}
	return field.ErrorList{field.Invalid(path, text, "not a day: use one item for each of Monday, Tuesday, Wednesday, Thursday, Friday, Saturday and Sunday")}
}

// ClosedUntil returns the NextOpening of spec.rollout.windows, zero while a window is open. The error names the first
// invalid field. An invalid window never opens.
func ClosedUntil(windows []controlplanev1.MaintenanceWindow, now time.Time) (time.Time, error) {
	calendar, errs := Parse(field.NewPath("spec", "rollout", "windows"), windows)
	if len(errs) > 0 {
		return time.Time{}, errs[0]
	}
	return calendar.NextOpening(now), nil
}

// NextOpening returns when the next window opens, in the time zone of that window. The result is zero if a window is
// open now.
func (c Calendar) NextOpening(now time.Time) time.Time {
	var next time.Time
	for _, w := range c {
		year, month, today := now.In(w.zone).Date()
		// A window lasts up to a week, and opens at least once a week.
		for offset := -8; offset <= 8; offset++ {
			date := time.Date(year, month, today+offset, 0, 0, 0, 0, time.UTC)
			if len(w.days) > 0 && !slices.Contains(w.days, date.Weekday()) {
				continue
			}
			switch opens := instant(date.Add(w.start), w.zone); {
			case opens.After(now):
				if next.IsZero() || opens.Before(next) {
					next = opens
				}
			case now.Before(opens.Add(w.length)):
				return time.Time{}
			}
		}
	}
	return next
}

// instant returns when the clocks of a zone show a time, which is given in UTC. time.Date leaves two cases open, and
// RFC 5545 decides them: a repeated time is the first one, and a skipped time has the offset from before the gap.
func instant(shown time.Time, zone *time.Location) time.Time {
	offsetAt := func(t time.Time) time.Duration {
		_, seconds := t.In(zone).Zone()
		return time.Duration(seconds) * time.Second
	}
	before, after := offsetAt(shown.Add(-day)), offsetAt(shown.Add(day))
	if offsetAt(shown.Add(-before)) != before && offsetAt(shown.Add(-after)) == after {
		return shown.Add(-after).In(zone)
	}
	return shown.Add(-before).In(zone)
}

// Describe returns an opening as in "Saturday 2026-03-28 22:00 Europe/Berlin".
func Describe(opening time.Time) string {
	return fmt.Sprintf("%s %s", opening.Format("Monday 2006-01-02 15:04"), opening.Location())
}
