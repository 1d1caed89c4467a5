package plan_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func windowClosed(s *model.Observation) {
	s.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: now.Add(58 * time.Hour), Opening: "Saturday 2026-01-03 22:00 UTC"}
}

func versionPending(s *model.Observation) { s.Cluster.PendingVersion = "v1.37.0+rke2r1" }

func slot(p model.Slot) change { return func(s *model.Observation) { s.ControlPlane.Slot = p } }

func snapshotIs(requested bool, available model.Fact[bool]) change {
	return func(s *model.Observation) {
		s.RolloutSnapshot = &model.RolloutSnapshot{Name: "before", Requested: requested, Available: available}
	}
}

func decideWith(s model.Observation, changes ...change) model.Decision {
	for _, c := range changes {
		c(&s)
	}
	return plan.Decide(s)
}

// atBeginning are rollouts whose next step leads to a further server.
func atBeginning() map[string]model.Observation {
	return map[string]model.Observation{
		"surge":                healthy(3, outdated(1, 2, 3)),
		"no surge":             healthy(3, surge(0), outdated(1, 2, 3)),
		"last server":          healthy(3, outdated(3)),
		"only server":          healthy(1, outdated(1)),
		"prepared":             inPlace(3),
		"prepared only server": inPlace(1, surge(0), mode(model.InPlaceRequire)),
		"second restart":       inPlace(3, changed(2)),
		"before the snapshot":  healthy(3, outdated(1), snapshotIs(false, model.Known(false, now))),
		"after the snapshot":   healthy(3, outdated(1), snapshotIs(true, model.Known(true, now))),
		"without a network":    healthy(3, outdated(1), noNetwork),
	}
}

func noNetwork(s *model.Observation) {
	s.ControlPlane.NetworkOptional = true
	for i := range s.Machines {
		s.Machines[i].Node.Value.Ready = model.ConditionFalse
	}
}

func TestNoServerIsBegunWithoutWindowAndSlot(t *testing.T) {
	for name, s := range atBeginning() {
		t.Run(name, func(t *testing.T) {
			free := plan.Decide(s)
			if taken := decideWith(s, slot(model.SlotTaken)); free.Action == nil || !reflect.DeepEqual(taken, free) {
				t.Errorf("with a slot: %+v, without a limit: %+v", taken, free)
			}
			for _, p := range []model.Slot{model.SlotNotNeeded, model.SlotQueued, model.SlotOffered} {
				d := decideWith(s, windowClosed, slot(p))
				checkWaits(t, d)
				if d.Rule != plan.WaitForMaintenanceWindow || d.Action != nil {
					t.Fatalf("closed window, slot %q: %+v", p, d)
				}
				if w := d.Waits[0]; w.NeedsOperator || w.Recheck != 58*time.Hour || !strings.HasSuffix(w.Message, "Saturday 2026-01-03 22:00 UTC") {
					t.Errorf("wait for the window: %+v", w)
				}
			}
			d := decideWith(s, slot(model.SlotQueued))
			checkWaits(t, d)
			if d.Rule != plan.WaitForRolloutSlot || !blames(d, "--max-concurrent-rollouts") || d.Waits[0].NeedsOperator {
				t.Errorf("queued: %+v", d)
			}
			if d := decideWith(s, slot(model.SlotOffered)); d.Action != (model.TakeSlot{}) || d.Rule != plan.WaitForRolloutSlot {
				t.Errorf("offered: %+v", d)
			}
			if d := decideWith(s, slot(model.SlotOffered), onHold); d.Rule != "hold_rollout" {
				t.Errorf("offered and held: %+v", d)
			}
			for _, rest := range []change{windowClosed, onHold, versionPending} {
				if d := decideWith(s, slot(model.SlotTaken), rest); d.Action != (model.ReleaseSlot{}) {
					t.Errorf("a resting rollout keeps its slot: %+v", d)
				}
			}
		})
	}
}

// sameWithoutWindowOrSlot checks that windows and slots do not change the decision.
func sameWithoutWindowOrSlot(t *testing.T, s model.Observation) model.Decision {
	t.Helper()
	want := plan.Decide(s)
	for _, c := range []change{windowClosed, slot(model.SlotQueued), slot(model.SlotOffered)} {
		if got := decideWith(s, c); !reflect.DeepEqual(got, want) {
			t.Errorf("without a window or a slot: %+v, want %+v", got, want)
		}
	}
	return want
}

func TestBegunServersAndRepairsIgnoreTheSchedule(t *testing.T) {
	superseded := machine(3, func(m *model.Machine) { m.Superseded, m.UnhealthyFor = true, time.Second })
	for name, s := range map[string]model.Observation{
		"the surge has joined":         healthy(4, replicas(3), outdated(1, 2, 3)),
		"the old server has left":      healthy(2, replicas(3), surge(0), outdated(1, 2)),
		"a server leaves":              healthy(4, replicas(3), outdated(1, 2), deleting(1, model.PhaseWaitingForPreDrain)),
		"the download":                 inPlace(3, noRecord(1, 2, 3)),
		"announced for a repair":       inPlace(3, announced(2), crashing(2, "kube-scheduler")),
		"switched":                     inPlace(3, at(2, model.StepSwitch, model.ChangeSucceeded)),
		"remediation":                  healthy(3, outdated(1, 2, 3), dead(2), marked(2)),
		"a joiner that never joined":   healthy(2, replicas(3), surge(0), joining(3), outdated(3)),
		"unhealthy, surge":             healthy(3, outdated(1, 2, 3), crashing(2, "kube-scheduler")),
		"unhealthy, no surge":          healthy(3, surge(0), outdated(2), crashing(2, "kube-scheduler")),
		"just reverted":                healthy(3, surge(0), outdated(3), crashing(3, "kube-scheduler"), superseded),
		"unhealthy, in place":          inPlace(3, noRecord(2), crashing(2, "kube-scheduler")),
		"unhealthy, prepared":          inPlace(3, crashing(2, "kube-scheduler")),
		"unhealthy only server":        inPlace(1, surge(0), crashing(1, "kube-scheduler")),
		"unhealthy, needs a snapshot":  healthy(3, outdated(2), crashing(2, "kube-scheduler"), snapshotIs(false, model.Known(false, now))),
		"preparation is tried again":   inPlace(3, at(1, model.StepPrepare, model.ChangeBlocked), lasted(1, plan.BlockedRetry)),
		"a server is missing":          healthy(3, replicas(5), outdated(1, 2, 3)),
		"more servers than is desired": healthy(5, replicas(3)),
	} {
		t.Run(name, func(t *testing.T) {
			if d := sameWithoutWindowOrSlot(t, s); d.Action == nil {
				t.Errorf("no action: %+v", d)
			}
		})
	}
}

func TestRolloutThatCannotBeginTakesNoSlot(t *testing.T) {
	refused := func(s *model.Observation) { s.Cluster.Registration = model.Known(false, now) }
	for name, s := range map[string]model.Observation{
		"unreachable":          healthy(3, outdated(1), membersUnknown),
		"unhealthy":            healthy(3, outdated(1), crashing(2, "kube-scheduler")),
		"Require":              inPlace(1, mode(model.InPlaceRequire), withReplacementReason(1)),
		"no template":          healthy(3, outdated(1), func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }),
		"registration refused": healthy(3, outdated(1), refused),
		"failing snapshot":     healthy(3, outdated(1), snapshotIs(true, model.Known(false, now))),
		"blocked preparation":  inPlace(3, at(1, model.StepPrepare, model.ChangeBlocked)),
		"restore":              healthy(3, outdated(1), func(s *model.Observation) { s.Restore = &model.Restore{Name: "r"} }),
	} {
		t.Run(name, func(t *testing.T) {
			if d := sameWithoutWindowOrSlot(t, s); d.Action != nil || len(d.Waits) == 0 {
				t.Errorf("no wait: %+v", d)
			}
		})
	}
	brief := healthy(3, outdated(3), crashing(3, "kube-scheduler"), machine(3, func(m *model.Machine) { m.UnhealthyFor = time.Second }))
	early := healthy(3, outdated(1), refused, snapshotIs(false, model.Known(false, now)))
	for _, c := range []change{windowClosed, slot(model.SlotQueued), slot(model.SlotOffered)} {
		if d := decideWith(brief, c); d.Rule != plan.RequireHealthyControlPlane {
			t.Errorf("a short problem of the last outdated server: %+v", d)
		}
		if d := decideWith(early, c); d.Action != nil || !blames(d, "10.0.0.1:9345") {
			t.Errorf("a snapshot for a rollout that can't begin: %+v", d)
		}
	}
}

func TestSlotIsReleasedWhenTheRolloutIsOver(t *testing.T) {
	taken, release := slot(model.SlotTaken), model.ReleaseSlot{}
	run(t, []tcase{
		{name: "over", given: healthy(3, taken), action: release, rule: "release_rollout_place"},
		{name: "without a network", given: healthy(3, taken, noNetwork), action: release},
		{name: "only a paused server is left", given: healthy(3, taken, outdated(1), machine(1, func(m *model.Machine) { m.Paused = true })), action: release},
		{name: "not taken again", given: healthy(3, slot(model.SlotOffered)), rule: plan.Settled},
		{name: "no wait without a rollout", given: healthy(3, slot(model.SlotQueued), windowClosed), rule: plan.Settled},
	})
}

func TestStuckRolloutKeepsItsSlot(t *testing.T) {
	unread := machine(1, func(m *model.Machine) { m.Node = model.Unknown[model.Node]("no answer", now) })
	external := func(s *model.Observation) { s.ControlPlane.Datastore = model.External }
	remediated := func(s *model.Observation) {
		s.ControlPlane.Remediation.InProgress = &model.Remediation{Machine: "cp-4"}
	}
	for name, s := range map[string]model.Observation{
		"first server unhealthy":    healthy(3, outdated(1, 2), crashing(3, "kube-scheduler")),
		"last server unhealthy":     healthy(3, crashing(3, "kube-scheduler")),
		"last server unreachable":   healthy(3, dead(3)),
		"last member unreachable":   healthy(3, silent(3)),
		"only server unhealthy":     healthy(1, crashing(1, "kube-scheduler")),
		"only server unreachable":   healthy(1, unread, membersUnknown),
		"unreachable, no etcd":      healthy(1, unread, membersUnknown, external),
		"marked, but not replaced":  healthy(1, marked(1)),
		"not joining":               healthy(3, outdated(1, 2, 3), joining(4)),
		"last server not joining":   healthy(2, replicas(3), surge(0), joining(3)),
		"drain blocked":             healthy(4, replicas(3), outdated(1), deleting(1, model.PhaseDraining)),
		"paused while leaving":      healthy(4, replicas(3), deleting(1, model.PhaseDraining), machine(1, func(m *model.Machine) { m.Paused = true })),
		"drain in place blocked":    inPlace(3, at(2, model.StepDrain, model.ChangeRunning), needsDrain(2), excluded(2, time.Hour)),
		"reverted":                  inPlace(3, at(2, model.StepEnded, model.ChangeReverted)),
		"failed":                    inPlace(3, at(2, model.StepSwitch, model.ChangeFailed), crashing(2, "kube-scheduler")),
		"preparation blocked":       inPlace(3, at(2, model.StepPrepare, model.ChangeBlocked)),
		"preparation tried again":   inPlace(3, at(2, model.StepPrepare, model.ChangeRunning)),
		"snapshot failing":          healthy(3, outdated(1), snapshotIs(true, model.Known(false, now))),
		"snapshot unknown":          healthy(3, outdated(1), snapshotIs(false, model.Unknown[bool]("no answer", now))),
		"new server was remediated": healthy(3, outdated(1, 2, 3), remediated),
	} {
		for _, c := range []change{func(*model.Observation) {}, windowClosed, onHold, versionPending} {
			if d := decideWith(s, slot(model.SlotTaken), c); d.Action == (model.ReleaseSlot{}) {
				t.Errorf("%s: the slot is released", name)
			}
		}
	}
}

func TestClosedWindowIsListedAsHold(t *testing.T) {
	waits := plan.RolloutHeld(healthy(3, outdated(1), windowClosed))
	if len(waits) != 1 || !strings.Contains(waits[0].Message, "Saturday 2026-01-03 22:00 UTC") {
		t.Errorf("held by %+v", waits)
	}
}

func TestNoRestartBeginsAfterTheWindow(t *testing.T) {
	for name, s := range map[string]model.Observation{
		"announced":                   inPlace(3, announced(2)),
		"announced, before the drain": inPlace(3, announced(2), needsDrain(2), excluded(2, time.Hour)),
		"a budget holds the drain":    inPlace(1, at(1, model.StepDrain, model.ChangeRunning), needsDrain(1)),
		"drained":                     inPlace(3, at(2, model.StepDrain, model.ChangeSucceeded), excluded(2, time.Hour)),
	} {
		t.Run(name, func(t *testing.T) {
			if end, ends := decideWith(s, windowClosed).Action.(model.EndChange); !ends || end.Outcome != model.Dropped {
				t.Errorf("after the window: %+v", decideWith(s, windowClosed))
			}
			if free, queued := plan.Decide(s), decideWith(s, slot(model.SlotQueued)); !reflect.DeepEqual(free, queued) {
				t.Errorf("without a slot: %+v, want %+v", queued, free)
			}
		})
	}
}
