package window_test

import (
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/util/validation/field"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/window"
)

type windows = []controlplanev1.MaintenanceWindow

func on(start, length, zone string, days ...controlplanev1.Weekday) windows {
	return windows{{Days: days, Start: start, Length: length, TimeZone: zone}}
}

func TestNextOpening(t *testing.T) {
	const open = ""
	weekend := on("22:00", "4h", "Europe/Berlin", "Saturday")
	atTheChange := on("02:30", "20m", "Europe/Berlin", "Sunday")
	for name, c := range map[string]struct {
		windows   windows
		now, want string
	}{
		"no window":                       {nil, "2026-01-10T12:00:00Z", open},
		"a second before":                 {weekend, "2026-01-10T20:59:59Z", "2026-01-10T22:00:00+01:00"},
		"the first second":                {weekend, "2026-01-10T21:00:00Z", open},
		"the last second, on Sunday":      {weekend, "2026-01-11T00:59:59Z", open},
		"the end":                         {weekend, "2026-01-11T01:00:00Z", "2026-01-17T22:00:00+01:00"},
		"summer":                          {weekend, "2026-07-01T00:00:00Z", "2026-07-04T22:00:00+02:00"},
		"the short night has four hours":  {weekend, "2026-03-29T00:59:59Z", open},
		"the long night has four hours":   {weekend, "2026-10-25T00:00:00Z", "2026-10-31T22:00:00+01:00"},
		"a skipped start":                 {atTheChange, "2026-03-28T12:00:00Z", "2026-03-29T03:30:00+02:00"},
		"a skipped start in the west":     {on("02:30", "1h", "America/New_York"), "2026-03-08T05:00:00Z", "2026-03-08T03:30:00-04:00"},
		"a skipped midnight":              {on("00:00", "1h", "America/Santiago", "Sunday"), "2026-09-05T12:00:00Z", "2026-09-06T01:00:00-03:00"},
		"a repeated start is the first":   {atTheChange, "2026-10-24T12:00:00Z", "2026-10-25T02:30:00+02:00"},
		"a repeated start opens once":     {atTheChange, "2026-10-25T01:35:00Z", "2026-11-01T02:30:00+01:00"},
		"later on the day of the change":  {on("12:00", "1h", "Europe/Berlin"), "2026-03-29T05:00:00Z", "2026-03-29T12:00:00+02:00"},
		"the day is that of the zone":     {on("01:00", "1h", "Pacific/Kiritimati", "Monday"), "2026-01-11T11:30:00Z", open},
		"every day, in UTC":               {on("3:05", "1h30m", ""), "2026-12-31T04:35:00Z", "2027-01-01T03:05:00Z"},
		"a week long":                     {on("12:00", "168h", "", "Monday"), "2026-01-12T11:59:59Z", open},
		"the earlier of two windows":      {slices.Concat(weekend, on("09:00", "1h", "Asia/Kolkata", "Friday")), "2026-01-07T00:00:00Z", "2026-01-09T09:00:00+05:30"},
		"the second of two windows is on": {slices.Concat(weekend, on("09:00", "1h", "", "Friday")), "2026-01-09T09:30:00Z", open},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			calendar, errs := window.Parse(field.NewPath("windows"), c.windows)
			g.Expect(errs).To(BeEmpty())
			now, err := time.Parse(time.RFC3339, c.now)
			g.Expect(err).NotTo(HaveOccurred())
			got := open
			if next := calendar.NextOpening(now); !next.IsZero() {
				got = next.Format(time.RFC3339)
				g.Expect(calendar.NextOpening(next)).To(BeZero(), "open at the opening")
			}
			g.Expect(got).To(Equal(c.want))
		})
	}
}

func TestMistakesNameTheirField(t *testing.T) {
	for name, values := range map[string][]string{
		"start":    {"", "24:00", "22", "22:00:60", "13pm", "22.00", "22:0", "22:00Z", "22:00-23:00"},
		"length":   {"", "4", "8d", "1M", "P1M", "1d4", "4h x", "1w1m", "99999999999999999999d", "0", "-4h", "59s", "169h", "04:00", "PT"},
		"timeZone": {"Local", "localtime", "CEST", "Berlin", "local", "LOCALTIME", "posixrules", "Europe", "Europe//Berlin", "+01:00", "UTC+1", "../UTC"},
	} {
		for _, value := range values {
			w := map[string]string{"start": "22:00", "length": "4h"}
			w[name] = value
			_, errs := window.Parse(field.NewPath("windows"), on(w["start"], w["length"], w["timeZone"]))
			NewWithT(t).Expect(errs).To(ConsistOf(HaveField("Field", "windows[0]."+name)), value)
		}
	}
}

func TestDescribe(t *testing.T) {
	calendar, _ := window.Parse(field.NewPath("windows"), on("22:00", "4h", "Europe/Berlin", "Saturday"))
	next := calendar.NextOpening(time.Date(2026, 3, 27, 0, 0, 0, 0, time.UTC))
	NewWithT(t).Expect(window.Describe(next)).To(Equal("Saturday 2026-03-28 22:00 Europe/Berlin"))
}
