package plan_test

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// minorPending makes the pending change of all outdated servers irreversible.
func minorPending(s *model.Observation) {
	for i := range s.Machines {
		s.Machines[i].Irreversible = !s.Machines[i].UpToDate()
	}
}

func expiring(i int) change {
	return machine(i, func(m *model.Machine) {
		m.Renewal = "certificates expire"
		m.Outdated = append(m.Outdated, m.Renewal)
	})
}

func like(d model.Decision) string {
	created, creates := d.Action.(model.CreateMachine)
	if !creates {
		return "no server is created: " + d.Rule
	}
	return created.Like
}

func TestARepairBringsNoIrreversibleChange(t *testing.T) {
	for name, waits := range map[string]change{
		"window": windowClosed, "queue": slot(model.SlotQueued), "offer": slot(model.SlotOffered), "hold": onHold,
		"spec":  func(s *model.Observation) { s.ControlPlane.Problems = []string{"a window is invalid"} },
		"check": func(s *model.Observation) { slot(model.SlotTaken)(s); checkFails(s) },
	} {
		t.Run(name, func(t *testing.T) {
			for _, s := range []model.Observation{
				inPlace(3, crashing(2, "kube-scheduler"), minorPending),
				inPlace(3, changed(1), crashing(2, "kube-scheduler"), minorPending),
				inPlace(1, crashing(1, "kube-scheduler"), minorPending),
				healthy(3, outdated(1, 2, 3), crashing(2, "kube-scheduler"), minorPending),
			} {
				if plan.Decide(s).Action == nil {
					t.Error("no repair with a window and a slot")
				}
				d := decideWith(s, waits)
				if d.Rule != plan.RequireHealthyControlPlane || !strings.Contains(d.Waits[0].Blockers[0].Unblock, "a repair does not bring version") {
					t.Errorf("an unhealthy server: %+v", d)
				}
			}
			if got := like(decideWith(healthy(2, replicas(3), outdated(1, 2), minorPending), waits)); got != "cp-2" {
				t.Errorf("a missing server is like %q", got)
			}
			if got := like(decideWith(healthy(2, replicas(3), outdated(1), minorPending), waits)); got != "" {
				t.Errorf("beside an upgraded server, a missing server is like %q", got)
			}
			if got := like(decideWith(healthy(2, replicas(3), outdated(1, 2)), waits)); got != "" {
				t.Errorf("with a patch release, a missing server is like %q", got)
			}
			if d := decideWith(healthy(2, replicas(3), joining(3), outdated(1, 2, 3), minorPending), waits); d.Action != nil {
				t.Errorf("the replacement may not join: %+v", d)
			}
		})
	}
	missing := healthy(2, replicas(3), outdated(1, 2), minorPending)
	if got := like(plan.Decide(missing)); got != "" {
		t.Errorf("with a window and a slot, a missing server is like %q", got)
	}
	if got := like(decideWith(missing, surge(0), checkFails)); got != "" {
		t.Errorf("without a surge, the replacement is like %q", got)
	}
	if got := like(decideWith(missing, snapshotIs(true, model.Known(false, now)))); got != "cp-2" {
		t.Errorf("before the snapshot, a missing server is like %q", got)
	}
	if got := like(decideWith(missing, windowClosed, machine(1, func(m *model.Machine) { m.Runs = "v1.36.2+rke2r1" }))); got != "cp-1" {
		t.Errorf("after a patch release from another tool, a missing server is like %q", got)
	}
}

func TestAQueuedControlPlaneRenewsWithoutTheChange(t *testing.T) {
	queued, taken := slot(model.SlotQueued), slot(model.SlotTaken)
	failsFor := func(d time.Duration) change {
		return func(s *model.Observation) {
			checkFails(s)
			s.FailingFor, s.ControlPlane.HealthPolicy.Timeout = d, 5*time.Minute
		}
	}
	onlyRenews := machine(2, func(m *model.Machine) { m.Change.Purpose, m.Change.Desired = model.ForRenewal, false })
	upToDateButFor := func(i int) change { return machine(i, func(m *model.Machine) { m.Outdated = nil }) }
	run(t, []tcase{
		{name: "replacement", given: healthy(1, outdated(1), expiring(1), queued), action: model.CreateMachine{Purpose: model.Surge, Like: "cp-1"}},
		{name: "the replacement joins", given: healthy(1, joining(2), outdated(1, 2), expiring(1), queued), rule: plan.JoinOneServerAtATime},
		{
			name: "the expiring server leaves", given: healthy(4, replicas(3), outdated(1, 2, 3, 4), expiring(2), queued),
			action: model.DeleteMachine{Machine: "cp-2", Why: "the Machine is outdated: certificates expire"},
		},
		{name: "instead of the prepared change", given: inPlace(3, expiring(2), queued), action: model.PrepareChange{Machine: "cp-2", Purpose: model.ForRenewal}},
		{name: "despite a replacement reason", given: inPlace(1, noRecord(1), withReplacementReason(1), expiring(1), queued), action: model.PrepareChange{Machine: "cp-1", Purpose: model.ForRenewal}},
		{name: "the restart", given: inPlace(3, expiring(2), onlyRenews, queued), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "despite a failing check", given: inPlace(3, expiring(2), onlyRenews, queued, checkFails), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "a check keeps failing", given: inPlace(3, expiring(2), taken, failsFor(5*time.Minute)), action: model.PrepareChange{Machine: "cp-2", Purpose: model.ForRenewal}},
		{name: "a check may recover", given: inPlace(3, expiring(2), taken, failsFor(4*time.Minute)), rule: plan.WaitForHealthChecks},
		{name: "in the window", given: inPlace(3, expiring(2), onlyRenews, queued, windowClosed), rule: plan.WaitForMaintenanceWindow},
		{
			name: "with a slot, the change comes too", given: healthy(3, outdated(1, 2), upToDateButFor(3), expiring(3), slot(model.SlotTaken)),
			action: model.CreateMachine{Purpose: model.Surge},
		},
	})
}

// Only a restart that installs the release lets new servers follow.
func TestARestartWithTheSameReleaseIsNoUpgrade(t *testing.T) {
	for name, c := range map[string]struct {
		purpose       model.RestartPurpose
		version, like string
	}{
		"upgrade":                      {purpose: model.ForChange, version: "v1.37.0+rke2r1"},
		"rotation":                     {purpose: model.ForRotation, like: "cp-2"},
		"rotation that no longer fits": {purpose: model.ForChange, like: "cp-2"},
		"renewal":                      {purpose: model.ForRenewal, like: "cp-2"},
		"reboot":                       {purpose: model.ForReboot, like: "cp-2"},
	} {
		t.Run(name, func(t *testing.T) {
			restarts := machine(1, func(m *model.Machine) {
				m.Change.Purpose, m.Change.Version = c.purpose, cmp.Or(c.version, m.Version)
			})
			s := healthy(2, replicas(3), outdated(1, 2), minorPending, windowClosed, at(1, model.StepSwitch, model.ChangeSucceeded), restarts, crashing(1, "kube-scheduler"))
			if got := like(plan.Decide(s)); got != c.like {
				t.Errorf("a missing server is like %q, want %q", got, c.like)
			}
		})
	}
}
