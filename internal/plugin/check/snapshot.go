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
	const noBucket = "the control plane has no bucket, so "
	var (
		setBucket = "set up a bucket (" + model.Manual + "operate/bucket.md)"
		copyFirst = "copy the file from the host before the upgrade (" + model.Manual + "operate/without-bucket.md)"
	)
	take := "run kubectl drover snapshot " + u.Name + " -n " + u.Namespace
	if u.Backup.HasBucket {
		return u.newestSnapshot("in the bucket", take)
	}
	risk := finding(Warning, noBucket+"Drover has no snapshot to restore").advise("%s, or copy a snapshot from a server", setBucket)
	if u.Backup.OnHost {
		risk.Message = noBucket + "its snapshots die with the disk of the server"
	}
	switch {
	case u.losesHosts() && u.Backup.OnHost:
		risk.Message += "; the upgrade replaces that server, and so destroys the only backup"
		risk.Advice = setBucket + ", upgrade in place (" + model.Manual + "operate/in-place.md), or take a snapshot and " + copyFirst
		take += ", and " + copyFirst + ": the upgrade destroys the file"
	case u.losesHosts():
		risk.Message += "; the upgrade replaces the servers, and so destroys the only backup, which is on their disks"
		risk.Advice += " before the upgrade"
	case !u.Plan.Known:
		take += "; if the server is replaced, " + copyFirst + ": a replacement destroys the file"
	}
	if !u.Backup.OnHost {
		return []Finding{risk}
	}
	return append([]Finding{risk}, slices.DeleteFunc(u.newestSnapshot("on the host", take), func(f Finding) bool { return f.Result == Passed })...)
}

// losesHosts reports whether no disk of a server outlasts the upgrade. On the way back, the oldest server stays.
func (u *upgrade) losesHosts() bool {
	return u.Plan.Value.LosesHosts && Lowest(&u.Observation) != u.Target
}

func (u *upgrade) newestSnapshot(place, advice string) []Finding {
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
		return []Finding{finding(Warning, "%s", state).advise("%s", advice)}
	default:
		return orPassed(nil, "%s", state)
	}
}
