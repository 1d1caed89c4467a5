package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
)

// A canceled restore can leave a version in the spec that is lower than that of the servers.
func TestNoDowngrade(t *testing.T) {
	const earlier, rule = "v1.35.7+rke2r1", "never_downgrade_servers"
	lowered := func(s *model.Observation) {
		for i := range s.Machines {
			s.Machines[i].Version, s.Machines[i].Outdated = s.ControlPlane.Version, []string{"version"}
		}
		s.ControlPlane.Version = earlier
	}
	marked := machine(2, func(m *model.Machine) { m.Unhealthy = &model.RemediationRequest{} })
	reverts := machine(2, func(m *model.Machine) { m.Version, m.Outdated = earlier, nil })
	run(t, []tcase{
		{name: "no surge", given: healthy(3, lowered), rule: rule, blames: "cp"},
		{name: "no deletion", given: healthy(3, surge(0), lowered), rule: rule},
		{name: "no missing server", given: healthy(2, replicas(3), lowered), rule: rule},
		{name: "no remediation", given: healthy(3, lowered, dead(2), marked), rule: rule},
		{name: "no replacement of a deleted server", given: healthy(3, lowered, deleting(1, model.PhaseWaitingForPreDrain)), rule: "replacement_before_drain", blames: "cp"},
		{name: "no deletion of a joining server", given: healthy(3, joining(4), lowered, deleting(1, model.PhaseWaitingForPreDrain)), rule: "replacement_before_drain", blames: "cp-4"},
		{name: "a rollout is reverted", given: healthy(3, lowered, reverts), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "a patch release is reverted late", given: healthy(3, lowered, func(s *model.Observation) { s.ControlPlane.Version = "v1.36.1+rke2r1" }), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "no minor version is skipped", given: healthy(3, lowered, func(s *model.Observation) { s.ControlPlane.Version = "v1.38.1+rke2r1" }), rule: rule},
		{name: "a restore brings back the version", given: healthy(3, lowered, restoring(accepted)), action: start},
	})
	mustSay(t, healthy(3, lowered), "set spec.version back to v1.36.3+rke2r2")
}

// Another tool has upgraded hosts, and neither the spec nor the Machines show that.
func TestWhatRunsCounts(t *testing.T) {
	const later, rule = "v1.37.0+rke2r1", "never_downgrade_servers"
	runs := func(release string, is ...int) change {
		return func(s *model.Observation) {
			for i := range s.Machines {
				s.Machines[i].Version = s.ControlPlane.Version
			}
			for _, i := range is {
				s.Machines[i-1].Runs = release
			}
		}
	}
	desire := func(release string) change { return func(s *model.Observation) { s.ControlPlane.Version = release } }
	all, surge1 := runs(later, 1, 2, 3), model.CreateMachine{Purpose: model.Surge}
	marked := machine(2, func(m *model.Machine) { m.Unhealthy = &model.RemediationRequest{} })
	changesTo := record(2, func(c *model.Change) { c.Version = later })
	run(t, []tcase{
		{name: "no replacement", given: healthy(3, all, outdated(1, 2, 3)), rule: rule, blames: "cp"},
		{name: "no deletion", given: healthy(3, surge(0), all, outdated(1, 2, 3)), rule: rule},
		{name: "no scale-up", given: healthy(1, replicas(3), runs(later, 1)), rule: rule},
		{name: "no remediation", given: healthy(3, all, dead(2), marked), rule: rule},
		{name: "no replacement of a deleted server", given: healthy(3, all, deleting(1, model.PhaseWaitingForPreDrain)), rule: "replacement_before_drain", blames: "cp"},
		{name: "no change in place", given: inPlace(3, all), rule: rule},
		{name: "an announced restart is dropped", given: inPlace(3, all, announced(2)), action: ends("cp-2", model.Dropped)},
		{name: "one upgraded host is enough", given: healthy(3, runs(later, 2), outdated(1, 2, 3)), rule: rule},
		{name: "a kubelet without the number of the release", given: healthy(1, runs("v1.37.0", 1), outdated(1)), rule: rule},
		{name: "the spec is raised too little", given: healthy(3, runs("v1.38.0+rke2r1", 1, 2, 3), desire(later), outdated(1, 2, 3)), rule: rule},
		{name: "the spec is raised", given: healthy(3, all, desire(later), outdated(1, 2, 3)), action: surge1},
		{name: "by two minor versions", given: healthy(3, withDatastore(model.External), runs("v1.38.0+rke2r1", 1, 2, 3), desire("v1.38.0+rke2r1"), outdated(1, 2, 3)), action: surge1},
		{name: "a later patch release", given: healthy(3, runs("v1.36.9+rke2r1", 1, 2, 3), outdated(1, 2, 3)), action: surge1},
		{name: "hosts that are behind skip no minor version", given: healthy(3, withDatastore(model.External), runs("v1.35.7+rke2r1", 1), desire(later), outdated(1, 2, 3)), rule: rule},
		{name: "Drover's own change is set back", given: inPlace(3, runs(later, 2), at(2, model.StepSwitch, model.ChangeFailed), changesTo, undesired(2), dead(2)), rule: "wait_for_restarted_server"},
		{name: "a restore brings back the version", given: healthy(3, all, restoring(accepted)), action: start},
	})
	mustSay(t, healthy(3, all), "spec.version v1.36.3+rke2r2 is lower than version v1.37.0+rke2r1 that Node node-cp-1")
	mustSay(t, healthy(3, all), "set spec.version to v1.37.0+rke2r1")
}
