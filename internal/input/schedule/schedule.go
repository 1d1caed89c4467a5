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
	if strings.Contains(text, "TZ=") && !strings.Contains(text, " ") {
		return nil, errors.New("a time zone needs a schedule") // the parser would panic
	}
	parsed, err := cron.ParseStandard(cmp.Or(text, rke2Default))
	if err != nil {
		return nil, err
	}
	// The parser searches five years, which contain every date of the calendar.
	if parsed.Next(time.Unix(0, 0)).IsZero() {
		return nil, errors.New("the schedule names no date of the next five years")
	}
	return parsed, nil
}
