package explorer

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

func gated(o Options) Options {
	o.Gated = true
	return o
}

func badChangeAtRest(servers int) Options {
	return Options{
		Start:       environment.Start{Servers: servers, Surge: 1, AtRest: true, Budget: environment.BudgetOf(environment.BadChange)},
		Assumptions: environment.Assumptions{NoHealthCheck: true},
	}
}

// `make explore` explores any one fault with three servers.
func TestHealthChecks(t *testing.T) {
	for _, o := range GateFaults(1, 1) {
		mustHold(t, o)
	}
	for name, o := range map[string]Options{
		"a host fails":                  small(3, 0, environment.BudgetOf(environment.HostFailure)),
		"a bad change":                  badChangeAtRest(3),
		"in place, a scheduler crashes": withSchedule(inPlace(3, environment.Prefer, environment.ComponentFailure)),
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, gated(o)) })
	}
}

func withoutLimit(o Options) Options {
	o.Gated, o.Limited, o.WithoutLimit = true, false, true
	return o
}

func TestHealthChecksWithoutALimit(t *testing.T) {
	for _, o := range GateFaults(1, 1) {
		mustHold(t, withoutLimit(o))
	}
	mustHold(t, withoutLimit(badChangeAtRest(3)))
}

func TestRepairsBesideAMinorUpgrade(t *testing.T) {
	for _, fault := range []environment.Fault{environment.HostFailure, environment.ComponentFailure} {
		mustHold(t, withSchedule(minorChange(inPlace(3, environment.Prefer, fault))))
		mustHold(t, gated(minorChange(inPlace(3, environment.Prefer, fault))))
		mustHold(t, withSchedule(minorChange(small(3, 0, environment.BudgetOf(fault)))))
	}
}

func TestRepairsInARotationBesideAMinorUpgrade(t *testing.T) {
	o := withSchedule(minorChange(Rotation(environment.Certificates, 1, environment.ScaleUp, environment.ComponentFailure)))
	o.AtRest = false
	mustHold(t, o)
}

func TestRotationsFollowWindows(t *testing.T) {
	for _, subject := range []environment.Subject{environment.Certificates, environment.AESKeys, environment.SecretboxKeys, environment.Token} {
		o := Rotation(subject, 3)
		o.Windows, o.RotationFollows = true, true
		mustHold(t, o)
	}
}

func TestMistakesWithHealthAreFound(t *testing.T) {
	misled := func(change func(*model.Observation)) Planner {
		return func(s model.Observation) model.Decision {
			s.Machines = append([]model.Machine(nil), s.Machines...)
			change(&s)
			return plan.Decide(s)
		}
	}
	forgetsIrreversible := misled(func(s *model.Observation) {
		for i := range s.Machines {
			s.Machines[i].Irreversible = false
		}
	})
	following := Rotation(environment.Certificates, 1)
	following.Windows, following.RotationFollows = true, true
	for _, m := range []mutation{
		{
			name: "no time of health between two servers", run: gated(inPlace(3, environment.Prefer)), breach: "I38: a rollout goes on",
			decide: misled(func(s *model.Observation) { s.ControlPlane.HealthPolicy.BetweenServers = 0 }),
		},
		{
			name: "a revert waits for the checks", run: gated(inPlace(3, environment.Prefer, environment.BadChange)), breach: environment.RevertWaits,
			decide: misled(func(s *model.Observation) { s.ControlPlane.HealthPolicy.Waived = false }),
		},
		{
			name: "no slot without a limit", run: withoutLimit(inPlace(1, environment.Prefer)), breach: environment.ChecksForgotten,
			decide: misled(func(s *model.Observation) { s.ControlPlane.Slot = model.SlotNotNeeded }),
		},
		{
			name: "an unhealthy server gets the minor version", run: withSchedule(minorChange(inPlace(1, environment.Prefer, environment.ComponentFailure))), breach: "I39",
			decide: forgetsIrreversible,
		},
		{
			name: "a replacement gets the minor version", run: withSchedule(minorChange(small(3, 0, environment.BudgetOf(environment.HostFailure)))), breach: "I39",
			decide: forgetsIrreversible,
		},
		{
			name: "a rotation ignores the window", run: following, breach: "I29",
			decide: misled(func(s *model.Observation) { s.ControlPlane.ClosedWindow = nil }),
		},
	} {
		t.Run(m.name, m.mustBeFound)
	}
}
