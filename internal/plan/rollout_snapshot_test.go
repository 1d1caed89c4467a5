package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
)

// snapshotRequired requires a snapshot before the rollout.
func snapshotRequired(requested bool, available model.Fact[bool]) change {
	return func(s *model.Observation) {
		s.RolloutSnapshot = &model.RolloutSnapshot{Name: "before", Requested: requested, Available: available}
	}
}

// Only a voluntary replacement waits for the snapshot.
func TestSnapshotBeforeRollout(t *testing.T) {
	const rule = "take_snapshot_before_rollout"
	none := snapshotRequired(false, model.Known(false, now))
	noTemplate := func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }
	taken := snapshotRequired(true, model.Known(true, now))
	surged := model.CreateMachine{Purpose: model.Surge}
	run(t, []tcase{
		{name: "nothing to replace", given: healthy(3, none), rule: "settled"},
		{name: "requested once", given: healthy(3, outdated(1, 2, 3), none), rule: rule, action: model.TakeSnapshot{Snapshot: "before"}},
		{name: "not known whether requested", given: healthy(3, outdated(1), snapshotRequired(false, model.Unknown[bool]("no route", now))), rule: rule, blames: "before"},
		{name: "being taken", given: healthy(3, outdated(1), snapshotRequired(true, model.Unknown[bool]("being taken", now))), rule: rule, blames: "before"},
		{name: "failed", given: healthy(3, outdated(1), snapshotRequired(true, model.Known(false, now))), rule: rule, blames: "before"},
		{name: "without surge", given: healthy(3, surge(0), outdated(1), snapshotRequired(true, model.Known(false, now))), rule: rule},
		{name: "available", given: healthy(3, outdated(1), taken), action: surged},
		{name: "not before the rollout can begin", given: healthy(3, outdated(1), none, noTemplate), rule: "replace_outdated_server"},
		{name: "a missing server is created", given: healthy(2, replicas(3), outdated(1, 2), none), action: model.CreateMachine{Purpose: model.ScaleUp}},
		{name: "a failed server is replaced", given: healthy(3, outdated(1, 2, 3), none, dead(2), removed(2), machine(2, func(m *model.Machine) { m.InfrastructureGone = model.Known(true, now) })),
			action: model.DeleteMachine{Machine: "cp-2", Why: "its infrastructure machine no longer exists"}},
		{name: "a deleted server is replaced", given: healthy(3, outdated(1, 2, 3), none, deleting(1, model.PhaseWaitingForPreDrain)), action: model.CreateMachine{Purpose: model.Rescue}},
	})
}
