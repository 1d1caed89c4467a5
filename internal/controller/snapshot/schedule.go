package snapshot

import (
	"cmp"
	"errors"
	"strings"
	"time"
	_ "time/tzdata" // a schedule can name a time zone, and the image has no database

	"github.com/robfig/cron/v3"
)

const (
	// defaultSchedule is the default of RKE2's setting etcd-snapshot-schedule-cron.
	defaultSchedule = "0 */12 * * *"
	// grace is how late a snapshot may be: an hour for the end of daylight saving time, and
	// the rest for the upload and the difference between the clocks.
	grace = 90 * time.Minute
)

// deadline returns when the next scheduled snapshot after a time must be in the bucket. RKE2
// uses the same parser (k3s-io/k3s: pkg/etcd, setSnapshotFunction) and the time zone of the
// host. That zone is not known, so the latest of all zones counts.
func deadline(schedule string, after time.Time) (time.Time, error) {
	if strings.Contains(schedule, "TZ=") && !strings.Contains(schedule, " ") {
		return time.Time{}, errors.New("a time zone needs a schedule") // the parser would panic
	}
	parsed, err := cron.ParseStandard(cmp.Or(schedule, defaultSchedule))
	if err != nil {
		return time.Time{}, err
	}
	var latest time.Time
	for offset := -12 * time.Hour; offset <= 14*time.Hour; offset += 15 * time.Minute {
		if next := parsed.Next(after.In(time.FixedZone("", int(offset.Seconds())))); next.After(latest) {
			latest = next
		}
	}
	if latest.IsZero() {
		return time.Time{}, errors.New("the schedule names no date of the next five years")
	}
	return latest.Add(grace).UTC(), nil
}
