package plan_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func checkFails(s *model.Observation) {
	s.FailingChecks = []model.FailingCheck{{Name: "shop", Problem: "Deployment shop/web has 0 of 2 pods available"}}
}

func healthyFor(d time.Duration) change {
	return func(s *model.Observation) {
		s.HealthyFor, s.ControlPlane.HealthPolicy.BeforeRelease, s.ControlPlane.HealthPolicy.BetweenServers = d, time.Minute, 30*time.Second
	}
}

func waived(s *model.Observation) { s.ControlPlane.HealthPolicy.Waived = true }

func TestAFailingCheckHoldsEachServerAndTheSlot(t *testing.T) {
	cases := atBeginning()
	cases["the end"] = healthy(3)
	for name, s := range cases {
		t.Run(name, func(t *testing.T) {
			for _, rest := range []change{checkFails, windowClosed, onHold} {
				d := decideWith(s, slot(model.SlotTaken), checkFails, rest)
				checkWaits(t, d)
				if d.Rule != plan.WaitForHealthChecks || !blames(d, "shop") || !strings.HasSuffix(d.Waits[0].Message, "has 0 of 2 pods available") {
					t.Errorf("with a slot: %+v", d)
				}
			}
			if s.MatchesSpec() {
				return
			}
			if d := decideWith(s, slot(model.SlotOffered), checkFails); d.Rule != plan.WaitForHealthChecks {
				t.Errorf("a slot is taken: %+v", d)
			}
			if d := decideWith(s, slot(model.SlotOffered), checkFails, windowClosed); d.Rule != plan.WaitForMaintenanceWindow {
				t.Errorf("a check matters days before the window: %+v", d)
			}
			if d := decideWith(s, slot(model.SlotTaken), checkFails, healthyFor(0), waived); !reflect.DeepEqual(d, plan.Decide(s)) {
				t.Errorf("a revert waits: %+v", d)
			}
		})
	}
}

func TestHealthHoldsNoRepair(t *testing.T) {
	for name, s := range map[string]model.Observation{
		"at rest":              healthy(3),
		"the surge has joined": healthy(4, replicas(3), outdated(1, 2, 3)),
		"a server is missing":  healthy(2, replicas(3), outdated(1, 2)),
		"remediation":          healthy(3, outdated(1, 2, 3), dead(2), marked(2)),
		"unhealthy":            healthy(3, outdated(2, 3), crashing(2, "kube-scheduler")),
		"unhealthy, in place":  inPlace(3, crashing(2, "kube-scheduler")),
		"drained":              inPlace(3, changed(1), at(2, model.StepDrain, model.ChangeSucceeded), excluded(2, time.Hour)),
	} {
		if got, want := decideWith(s, checkFails, healthyFor(0)), plan.Decide(s); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}
}

func TestHealthMustLast(t *testing.T) {
	taken, surge := slot(model.SlotTaken), model.CreateMachine{Purpose: model.Surge}
	afterChange := func(s *model.Observation) { s.ControlPlane.HealthPolicy.AfterChange = true }
	restarted := func(s *model.Observation) { s.LastRestart = "container kube-scheduler" }
	run(t, []tcase{
		{name: "too short for the release", given: healthy(3, taken, healthyFor(59*time.Second)), rule: plan.WaitForLastingHealth},
		{name: "too short to rest", given: healthy(3, taken, outdated(1), windowClosed, healthyFor(59*time.Second)), rule: plan.WaitForLastingHealth},
		{name: "released", given: healthy(3, taken, healthyFor(time.Minute)), action: model.ReleaseSlot{}},
		{name: "too short for the next server", given: healthy(3, outdated(1, 2), healthyFor(29*time.Second)), rule: plan.WaitForLastingHealth},
		{name: "the next server", given: healthy(3, outdated(1, 2), healthyFor(30*time.Second)), action: surge},
		{name: "the spec has changed again", given: healthy(3, outdated(1, 2, 3), healthyFor(0), afterChange), rule: plan.WaitForLastingHealth},
		{name: "the first server", given: healthy(3, outdated(1, 2, 3), healthyFor(0)), action: surge},
		{name: "the time counts with the slot", given: healthy(3, outdated(1), healthyFor(0), slot(model.SlotOffered)), action: model.TakeSlot{}},
	})
	w := plan.Decide(healthy(3, taken, restarted, healthyFor(57*time.Second))).Waits[0]
	if w.Recheck != 3*time.Second || !strings.HasSuffix(w.Message, "container kube-scheduler") {
		t.Errorf("wait: %+v", w)
	}
}

func TestUnhealthy(t *testing.T) {
	for want, s := range map[string]model.Observation{
		"":                  healthy(3, outdated(1)),
		"health check shop": healthy(3, checkFails),
		"kube-scheduler":    healthy(3, crashing(2, "kube-scheduler")),
		"a server joins":    healthy(2, replicas(3)),
	} {
		if got := plan.Unhealthy(s); !strings.HasPrefix(got, want) || (got == "") != (want == "") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
