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
