package plan_test

import (
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// rebooting is a healthy control plane whose hosts have all prepared a reboot.
func rebooting(n int, changes ...change) model.Observation {
	all := []change{mode(model.InPlaceNever)}
	for i := 1; i <= n; i++ {
		all = append(all, rebootDue(i, true), rebootAt(i, model.StepPrepare, model.ChangeSucceeded))
	}
	return healthy(n, append(all, changes...)...)
}

func rebootDue(i int, due bool) change {
	return machine(i, func(m *model.Machine) {
		m.Due = slices.DeleteFunc(m.Due, model.RestartPurpose.ComesAfterChanges)
		if due {
			m.Due = append(m.Due, model.ForReboot)
		}
	})
}

func rebootAt(i int, step model.ChangeStep, state model.ChangeState) change {
	return func(s *model.Observation) {
		at(i, step, state)(s)
		s.Machines[i-1].Change.Purpose, s.Machines[i-1].Change.NeedsDrain = model.ForReboot, true
	}
}

func rebooted(is ...int) change {
	return func(s *model.Observation) {
		for _, i := range is {
			s.Machines[i-1].Change, s.Machines[i-1].Due = nil, nil
		}
	}
}

func workerRebootsDue(s *model.Observation) {
	s.WorkerRestarts.Reboots = model.WorkerQueue{Left: 2, Next: "w-1"}
}

func workerRenewalsDue(s *model.Observation) {
	s.WorkerRestarts.Renewals = model.WorkerQueue{Left: 2, Next: "w-2"}
}

func workerRestarts(cause model.WaitCause) change {
	return func(s *model.Observation) {
		w := &s.WorkerRestarts
		w.Current, w.Reboots.Next, w.Renewals.Next = model.WorkerWait{Machine: "w-3", Cause: cause, Message: "words"}, "", ""
	}
}

func TestStepsOfAReboot(t *testing.T) {
	ready, drained := excluded(2, time.Minute), rebootAt(2, model.StepDrain, model.ChangeSucceeded)
	down := rebootAt(2, model.StepSwitch, model.ChangeRunning)
	run(t, []tcase{
		{name: "the hosts prepare", given: rebooting(3, noRecord(3)), action: model.PrepareChange{Machine: "cp-3", Purpose: model.ForReboot}},
		{name: "a follower begins", given: rebooting(3), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "the drain", given: rebooting(3, rebootAt(2, model.StepAnnounce, model.ChangeSucceeded), ready), action: model.DrainNode{Machine: "cp-2"}},
		{name: "the reboot", given: rebooting(3, drained, ready), action: model.RestartServer{Machine: "cp-2", Purpose: model.ForReboot}},
		{name: "one at a time", given: rebooting(3, down, dead(2)), rule: "wait_for_restart", blames: "cp-2"},
		{name: "the end", given: rebooting(3, rebootAt(2, model.StepSwitch, model.ChangeSucceeded)), action: ends("cp-2", model.Applied)},
		{name: "the leader is last", given: rebooting(3, rebooted(2)), action: model.AnnounceRestart{Machine: "cp-3"}},
		{
			name: "the leader hands over", given: rebooting(3, rebooted(2, 3), rebootAt(1, model.StepDrain, model.ChangeSucceeded), excluded(1, time.Minute)),
			action: model.MoveLeader{From: 1, To: 2, FromName: "node-cp-1-0000000a", ToName: "node-cp-2-0000000a"},
		},
		{name: "the only server", given: rebooting(1), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "withdrawn", given: rebooting(3, rebooted(1, 3), drained, rebootDue(2, false)), action: ends("cp-2", model.Dropped)},
		{name: "withdrawn too late", given: rebooting(3, rebooted(1, 3), down, rebootDue(2, false), undesired(2)), rule: "wait_for_restart"},
	})
	if got := plan.RestartOrder(rebooting(3)); !slices.Equal(got, []string{"cp-2", "cp-3", "cp-1"}) {
		t.Errorf("order %v", got)
	}
}

func TestRebootIsARollout(t *testing.T) {
	run(t, []tcase{
		{name: "a hold", given: rebooting(3, onHold), rule: "hold_rollout"},
		{name: "a window", given: rebooting(3, windowClosed), rule: "wait_for_maintenance_window"},
		{name: "a slot", given: rebooting(3, slot(model.SlotOffered)), action: model.TakeSlot{}},
		{name: "the slot stays", given: rebooting(3, slot(model.SlotTaken)), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "a health check", given: rebooting(3, checkFails), rule: "wait_for_health_checks"},
		{name: "an unhealthy server", given: rebooting(3, rebooted(3), crashing(3, "kube-apiserver")), blames: "cp-3"},
		{name: "two members", given: rebooting(2, noRecord(1, 2), windowClosed), rule: plan.RequireQuorumForReboot, blames: "cp"},
		{
			name: "two new members are asked", action: model.PrepareChange{Machine: "cp-2", Purpose: model.ForReboot},
			given: rebooting(2, rebooted(1), noRecord(2), machine(2, func(m *model.Machine) { m.MayHaveBooted = true })),
		},
		{name: "two servers without etcd", given: rebooting(2, withDatastore(model.External)), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "a change comes first", given: rebooting(3, noRecord(1, 2, 3), mode(model.InPlacePrefer), outdated(3)), action: model.PrepareChange{Machine: "cp-3"}},
		{name: "a change cancels a prepared reboot", given: rebooting(3, noRecord(1, 3), outdated(3)), action: ends("cp-2", model.Dropped)},
	})
}

func TestHostThatDoesNotReturnStopsTheReboots(t *testing.T) {
	down := rebootAt(2, model.StepSwitch, model.ChangeRunning)
	late, tooLate := record(2, func(c *model.Change) { c.Late = true }), record(2, func(c *model.Change) { c.Overdue = true })
	for want, all := range map[string][]model.Observation{
		"cp-2 has not returned from its reboot": {
			rebooting(3, down, dead(2), late), rebooting(3, down, dead(2), tooLate), rebooting(3, down, dead(2), tooLate, workerRebootsDue),
		},
		"the reboot of Machine cp-2 has failed": {rebooting(3, rebootAt(2, model.StepSwitch, model.ChangeFailed))},
	} {
		for _, s := range all {
			mustSay(t, s, want)
			if d := decideChecked(t, s); d.Action != nil || !d.Waits[0].NeedsOperator {
				t.Errorf("%s: %+v", want, d)
			}
		}
	}
}

func TestWorkersRebootAfterServers(t *testing.T) {
	const rule = plan.RebootWorkersAfterServers
	due, busy, begin := workerRebootsDue, workerRestarts(model.CauseWork), model.PrepareWorker{Machine: "w-1", Purpose: model.ForReboot}
	blocked := func(s *model.Observation) {
		s.WorkerRestarts.Reboots = model.WorkerQueue{Left: 1, Blocked: model.WorkerWait{Machine: "w-1", Cause: model.CauseUnhealthy, Message: "cordoned"}}
	}
	cases := []tcase{
		{name: "a server is left", given: rebooting(3, rebooted(2, 3), due), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "a server is outdated", given: inPlace(3, due), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "the servers are done", given: healthy(3, due), action: begin},
		{name: "an unhealthy server", given: healthy(3, due, crashing(3, "kube-apiserver")), blames: "cp-3"},
		{name: "a hold", given: healthy(3, due, onHold), rule: "hold_rollout"},
		{name: "a window", given: healthy(3, due, windowClosed), rule: "wait_for_maintenance_window"},
		{name: "a slot", given: healthy(3, due, slot(model.SlotOffered)), action: model.TakeSlot{}},
		{name: "the slot stays between workers", given: healthy(3, due, slot(model.SlotTaken)), action: begin},
		{name: "a begun worker keeps the slot", given: healthy(3, due, busy, slot(model.SlotTaken), windowClosed, onHold), rule: rule, blames: "w-3"},
		{name: "no worker can begin", given: healthy(3, blocked), rule: rule, blames: "w-1"},
	}
	for _, cause := range []model.WaitCause{model.CauseWork, model.CauseDrain, model.CauseFailing, model.CauseFailed, model.CauseOverdue} {
		cases = append(cases, tcase{name: string(cause), given: healthy(3, due, workerRestarts(cause)), rule: rule, blames: "w-3"})
	}
	run(t, cases)
}

func TestPausedWorkerNamesItsRemedy(t *testing.T) {
	run(t, []tcase{
		{name: "paused", given: healthy(3, workerRebootsDue, workerRestarts(model.CauseHold)), rule: plan.RebootWorkersAfterServers, blames: "w-3"},
	})
}

func TestRenewalOfWorkers(t *testing.T) {
	const waits = plan.RebootWorkersAfterServers
	due, begin := workerRenewalsDue, model.PrepareWorker{Machine: "w-2", Purpose: model.ForRenewal}
	run(t, []tcase{
		{name: "due", given: healthy(3, due), action: begin, rule: plan.RenewWorkerCertificates},
		{name: "one at a time", given: healthy(3, due, workerRestarts(model.CauseWork)), rule: waits, blames: "w-3"},
		{name: "no slot and no health check", given: inPlace(3, due, slot(model.SlotOffered), checkFails), action: begin},
		{name: "a hold", given: healthy(3, due, onHold), rule: waits},
		{name: "a window", given: healthy(3, due, windowClosed), rule: waits},
		{name: "a server restarts", given: inPlace(3, due, switching(2)), rule: "wait_for_restart"},
		{name: "a failed worker delays no server", given: inPlace(3, due, workerRestarts(model.CauseFailed)), action: model.AnnounceRestart{Machine: "cp-2"}},
	})
	if d := plan.Decide(healthy(3, due, crashing(3, "kube-apiserver"))); d.Action != nil {
		t.Errorf("with an unhealthy server: %+v", d)
	}
}
