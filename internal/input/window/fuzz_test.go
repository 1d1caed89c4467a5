package window_test

import (
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/window"
)

// oddZones change their clocks at midnight, by half an hour, by two hours or by a day, or are far from UTC.
var oddZones = []string{
	"UTC", "Europe/Berlin", "America/New_York", "America/Santiago", "America/Havana", "America/Nuuk", "Australia/Lord_Howe",
	"Antarctica/Troll", "Pacific/Apia", "Pacific/Chatham", "Pacific/Kiritimati", "Etc/GMT+12", "Africa/Casablanca", "Asia/Gaza",
}

// FuzzWindows compares the calendar with a walk along the clock, around a change of the zone's offset.
func FuzzWindows(f *testing.F) {
	for i := range oddZones {
		start := []string{"22:00", "2:30", "1:30 AM", "00:00:30", "12am", "11:59:59pm", "02:15"}[i%7]
		f.Add(start, uint16(i*700), uint8(i*9), uint8(i), uint16(i*130), int16(-60), uint8(i))
	}
	f.Fuzz(func(t *testing.T, start string, minutes uint16, days, zoneNumber uint8, date uint16, shift int16, second uint8) {
		zone, err := time.LoadLocation(oddZones[int(zoneNumber)%len(oddZones)])
		if err != nil {
			t.Fatal(err)
		}
		now := time.Date(2009, 1, int(date%15000), 0, 0, 0, 0, zone)
		if _, change := now.ZoneBounds(); !change.IsZero() {
			now = change.Truncate(time.Minute)
		}
		now = now.Add(time.Duration(shift%12000)*time.Minute + time.Duration(second)*time.Second).UTC()
		length := time.Duration(1+minutes%(7*24*60)) * time.Minute
		spec := on(start, length.String(), strings.ToLower(zone.String()))
		for d := range time.Saturday + 1 {
			if days>>d&1 == 1 {
				spec[0].Days = append(spec[0].Days, controlplanev1.Weekday(d.String()[:3+minutes%4]))
			}
		}
		got, err := window.ClosedUntil(spec, now)
		sinceMidnight, valid := timeOfDay(start)
		if valid != (err == nil) {
			t.Fatalf("%+v: valid is %t, but the error is %v", spec, valid, err)
		}
		if !valid {
			return
		}
		var want time.Time
		for _, opens := range openings(now.In(zone), sinceMidnight, days&0x7f) {
			if !opens.After(now) && now.Sub(opens) < length {
				want = time.Time{}
				break
			}
			if opens.After(now) && (want.IsZero() || opens.Before(want)) {
				want = opens
			}
		}
		if !got.Equal(want) {
			t.Errorf("%+v at %s: closed until %s, want %s", spec, now, got, want)
		}
	})
}

var clock = regexp.MustCompile(`^(\d\d?)(?::([0-5]\d)(?::([0-5]\d)(?:[.,](\d+))?)?)?(?: ?([ap])m)?$`)

func timeOfDay(text string) (time.Duration, bool) {
	found := clock.FindStringSubmatch(strings.ToLower(strings.Join(strings.Fields(text), " ")))
	if found == nil {
		return 0, false
	}
	number := func(digits string) time.Duration { n, _ := strconv.Atoi(digits); return time.Duration(n) }
	hour := number(found[1])
	valid := hour < 24 && found[2] != ""
	if found[5] != "" {
		valid, hour = hour <= 12, hour%12
	}
	if found[5] == "p" {
		hour += 12
	}
	return hour*time.Hour + number(found[2])*time.Minute + number(found[3])*time.Second + number((found[4] + "000000000")[:9]), valid
}

// openings watches the clock for ten days before and after now. A time counts when the clock first passes it.
func openings(now time.Time, start time.Duration, days uint8) []time.Time {
	const step, day = 15 * time.Minute, 24 * time.Hour
	shown := func(t time.Time) time.Time {
		_, offset := t.Zone()
		return t.UTC().Add(time.Duration(offset) * time.Second)
	}
	var out []time.Time
	at := now.Truncate(step).Add(-10 * day)
	for due := shown(at).Truncate(day).Add(day + start); at.Sub(now) < 10*day; at = at.Add(step) {
		for ; due.Before(shown(at).Add(step)) || due.Before(shown(at.Add(step))); due = due.Add(day) {
			if days == 0 || days>>due.Weekday()&1 == 1 {
				out = append(out, at.Add(due.Sub(shown(at))))
			}
		}
	}
	return out
}
