package plan

import "github.com/drover-project/drover/internal/model"

// upgradesWorkers reports whether all servers have the spec, and the rollout has a group of workers to begin or to wait for.
func (v *view) upgradesWorkers() bool {
	hasGroup := v.currentGroup() != nil || v.Workers.Next() != nil
	return hasGroup && !v.HasOutdated() && v.serversAreDone()
}

// currentGroup returns the group that Cluster API works on, nil for none. Without a rollout that depends on it, a group
// whose new workers are missing is only unavailable.
func (v *view) currentGroup() *model.WorkerGroup {
	if g := v.Workers.InStage(model.GroupUpgrading); g != nil {
		return g
	}
	isAwaited := v.ControlPlane.Slot == model.SlotTaken || v.Workers.AreFollowing()
	if g := v.Workers.InStage(model.GroupUnproven); g != nil && isAwaited {
		return g
	}
	return v.Workers.InStage(model.GroupAwaitsTopology)
}

// mayBeginGroup reports whether only the gates of the rollout can keep the next group from its version.
func (v *view) mayBeginGroup() bool {
	return v.currentGroup() == nil && v.isSteady() && !v.WorkerRestarts.IsBusy()
}

// UpgradesWorkers reports whether the servers are done, and the rollout has come to the version of the workers.
func UpgradesWorkers(s model.Observation) bool { return newView(&s).upgradesWorkers() }
