package snapshot

import (
	"time"

	"github.com/drover-project/drover/internal/input/schedule"
)

// grace is how late a snapshot may be: an hour for the end of daylight saving time, and
// the rest for the upload and the difference between the clocks.
const grace = 90 * time.Minute

// deadline returns when the next scheduled snapshot after a time must be in the bucket. RKE2
// uses the time zone of the host. That zone is not known, so the latest of all zones counts.
func deadline(cron string, after time.Time) (time.Time, error) {
	parsed, err := schedule.Parse(cron)
	if err != nil {
		return time.Time{}, err
	}
	var latest time.Time
	for offset := -12 * time.Hour; offset <= 14*time.Hour; offset += 15 * time.Minute {
		if next := parsed.Next(after.In(time.FixedZone("", int(offset.Seconds())))); next.After(latest) {
			latest = next
		}
	}
	return latest.Add(grace).UTC(), nil
}
