// Package schedule parses the schedule of RKE2's automatic snapshots.
package schedule

import (
	"cmp"
	"errors"
	"strings"
	"time"
	_ "time/tzdata" // a schedule can name a time zone, and the image has no database

	"github.com/robfig/cron/v3"
)

// rke2Default is the default of RKE2's setting etcd-snapshot-schedule-cron.
const rke2Default = "0 */12 * * *"

// Parse returns the times of a schedule, or of RKE2's default for an empty text. An error means that RKE2 takes no
// snapshots. RKE2 uses the same parser (k3s-io/k3s: pkg/etcd, setSnapshotFunction).
func Parse(text string) (cron.Schedule, error) {
	text = strings.TrimSpace(cmp.Or(text, rke2Default)) // RKE2 trims each value of config.yaml.
	if strings.Contains(text, "TZ=") && !strings.Contains(text, " ") {
		return nil, errors.New("a time zone needs a schedule") // the parser would panic
	}
	parsed, err := cron.ParseStandard(text)
	if err != nil {
		return nil, err
	}
	if spec, ok := parsed.(*cron.SpecSchedule); ok && !hasTime(*spec) {
		return nil, errors.New("the schedule names no date of the next five years")
	}
	return parsed, nil
}

// hasTime searches five years, which contain every date of the calendar. It ignores the zone, whose clocks may have
// skipped an hour in those years that exists today.
func hasTime(spec cron.SpecSchedule) bool {
	spec.Location = time.UTC
	return !spec.Next(time.Unix(0, 0)).IsZero()
}
