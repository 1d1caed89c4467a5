package explorer

import (
	"fmt"
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/need"
)

// inPlace returns Options for a rollout in place.
func inPlace(servers int, mode environment.Mode, faults ...environment.Fault) Options {
	o := small(servers, 1, environment.BudgetOf(faults...))
	o.InPlace = mode
	return o
}

func minorChange(o Options) Options {
	o.MinorChange = true
	return o
}

func withoutHealthCheck(o Options) Options {
	o.NoHealthCheck = true
	return o
}

func mustHoldInPlace(t *testing.T, o Options) {
	t.Helper()
	var faults []int
	for f, n := range o.Budget {
		faults = append(faults, slices.Repeat([]int{f}, int(n))...)
	}
	t.Run(fmt.Sprintf("%s, mode %d, minor %t, faults %v", controlPlane(o.Servers, o.Surge), o.InPlace, o.MinorChange, faults), func(t *testing.T) {
		if o.Servers > 1 && (o.MinorChange || o.InPlace == environment.Prefer) {
			need.Time(t)
		}
		mustHold(t, o)
	})
}

// TestAnyFaultInPlace leaves five servers, and restores of more than one server, to `make explore`.
func TestAnyFaultInPlace(t *testing.T) {
	for _, o := range slices.Concat(InPlaceFaults(1, 0), InPlaceFaults(1, 1), InPlaceFaults(2, 1), InPlaceFaults(3, 1)) {
		if o.Servers == 1 || o.Budget[environment.RestoreRequest] == 0 {
			mustHoldInPlace(t, o)
		}
	}
}

// TestOtherControlPlanesInPlace explores the faults that concern a restart most.
func TestOtherControlPlanesInPlace(t *testing.T) {
	need.Time(t)
	for name, vary := range map[string]func(*Options){
		"five servers":                      func(o *Options) { o.Servers = 5 },
		"no surge":                          func(o *Options) { o.Surge = 0 },
		"one server needs a replacement":    func(o *Options) { o.NeedReplacement = 1 },
		"a snapshot is required":            func(o *Options) { o.SnapshotBefore = true },
		"an external datastore, one server": func(o *Options) { o.Servers, o.External = 1, true },
		"an external datastore, two":        func(o *Options) { o.Servers, o.External = 2, true },
	} {
		t.Run(name, func(t *testing.T) {
			for _, mode := range []environment.Mode{environment.Prefer, environment.Require} {
				for _, f := range []environment.Fault{environment.HostOutage, environment.TaskFailure, environment.BadChange} {
					o := inPlace(3, mode, f)
					o.NoHealthCheck, o.AtRest = f == environment.BadChange, f == environment.BadChange
					vary(&o)
					if !o.AtRest || o.NeedReplacement == 0 {
						mustHoldInPlace(t, o)
					}
				}
			}
		})
	}
	t.Run("inaccessible etcd", func(t *testing.T) {
		for _, servers := range []int{1, 3} {
			mustHoldInPlace(t, inaccessibleEtcd(inPlace(servers, environment.Prefer, environment.TaskFailure)))
		}
	})
}

// TestOverdueRestartBesideAnotherFailure explores a host that loses power for long, and another that fails.
func TestOverdueRestartBesideAnotherFailure(t *testing.T) {
	mustHold(t, inPlace(3, environment.Require, environment.HostOutage, environment.HostFailure))
}

// TestDeletionDuringABadChangeInPlace explores a deleted server that stops again when its host reverts the change.
func TestDeletionDuringABadChangeInPlace(t *testing.T) {
	o := withClientPorts(inPlace(3, environment.Require, environment.BadChange, environment.UserDelete))
	o.AtRest = true
	mustHold(t, o)
}

// misreading returns the planner for Machines that are changed by f.
func misreading(f func(*model.Machine, *model.Change)) Planner {
	return func(s model.Observation) model.Decision {
		s.Machines = slices.Clone(s.Machines)
		for i := range s.Machines {
			if m := &s.Machines[i]; m.Change != nil {
				c := *m.Change
				m.Change = &c
				f(m, &c)
			}
		}
		return plan.Decide(s)
	}
}

func TestMistakesInPlaceAreFound(t *testing.T) {
	for _, m := range []mutation{
		{
			name: "all prepared servers restart at once", run: inPlace(3, environment.Prefer), breach: "I26",
			decide: func(s model.Observation) model.Decision {
				s.Machines = slices.Clone(s.Machines)
				for i := range s.Machines {
					if m := &s.Machines[i]; m.MayBeDownForRestart() && m.Change.State == model.ChangeRunning {
						m.Change, m.Outdated = nil, nil
					}
				}
				return plan.Decide(s)
			},
		},
		{
			name: "a healthy server counts as restarted", run: inPlace(3, environment.Prefer), breach: "I27",
			decide: misreading(func(_ *model.Machine, c *model.Change) {
				if c.Step == model.StepSwitch {
					c.State = model.ChangeSucceeded
				}
			}),
		},
		{
			name: "a restart counts as a failure", run: inPlace(3, environment.Prefer, environment.TaskFailure), breach: "I17",
			decide: misreading(func(_ *model.Machine, c *model.Change) { c.Overdue, c.SkipsRemediation = true, false }),
		},
		{
			name: "a stuck server stays after a revert", run: withoutHealthCheck(minorChange(inPlace(3, environment.Prefer, environment.BadChange))), breach: "I3",
			decide: misreading(func(_ *model.Machine, c *model.Change) { c.Overdue = false }),
		},
		{
			name: "the mode Require replaces a server that can't change in place", run: inPlace(2, environment.Require), breach: "I28",
			decide: func(s model.Observation) model.Decision {
				s.ControlPlane.InPlace = model.InPlacePrefer
				return plan.Decide(s)
			},
		},
	} {
		t.Run(m.name, m.mustBeFound)
	}
}
