package plan_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func versions(running, desired string) change {
	return func(s *model.Observation) {
		s.ControlPlane.Version = desired
		for i := range s.Machines {
			s.Machines[i].Version = running
		}
	}
}

func expiresIn(i, days int) change {
	return machine(i, func(m *model.Machine) { m.CertificatesExpireAt = now.AddDate(0, 0, days) })
}

func renewalAt(i int, step model.ChangeStep, state model.ChangeState) change {
	return func(s *model.Observation) {
		at(i, step, state)(s)
		s.Machines[i-1].Change.Purpose = model.ForRenewal
	}
}

func afterRevert(i int) change { return record(i, func(c *model.Change) { c.AfterRevert = true }) }

func topologyWaits(s *model.Observation) { s.Cluster.PendingVersion = "v1.37.0+rke2r1" }

func invalidWindows(s *model.Observation) {
	s.ControlPlane.Problems, s.ControlPlane.InvalidWindows = []string{"a window is invalid"}, true
}

// waitsOfAChange keep the change of inPlace(n) from server cp-1 for good.
func waitsOfAChange() map[string]change {
	all := func(changes ...change) change {
		return func(s *model.Observation) {
			for _, c := range changes {
				c(s)
			}
		}
	}
	return map[string]change{
		"reverted":        at(1, model.StepEnded, model.ChangeReverted),
		"blocked":         at(1, model.StepPrepare, model.ChangeBlocked),
		"slow download":   all(at(1, model.StepPrepare, model.ChangeRunning), lasted(1, plan.SlowPrepare)),
		"lower version":   versions("v1.36.3+rke2r1", "v1.35.7+rke2r1"),
		"skipped version": versions("v1.34.3+rke2r1", "v1.36.3+rke2r1"),
		"another tool":    all(versions("v1.35.7+rke2r1", "v1.35.8+rke2r1"), machine(1, func(m *model.Machine) { m.Runs = "v1.36.3+rke2r1" })),
		"etcd is too old": all(versions("v1.33.1+rke2r1", "v1.34.3+rke2r1"), member(1, func(m *model.Member) { m.Version = "3.5.21" })),
		"needs a host":    all(mode(model.InPlaceRequire), needHosts),
		"no template":     all(needHosts, noTemplate),
		"refused setting": all(needHosts, func(s *model.Observation) { s.Cluster.BootstrapData = model.Known(false, now) }),
		"port 9345":       all(needHosts, func(s *model.Observation) { s.Cluster.Registration = model.Known(false, now) }),
		"problem":         func(s *model.Observation) { s.ControlPlane.Problems = []string{"maxSurge is 0"} },
		"topology":        topologyWaits,
		"queue":           slot(model.SlotQueued),
		"failed check":    all(checkFails, func(s *model.Observation) { s.FailingFor = time.Hour }),
		"failed snapshot": snapshotIs(true, model.Known(false, now)),
		"chart":           func(s *model.Observation) { s.PendingChart = &model.PendingChart{Name: "canal", For: plan.SlowCharts} },
		"rollback of itself": all(at(1, model.StepPrepare, model.ChangeSucceeded), rollsBackItself, func(s *model.Observation) {
			if len(s.Machines) > 1 {
				at(1, model.StepEnded, model.ChangeReverted)(s)
			}
		}),
		"crash loop": func(s *model.Observation) {
			s.ControlPlane.HealthPolicy.AfterChange, s.ControlPlane.HealthPolicy.BetweenServers, s.LastRestart = true, time.Minute, "kube-scheduler"
		},
	}
}

func needHosts(s *model.Observation) {
	for i := range s.Machines {
		withReplacementReason(i + 1)(s)
	}
}

func rollsBackItself(s *model.Observation) {
	s.Cluster.ManagesItself = true
	s.Machines[0].Change.RestoresOnFailure = true
}

// renewAll carries out the decisions until no certificates are due. Only steps of a renewal may come.
func renewAll(t *testing.T, s model.Observation) {
	t.Helper()
	isDue := func(m model.Machine) bool { return m.Renewal != "" }
	on := func(name string) *model.Machine {
		return &s.Machines[slices.IndexFunc(s.Machines, func(m model.Machine) bool { return m.Name == name })]
	}
	for range 50 {
		if !slices.ContainsFunc(s.Machines, isDue) && s.WorkerRestarts.Renewals.Left == 0 {
			return
		}
		switch d := plan.Decide(s); a := d.Action.(type) {
		case model.PrepareWorker:
			s.WorkerRestarts.Renewals = model.WorkerQueue{}
		case model.PrepareChange:
			m := on(a.Machine)
			if a.Purpose != model.ForRenewal {
				m.Change = &model.Change{Step: model.StepPrepare, State: model.ChangeBlocked, Desired: true}
				continue
			}
			wasReverted := m.Change != nil && m.Change.Step == model.StepEnded
			m.Change = &model.Change{Step: model.StepPrepare, State: model.ChangeSucceeded, Desired: true, Purpose: a.Purpose, AfterRevert: wasReverted}
		case model.AnnounceRestart:
			on(a.Machine).Change.Step = model.StepAnnounce
		case model.MoveLeader:
			s.Etcd.Members.Value[a.From-1].Leader, s.Etcd.Members.Value[a.To-1].Leader = false, true
		case model.RestartServer:
			if a.Purpose != model.ForRenewal {
				t.Fatalf("%s gets the change", a.Machine)
			}
			on(a.Machine).Change.Step = model.StepSwitch
		case model.EndChange:
			endRenewal(on(a.Machine), a.Outcome)
		default:
			t.Fatalf("no renewal: %+v", d)
		}
	}
	t.Fatalf("the renewal does not end: %+v", plan.Decide(s))
}

func endRenewal(m *model.Machine, how model.Outcome) {
	wasReverted := m.Change.AfterRevert
	m.Change = nil
	if wasReverted {
		m.Change = &model.Change{Step: model.StepEnded, State: model.ChangeReverted, Desired: true}
	}
	if how == model.Applied {
		m.Renewal, m.Outdated = "", m.Outdated[:1]
	}
}

func withoutLoadBalancers(s *model.Observation) { s.ControlPlane.ExcludeFromLoadBalancers = false }

func TestCertificatesAreRenewedWhileAChangeWaits(t *testing.T) {
	for name, waits := range waitsOfAChange() {
		t.Run(name, func(t *testing.T) {
			for _, n := range []int{1, 3} {
				if d := plan.Decide(inPlace(n, waits)); d.Action != nil {
					t.Fatalf("the change of %d servers does not wait: %+v", n, d)
				}
				for _, due := range []change{expiring(1), expiring(n), workerRenewalsDue} {
					renewAll(t, inPlace(n, withoutLoadBalancers, waits, due))
				}
			}
		})
	}
}

func TestCertificatesAreRenewedBesideAnyWaits(t *testing.T) {
	waits, random := waitsOfAChange(), rand.New(rand.NewPCG(1, 2))
	names := slices.Sorted(maps.Keys(waits))
	for range 500 {
		n := 1 + 2*random.IntN(2)
		changes, chosen := []change{withoutLoadBalancers}, []string{}
		for range 3 {
			name := names[random.IntN(len(names))]
			changes, chosen = append(changes, waits[name]), append(chosen, name)
		}
		for i := random.IntN(n); i < n; i++ {
			changes = append(changes, expiring(i+1))
		}
		t.Run(strings.Join(chosen, ","), func(t *testing.T) { renewAll(t, inPlace(n, append(changes, workerRenewalsDue)...)) })
	}
}

func TestANewWaitHidesNoRenewal(t *testing.T) {
	rules := append([]plan.Rule{plan.WaitsForChanges("a new cause")}, plan.Rules()...)
	if got, want := plan.DecideWith(rules, inPlace(3, expiring(2))).Action, (model.PrepareChange{Machine: "cp-2", Purpose: model.ForRenewal}); got != want {
		t.Errorf("a server: %+v", got)
	}
	if got, want := plan.DecideWith(rules, inPlace(3, workerRenewalsDue)).Action, (model.PrepareWorker{Machine: "w-2", Purpose: model.ForRenewal}); got != want {
		t.Errorf("a worker: %+v", got)
	}
}

func TestWhatHoldsARenewalNamesTheExpiry(t *testing.T) {
	reverted := at(1, model.StepEnded, model.ChangeReverted)
	expiry := func(s *model.Observation) { s.WorkersExpireAt = now }
	for name, holds := range map[string]change{
		"hold": onHold, "window": windowClosed, "invalid window": invalidWindows, "quorum": dead(3), "restart": at(3, model.StepSwitch, model.ChangeFailed),
		"pause":   func(s *model.Observation) { s.Cluster.Paused = true },
		"joining": func(s *model.Observation) { joining(4)(s); replicas(4)(s) },
	} {
		t.Run(name, func(t *testing.T) {
			prepared := renewalAt(2, model.StepPrepare, model.ChangeSucceeded)
			mustSay(t, inPlace(3, reverted, expiring(2), prepared, holds), "Machine cp-2 needs new certificates (certificates expire)")
			mustSay(t, inPlace(3, reverted, workerRenewalsDue, expiry, holds), "certificates of workers expire at 2026-01-01T12:00:00Z")
		})
	}
	mustSay(t, healthy(3, workerRenewalsDue, expiry, crashing(3, "kube-apiserver")), "certificates of workers expire at")
	mustSay(t, healthy(2, mode(model.InPlaceRequire), expiring(2)), "Machine cp-2 needs new certificates")
}

func TestARenewalAndTheChangeThatWaits(t *testing.T) {
	prepared, renew := renewalAt(2, model.StepPrepare, model.ChangeSucceeded), model.PrepareChange{Machine: "cp-2", Purpose: model.ForRenewal}
	drains := func(s *model.Observation) {
		at(3, model.StepDrain, model.ChangeRunning)(s)
		needsDrain(3)(s)
		excluded(3, time.Minute)(s)
	}
	failed := renewalAt(2, model.StepEnded, model.ChangeReverted)
	run(t, []tcase{
		{name: "a change that goes on renews too", given: inPlace(3, expiring(2), expiresIn(2, 20)), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "a change keeps its download for the window", given: inPlace(3, expiring(2), windowClosed), rule: plan.WaitForMaintenanceWindow},
		{name: "a download is awaited", given: inPlace(3, expiring(2), at(3, model.StepPrepare, model.ChangeRunning)), rule: plan.PrepareChangeBeforeRestart},
		{name: "the last days", given: inPlace(3, expiring(2), expiresIn(2, 6), at(3, model.StepPrepare, model.ChangeRunning)), action: renew},
		{name: "a drain is awaited", given: inPlace(3, expiring(2), expiresIn(2, 20), drains), rule: plan.DrainBeforeRestart},
		{name: "a drain in the last days", given: inPlace(3, expiring(2), expiresIn(2, 6), drains), action: ends("cp-3", model.Dropped)},
		{name: "a drain holds no worker", given: inPlace(3, workerRenewalsDue, drains), action: model.PrepareWorker{Machine: "w-2", Purpose: model.ForRenewal}},
		{name: "the revert counts during the renewal", given: inPlace(3, expiring(2), prepared, afterRevert(2), windowClosed), rule: plan.WaitForMaintenanceWindow, blames: "cp"},
		{name: "and after its end", given: inPlace(3, prepared, afterRevert(2)), rule: plan.NeverRepeatRevertedChange},
		{name: "a reverted renewal is not repeated", given: inPlace(3, expiring(2), failed), rule: plan.NeverRepeatRevertedChange},
		{name: "until the spec changes", given: inPlace(3, expiring(2), failed, undesired(2)), action: ends("cp-2", model.Dropped)},
		{name: "the slot is released outside of the window", given: inPlace(3, expiring(2), prepared, windowClosed, slot(model.SlotTaken)), action: model.ReleaseSlot{}},
	})
	mustSay(t, inPlace(3, expiring(2), prepared, afterRevert(2), windowClosed), "maintenance window")
	if waits := plan.Decide(inPlace(3, expiring(2), prepared, afterRevert(2), windowClosed)).Waits; waits[len(waits)-1].Rule != plan.NeverRepeatRevertedChange {
		t.Errorf("the revert is no longer reported: %+v", waits)
	}
}

func TestAHostThatDoesNotPrepareHoldsNoOtherRenewal(t *testing.T) {
	prepared := renewalAt(2, model.StepPrepare, model.ChangeSucceeded)
	blocked, running := renewalAt(3, model.StepPrepare, model.ChangeBlocked), renewalAt(3, model.StepPrepare, model.ChangeRunning)
	refused := record(3, func(c *model.Change) { c.Refusal = "the Node is full" })
	due := func(changes ...change) model.Observation {
		return healthy(3, append([]change{mode(model.InPlacePrefer), expiring(3)}, changes...)...)
	}
	second := model.AnnounceRestart{Machine: "cp-2"}
	run(t, []tcase{
		{name: "blocked", given: due(expiring(2), prepared, blocked), action: second},
		{name: "refused", given: due(expiring(2), prepared, running, refused), action: second},
		{name: "slow", given: due(expiring(2), prepared, running, lasted(3, plan.SlowPrepare)), action: second},
		{name: "a preparation is awaited", given: due(expiring(2), prepared, running), rule: plan.PrepareChangeBeforeRestart},
		{name: "beside a change that waits", given: inPlace(3, topologyWaits, expiring(2), expiring(3), prepared, blocked), action: second},
		{name: "a worker", given: due(blocked, workerRenewalsDue), action: model.PrepareWorker{Machine: "w-2", Purpose: model.ForRenewal}},
		{name: "a change needs all hosts", given: inPlace(3, expiring(3), blocked), rule: plan.PrepareChangeBeforeRestart},
	})
	mustSay(t, due(blocked), "the renewal of the certificates can't be prepared on Machine cp-3")
}

func TestAWorkerThatRenewsBesideTheServers(t *testing.T) {
	works, failed := workerRestarts(model.CauseWork), workerRestarts(model.CauseFailed)
	run(t, []tcase{
		{name: "no server restarts meanwhile", given: inPlace(1, workerRenewalsDue, works), rule: plan.RestartOneServerAtATime, blames: "w-3"},
		{name: "unless the worker has failed", given: inPlace(1, workerRenewalsDue, failed), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "or is late", given: inPlace(1, workerRenewalsDue, workerRestarts(model.CauseOverdue)), action: model.AnnounceRestart{Machine: "cp-1"}},
	})
	for name, waits := range waitsOfAChange() {
		d := plan.Decide(inPlace(1, waits, workerRenewalsDue, failed))
		if !slices.ContainsFunc(d.Waits, func(w model.Wait) bool { return w.NeedsOperator && strings.Contains(w.Message, "w-3") }) {
			t.Errorf("%s hides the worker: %+v", name, d)
		}
	}
}

func TestAdviceBesideARenewalIsSafe(t *testing.T) {
	advice := func(s model.Observation) string {
		d := plan.Decide(s)
		return strings.Join(plan.Of(d.Rule).OptionsFor(s, d.Waits[0]), "; ") + d.Waits[0].Blockers[0].Unblock
	}
	blocked := renewalAt(1, model.StepPrepare, model.ChangeBlocked)
	if text := advice(inPlace(1, expiring(1), blocked, afterRevert(1))); strings.Contains(text, "Never") {
		t.Errorf("a new server would get the reverted change: %s", text)
	}
	if text := advice(healthy(1, workerRenewalsDue, workerRestarts(model.CauseHold))); strings.Contains(text, "leave out") {
		t.Errorf("a paused worker that has begun can't be left out: %s", text)
	}
}

func TestAReplacementForARenewalCopiesTheExpiringServer(t *testing.T) {
	lower, like2 := versions("v1.36.3+rke2r1", "v1.35.7+rke2r1"), model.CreateMachine{Purpose: model.Surge, Like: "cp-2"}
	failedCheck := waitsOfAChange()["failed check"]
	for name, waits := range map[string]change{"version": lower, "topology": topologyWaits, "snapshot": snapshotIs(true, model.Known(false, now))} {
		run(t, []tcase{
			{name: name, given: healthy(3, outdated(1, 2, 3), expiring(2), waits), action: like2},
			{name: name + ", the copy joins", given: healthy(3, joining(4), outdated(1, 2, 3, 4), expiring(2), waits), rule: plan.JoinOneServerAtATime},
			{
				name: name + ", the server leaves", given: healthy(4, replicas(3), outdated(1, 2, 3, 4), expiring(2), waits),
				action: model.DeleteMachine{Machine: "cp-2", Why: "the Machine is outdated: certificates expire"},
			},
			{name: name + ", no surge", given: healthy(3, surge(0), outdated(1, 2, 3), expiring(2), waits)},
		})
	}
	run(t, []tcase{
		{name: "the newest server has the change", given: healthy(3, outdated(1, 2), expiring(2), failedCheck), action: like2},
		{name: "the data may need the upgrade", given: healthy(3, outdated(1, 2), minorPending, expiring(2), failedCheck), action: model.CreateMachine{Purpose: model.Surge, Like: "cp-3"}},
		{name: "the only server has no spare host", given: healthy(1, surge(0), expiring(1), waitsOfAChange()["problem"]), rule: plan.HoldRollout},
	})
}

func TestAClusterThatManagesItselfDoesNotRollBack(t *testing.T) {
	patch := record(1, func(c *model.Change) { c.Reversible = true })
	run(t, []tcase{
		{name: "a minor version", given: inPlace(1, rollsBackItself), rule: plan.NeverRollBackOwnCluster, blames: "cp"},
		{name: "before the download and the window", given: inPlace(1, at(1, model.StepPrepare, model.ChangeRunning), rollsBackItself, windowClosed), rule: plan.NeverRollBackOwnCluster},
		{name: "a patch release", given: inPlace(1, rollsBackItself, patch), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "the setting is removed", given: inPlace(1, rollsBackItself, undesired(1)), action: ends("cp-1", model.Dropped)},
	})
}
