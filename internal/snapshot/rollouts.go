package snapshot

import (
	"cmp"
	"slices"
	"strings"
	"time"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/desired"
)

const (
	// mostRollouts is the number of rollouts whose snapshots are kept.
	mostRollouts = 3
	// newestOfRollout is the number of a rollout's newest snapshots that are kept beside the first.
	newestOfRollout = 2
	// resumedAfter is the time after which another snapshot of a rollout stays. After a revert
	// the same servers remain, so the next attempt counts as the same rollout, however late.
	resumedAfter = 24 * time.Hour
)

// beforeRollout is a complete snapshot that a rollout has required.
type beforeRollout struct {
	name  string
	taken time.Time
	// servers is nil if an earlier release created the snapshot.
	servers []string
}

// follows reports whether a snapshot may belong to the same rollout as the previous one.
// A rollout lasts until it has replaced every server.
func (s beforeRollout) follows(previous beforeRollout) bool {
	return s.servers == nil || previous.servers == nil ||
		slices.ContainsFunc(s.servers, func(name string) bool { return slices.Contains(previous.servers, name) })
}

// previousRollouts returns the names of the snapshots from before rollouts that are no longer
// kept. The file is deleted with the RKE2Snapshot. Snapshots of an earlier Cluster with the
// same name do not count, and stay.
func previousRollouts(cp *controlplanev1.RKE2ControlPlane, all []controlplanev1.RKE2Snapshot) []string {
	var out []string
	rollouts := byRollout(slices.DeleteFunc(slices.Clone(all), func(s controlplanev1.RKE2Snapshot) bool {
		return !desired.HasOwnPrefix(cp, s.Spec.File)
	}))
	for i, rollout := range rollouts {
		first, previous := rollout[0], rollout[0]
		for j, s := range rollout {
			switch {
			case i < len(rollouts)-mostRollouts:
				out = append(out, s.name)
			case j == 0, s.servers == nil, first.servers == nil, s.taken.Sub(first.taken) >= resumedAfter:
				// Each of these may be the first snapshot of a rollout.
				first = s
				previous = s
			case j >= len(rollout)-newestOfRollout, !rollout[j+1].follows(previous):
				previous = s // without a connecting snapshot, one rollout would later count as two
			default:
				out = append(out, s.name)
			}
		}
	}
	return out
}

// byRollout groups the snapshots, the oldest first. It reads no status, which a move loses.
func byRollout(all []controlplanev1.RKE2Snapshot) [][]beforeRollout {
	var complete []beforeRollout
	for i := range all {
		s := &all[i]
		_, ours := s.Labels[controlplanev1.RolloutSnapshotLabel]
		if taken := filename.TakenAt(s.Spec.File); ours && s.DeletionTimestamp.IsZero() && !taken.IsZero() {
			b := beforeRollout{name: s.Name, taken: taken}
			if servers := s.Annotations[controlplanev1.RolloutServersAnnotation]; servers != "" {
				b.servers = strings.Split(servers, ",")
			}
			complete = append(complete, b)
		}
	}
	slices.SortFunc(complete, func(a, b beforeRollout) int { return cmp.Or(a.taken.Compare(b.taken), cmp.Compare(a.name, b.name)) })
	var out [][]beforeRollout
	for i, s := range complete {
		if i == 0 || !s.follows(complete[i-1]) {
			out = append(out, nil)
		}
		out[len(out)-1] = append(out[len(out)-1], s)
	}
	return out
}
