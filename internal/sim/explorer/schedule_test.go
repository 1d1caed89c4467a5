package explorer

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
)

// withSchedule returns the Options with maintenance windows and a limit of concurrent rollouts.
func withSchedule(o Options) Options {
	o.Windows, o.Limited = true, true
	return o
}

// `make explore` explores any one fault with three servers.
func TestWindowsAndSlots(t *testing.T) {
	for _, o := range ScheduleFaults(1, 1) {
		mustHold(t, o)
	}
	for name, o := range map[string]Options{
		"no surge, a host fails":      small(3, 0, environment.BudgetOf(environment.HostFailure)),
		"no surge, a bad change":      {Start: environment.Start{Servers: 3, AtRest: true, Budget: environment.BudgetOf(environment.BadChange)}, Assumptions: environment.Assumptions{NoHealthCheck: true}},
		"in place, a hold":            inPlace(3, environment.Require, environment.Hold),
		"in place, a task goes wrong": inPlace(3, environment.Prefer, environment.TaskFailure),
	} {
		t.Run(name, func(t *testing.T) { mustHold(t, withSchedule(o)) })
	}
}

func TestMistakesWithWindowsAndSlotsAreFound(t *testing.T) {
	holdsIf := func(applies func(model.Machine) bool) Planner {
		return func(s model.Observation) model.Decision {
			if s.ControlPlane.ClosedWindow != nil && slices.ContainsFunc(s.Machines, applies) {
				s.ControlPlane.RolloutHeld = "the window is closed"
			}
			return plan.Decide(s)
		}
	}
	releasesIf := func(applies func(*model.Observation) bool) Planner {
		return instead(func(s model.Observation) model.Action {
			if s.ControlPlane.Slot == model.SlotTaken && applies(&s) {
				return model.ReleaseSlot{}
			}
			return nil
		})
	}
	crash := withSchedule(small(1, 1, environment.BudgetOf(environment.ComponentFailure)))
	for _, m := range []mutation{
		{
			name: "an announced restart begins after the window", run: withSchedule(inPlace(1, environment.Prefer)), breach: "I29: a restart begins after",
			decide: func(s model.Observation) model.Decision {
				if slices.ContainsFunc(s.Machines, model.Machine.Restarting) {
					s.ControlPlane.ClosedWindow = nil
				}
				return plan.Decide(s)
			},
		},
		{
			name: "an unhealthy server waits for the window", run: crash, breach: "I30",
			decide: holdsIf(func(m model.Machine) bool { return m.HasUnhealthyComponent() }),
		},
		{
			name: "the rollout slot is released when no Machine is outdated", run: crash, breach: "I31",
			decide: releasesIf(func(s *model.Observation) bool {
				return !slices.ContainsFunc(s.Machines, func(m model.Machine) bool { return !m.UpToDate() || m.Deleting })
			}),
		},
		{
			name: "a reverted rollout releases its slot when the window closes", run: withSchedule(inPlace(1, environment.Prefer, environment.BadChange)), breach: "I31",
			decide: releasesIf(func(s *model.Observation) bool {
				return s.ControlPlane.ClosedWindow != nil && plan.Decide(*s).Rule == plan.NeverRepeatRevertedChange
			}),
		},
		{name: "a rollout slot is taken outside of the window", run: crash, breach: "I31", decide: func(s model.Observation) model.Decision {
			if s.ControlPlane.Slot == model.SlotOffered {
				s.ControlPlane.ClosedWindow = nil
			}
			return plan.Decide(s)
		}},
	} {
		t.Run(m.name, m.mustBeFound)
	}
}

// A new server counts as unreachable from its creation, and may join after Drover has taken the server for failed.
func TestSlowStarts(t *testing.T) {
	for name, o := range map[string]Options{
		"one server, a user deletes":    small(1, 1, environment.BudgetOf(environment.UserDelete)),
		"three servers, a user deletes": small(3, 0, environment.BudgetOf(environment.UserDelete)),
		"one server, a bad change":      small(1, 1, environment.BudgetOf(environment.BadChange)),
		"two servers, a host reboots":   small(2, 1, environment.BudgetOf(environment.HostOutage)),
	} {
		o.SlowStarts = true
		t.Run(name, func(t *testing.T) { mustHold(t, o) })
	}
}
