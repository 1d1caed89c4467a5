package check

import (
	"slices"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// clockAllowance is how far the time of a snapshot may be ahead. A file from a host with a wrong clock must not hide that
// later snapshots are missing.
const clockAllowance = time.Hour

func (u *upgrade) snapshot() []Finding {
	const useBucket = "set up a bucket (" + model.Manual + "operate/bucket.md), or copy a snapshot from a server"
	switch {
	case u.Backup.HasBucket:
		return u.newestSnapshot("in the bucket")
	case !u.Backup.OnHost:
		return []Finding{finding(Warning, "the control plane has no bucket, so Drover has no snapshot to restore").advise(useBucket)}
	}
	out := []Finding{finding(Warning, "the control plane has no bucket, so its snapshots die with the disk of the server").advise(useBucket)}
	return append(out, slices.DeleteFunc(u.newestSnapshot("on the host"), func(f Finding) bool { return f.Result == Passed })...)
}

func (u *upgrade) newestSnapshot(place string) []Finding {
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
	state, age := "no snapshot is known "+place, max(now.Sub(newest), 0)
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
