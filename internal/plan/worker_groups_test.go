package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// groups adds a MachineDeployment for each stage. Their names are a, b and so on.
func groups(stages ...model.GroupStage) func(*model.Observation) {
	return func(s *model.Observation) {
		for i, stage := range stages {
			s.Workers.Groups = append(s.Workers.Groups, model.WorkerGroup{
				Kind: "MachineDeployment", Name: string(rune('a' + i)), Stage: stage, Wait: model.WorkerWait{Message: "Cluster API changes the workers"},
			})
		}
	}
}

func TestGroupsFollowTheServers(t *testing.T) {
	const rule = plan.UpgradeWorkersAfterServers
	due, busy := groups(model.GroupDue, model.GroupDue), groups(model.GroupUpgrading, model.GroupDue)
	begin := func(name string) model.Action {
		return model.UpgradeWorkers{Group: "MachineDeployment " + name, Version: healthy(3).ControlPlane.Version}
	}
	run(t, []tcase{
		{name: "a server is outdated", given: inPlace(3, due), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "the servers are done", given: healthy(3, due), action: begin("a")},
		{name: "an unhealthy server", given: healthy(3, due, crashing(3, "kube-apiserver")), blames: "cp-3"},
		{name: "a hold", given: healthy(3, due, onHold), rule: plan.HoldRollout},
		{name: "a window", given: healthy(3, due, windowClosed), rule: "wait_for_maintenance_window"},
		{name: "a health check", given: healthy(3, due, checkFails), rule: "wait_for_health_checks"},
		{name: "a slot", given: healthy(3, due, slot(model.SlotOffered)), action: model.TakeSlot{}},
		{name: "one group at a time", given: healthy(3, busy), rule: rule, blames: "a"},
		{name: "new workers have to work first", given: healthy(3, groups(model.GroupUnproven, model.GroupDue)), rule: rule, blames: "a"},
		{name: "a begun group keeps the slot", given: healthy(3, busy, slot(model.SlotTaken), windowClosed, onHold), rule: rule, blames: "a"},
		{name: "a topology keeps the slot", given: healthy(3, groups(model.GroupAwaitsTopology), slot(model.SlotTaken)), rule: rule, blames: "a"},
		{name: "a group without a consent holds no other", given: healthy(3, groups(model.GroupLags, model.GroupDue)), action: begin("b")},
		{name: "a group that was set back does", given: healthy(3, groups(model.GroupSetBack, model.GroupDue)), rule: plan.Settled},
	})
}
