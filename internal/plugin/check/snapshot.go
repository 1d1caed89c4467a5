package check

import (
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// clockAllowance is how far the time of a snapshot may be ahead. A file from a host with a wrong clock must not hide that
// later snapshots are missing.
const clockAllowance = time.Hour

func (u *upgrade) snapshot() []Finding {
	if !u.Backup.HasBucket {
		return []Finding{finding(Warning, "the control plane has no bucket, so Drover has no snapshot to restore").
			advise("set up a bucket (" + model.Manual + "operate/bucket.md), or copy a snapshot from a server")}
	}
	if u.Backup.Incomplete != "" {
		return unknown(u.Backup.Incomplete)
	}
	now := u.Observation.Now
	var newest time.Time
	for _, at := range u.Backup.TakenAt {
		if at.After(newest) && at.Before(now.Add(clockAllowance)) {
			newest = at
		}
	}
	state, age := "no snapshot is known in the bucket", max(now.Sub(newest), 0)
	if !newest.IsZero() {
		state = "the newest snapshot is " + explain.Age(age) + " old"
	}
	switch {
	case u.Observation.RolloutSnapshot != nil:
		return orPassed(nil, "%s, and the rollout requires its own snapshot (spec.rollout.snapshotBefore)", state)
	case age > u.MaxSnapshotAge:
		return []Finding{finding(Warning, "%s", state).advise("run kubectl drover snapshot %s -n %s", u.Name, u.Namespace)}
	default:
		return orPassed(nil, "%s", state)
	}
}
