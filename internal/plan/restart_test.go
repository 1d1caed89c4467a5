package plan_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// inPlace is a healthy control plane whose servers are all outdated and have prepared the change.
func inPlace(n int, changes ...change) model.Observation {
	all := []change{mode(model.InPlacePrefer)}
	for i := 1; i <= n; i++ {
		all = append(all, outdated(i), at(i, model.StepPrepare, model.ChangeSucceeded))
	}
	return healthy(n, append(all, changes...)...)
}

func mode(m model.InPlaceMode) change {
	return func(s *model.Observation) { s.ControlPlane.InPlace = m }
}

// at sets the record of a desired change.
func at(i int, step model.ChangeStep, state model.ChangeState) change {
	return machine(i, func(m *model.Machine) {
		m.Change = &model.Change{Step: step, State: state, Desired: true, Message: "words of the host"}
		m.Change.SkipsRemediation = m.Restarting()
	})
}

func record(i int, f func(*model.Change)) change {
	return machine(i, func(m *model.Machine) { f(m.Change) })
}

func noRecord(is ...int) change {
	return func(s *model.Observation) {
		for _, i := range is {
			s.Machines[i-1].Change = nil
		}
	}
}

func changed(is ...int) change {
	return func(s *model.Observation) {
		for _, i := range is {
			s.Machines[i-1].Change, s.Machines[i-1].Outdated = nil, nil
		}
	}
}

func announced(i int) change  { return at(i, model.StepAnnounce, model.ChangeSucceeded) }
func switching(i int) change  { return at(i, model.StepSwitch, model.ChangeRunning) }
func undesired(i int) change  { return record(i, func(c *model.Change) { c.Desired = false }) }
func needsDrain(i int) change { return record(i, func(c *model.Change) { c.NeedsDrain = true }) }

func retries(i, n int) change { return record(i, func(c *model.Change) { c.Retries = n }) }

func lasted(i int, d time.Duration) change { return record(i, func(c *model.Change) { c.For = d }) }

// overdue is an overdue restart whose server MachineHealthChecks may mark again.
func overdue(i int) change {
	return record(i, func(c *model.Change) { c.Overdue, c.SkipsRemediation = true, false })
}

func withReplacementReason(i int) change {
	return machine(i, func(m *model.Machine) {
		m.Change, m.ReplacementReasons = nil, []string{"spec.preRKE2Commands needs a replacement"}
	})
}

// crashing lets a static pod fail for a long time.
func crashing(i int, pod string) change {
	return machine(i, func(m *model.Machine) {
		m.Components, m.UnhealthyFor = map[string]model.Fact[bool]{pod: {Known: true, Reason: "not ready"}}, time.Hour
	})
}

func toReplace(i int) change {
	return machine(i, func(m *model.Machine) { m.Unhealthy = &model.RemediationRequest{} })
}

func apiDown(s *model.Observation) {
	membersUnknown(s)
	nodesUnread(s)
}

func withDatastore(d model.Datastore) change {
	return func(s *model.Observation) { s.ControlPlane.Datastore = d; membersUnknown(s) }
}

func onHold(s *model.Observation)     { s.ControlPlane.RolloutHeld = "a test" }
func noTemplate(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }

func snapshotMissing(s *model.Observation) {
	s.RolloutSnapshot = &model.RolloutSnapshot{Name: "before", Available: model.Known(false, now)}
}

func ends(machine string, how model.Outcome) model.Action {
	return model.EndChange{Machine: machine, Outcome: how}
}

func TestStepsOfARestart(t *testing.T) {
	const prepare = "prepare_change_before_restart"
	running, blocked := at(2, model.StepPrepare, model.ChangeRunning), at(2, model.StepPrepare, model.ChangeBlocked)
	ready := excluded(2, time.Minute)
	run(t, []tcase{
		{name: "all hosts prepare at once", given: inPlace(3, running, noRecord(3)), action: model.PrepareChange{Machine: "cp-3"}},
		{name: "no restart before all are prepared", given: inPlace(3, running), rule: prepare, blames: "cp-2"},
		{name: "blocked", given: inPlace(3, blocked, lasted(2, plan.BlockedRetry-1)), rule: prepare, blames: "cp-2"},
		{name: "blocked again", given: inPlace(3, blocked, retries(2, 2), lasted(2, 8*time.Minute-1)), rule: prepare, blames: "cp-2"},
		{name: "blocked for days", given: inPlace(3, blocked, retries(2, 500), lasted(2, 30*time.Minute)), action: model.PrepareChange{Machine: "cp-2"}},
		{name: "blocked for a while", given: inPlace(3, blocked, lasted(2, plan.BlockedRetry)), action: model.PrepareChange{Machine: "cp-2"}},
		{name: "nothing that a new server needs is needed", given: inPlace(3, noTemplate, surge(0)), action: model.AnnounceRestart{Machine: "cp-2"}},
		{name: "the snapshot is needed without a template", given: inPlace(3, noTemplate, snapshotMissing), action: model.TakeSnapshot{Snapshot: "before"}},
		{name: "no snapshot while a host is blocked", given: inPlace(3, blocked, snapshotMissing), rule: prepare},
		{name: "load balancers", given: inPlace(3, announced(2)), action: model.ExcludeFromLoadBalancers{Machine: "cp-2"}},
		{name: "load balancers need time", given: inPlace(3, announced(2), excluded(2, time.Second)), rule: "remove_from_load_balancers_before_restart"},
		{name: "a minor version drains", given: inPlace(3, announced(2), ready, needsDrain(2)), action: model.DrainNode{Machine: "cp-2"}},
		{name: "the drain lasts", given: inPlace(3, at(2, model.StepDrain, model.ChangeRunning), ready, needsDrain(2)), rule: "drain_before_restart"},
		{name: "a patch does not drain", given: inPlace(3, announced(2), ready), action: model.RestartServer{Machine: "cp-2"}},
		{
			name: "the leader hands over to a changed server", given: inPlace(3, changed(3), announced(1), excluded(1, time.Minute)),
			action: model.MoveLeader{From: 1, To: 3, FromName: "node-cp-1-0000000a", ToName: "node-cp-3-0000000a"},
		},
		{name: "the only server", given: inPlace(1, surge(0), announced(1)), action: model.RestartServer{Machine: "cp-1"}},
		{name: "the only server without access to etcd", given: inPlace(1, withDatastore(model.Inaccessible), announced(1)), action: model.RestartServer{Machine: "cp-1"}},
		{name: "two servers with an external datastore", given: inPlace(2, withDatastore(model.External)), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "healthy", given: inPlace(3, at(2, model.StepSwitch, model.ChangeSucceeded)), action: ends("cp-2", model.Applied)},
		{name: "not healthy yet", given: inPlace(3, at(2, model.StepSwitch, model.ChangeSucceeded), silent(2)), rule: "wait_for_restarted_server"},
		{name: "unknown is not healthy", given: inPlace(3, at(2, model.StepSwitch, model.ChangeSucceeded), membersUnknown)},
		{name: "canceled", given: inPlace(3, at(2, model.StepSwitch, model.ChangeCanceled)), rule: "wait_for_restarted_server"},
		{name: "canceled for a while", given: inPlace(3, at(2, model.StepSwitch, model.ChangeCanceled), lasted(2, plan.CanceledRetry)), action: ends("cp-2", model.Dropped)},
	})
}

func TestRestartKeepsQuorum(t *testing.T) {
	unmatched := func(answers bool) change {
		return func(s *model.Observation) {
			s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{ID: 9, Name: "by-hand", Answers: model.Known(answers, now)})
		}
	}
	removal := machine(3, func(m *model.Machine) { m.Node.Value.RemovalRequested = true })
	ready := excluded(2, time.Minute)
	run(t, []tcase{
		{name: "before the choice", given: inPlace(3, unmatched(false)), rule: "restart_one_server_at_a_time", blames: "by-hand"},
		{name: "after the drain", given: inPlace(3, announced(2), ready, unmatched(false)), rule: "keep_quorum_during_restart", blames: "by-hand"},
		{name: "the only Machine is not the only voter", given: inPlace(1, announced(1), unmatched(true), unmanaged), rule: "keep_quorum_during_restart"},
		{name: "RKE2 removes another member", given: inPlace(3, announced(2), ready, removal), rule: "keep_quorum_during_restart", blames: "node-cp-3"},
		{name: "an election only delays", given: inPlace(3, announced(2), ready, silent(3)), rule: plan.RequireHealthyControlPlane},
		{name: "a second announcement", given: inPlace(3, announced(2), switching(3)), action: ends("cp-2", model.Dropped)},
	})
}

func TestRestartGivesWayUntilItHasBegun(t *testing.T) {
	for name, c := range map[string]change{
		"a hold": onHold, "a leaving server": deleting(3, model.PhaseWaitingForPreDrain), "its own deletion": deleting(2, model.PhaseWaitingForPreDrain),
		"a scale up": replicas(5), "a scale down": replicas(1), "a failure": dead(3), "its own failure": dead(2),
		"the mode Never": mode(model.InPlaceNever), "another spec": undesired(2),
	} {
		t.Run(name, func(t *testing.T) {
			run(t, []tcase{
				{name: "before", given: inPlace(3, noRecord(1, 3), at(2, model.StepDrain, model.ChangeRunning), c), action: ends("cp-2", model.Dropped)},
				{name: "after", given: inPlace(3, noRecord(1, 3), switching(2), c, machine(2, func(m *model.Machine) { m.UnreachableFor = 0 })), rule: plan.WaitForRestart},
			})
		})
	}
}

func TestRestartIsNoFailure(t *testing.T) {
	const overdueRule = "wait_for_overdue_restart"
	remediated := model.DeleteMachine{Machine: "cp-2", Why: "its health check failed", Remediate: true}
	gone := machine(2, func(m *model.Machine) { m.InfrastructureGone = model.Known(true, now) })
	run(t, []tcase{
		{name: "marked", given: inPlace(3, switching(2), dead(2), toReplace(2)), rule: plan.WaitForRestart},
		{name: "marked, with a result", given: inPlace(3, at(2, model.StepSwitch, model.ChangeSucceeded), dead(2), toReplace(2)), rule: "wait_for_restarted_server"},
		{name: "overdue", given: inPlace(3, switching(2), record(2, func(c *model.Change) { c.Overdue = true })), action: model.AllowRemediation{Machine: "cp-2"}},
		{name: "overdue, and no server joins", given: inPlace(3, switching(2), overdue(2), replicas(5)), rule: overdueRule},
		{name: "overdue and marked", given: inPlace(3, mode(model.InPlaceRequire), switching(2), overdue(2), crashing(2, "kube-apiserver"), toReplace(2), deleting(3, model.PhaseWaitingForPreDrain), noRecord(3)), action: remediated},
		{name: "deleted and unreachable", given: inPlace(3, switching(2), dead(2), deleting(2, model.PhaseWaitingForPreDrain)), action: removeFailed(2)},
		{
			name: "deleted and overdue: the server may still stop, and leaves first", action: model.CreateMachine{Purpose: model.Rescue}, blames: "cp-2",
			given: inPlace(3, switching(2), overdue(2), deleting(2, model.PhaseWaitingForPreDrain), noRecord(3), crashing(3, "kube-apiserver"), deleting(3, model.PhaseWaitingForPreDrain),
				machine(3, func(m *model.Machine) { m.DeletingSince = ago(time.Hour) })),
		},
		{
			name: "the host is gone", given: inPlace(3, switching(2), dead(2), gone),
			action: model.RemoveMember{Member: 2, Precondition: model.HostFailed, Why: "its infrastructure machine no longer exists", Name: "node-cp-2-0000000a", Machine: "cp-2"},
		},
	})
}

func TestBadChangeInPlace(t *testing.T) {
	require, ended := mode(model.InPlaceRequire), at(2, model.StepEnded, model.ChangeReverted)
	failed, scheduler := at(2, model.StepSwitch, model.ChangeFailed), crashing(2, "kube-scheduler")
	stuck := func(more ...change) model.Observation {
		return inPlace(3, append([]change{changed(1, 3), switching(2), overdue(2), dead(2)}, more...)...)
	}
	run(t, []tcase{
		{name: "reverted", given: inPlace(3, at(2, model.StepSwitch, model.ChangeReverted)), action: ends("cp-2", model.Reverted)},
		{name: "reverted, and the kubelet has not reported", given: inPlace(3, at(2, model.StepSwitch, model.ChangeReverted), dead(2)), rule: "wait_for_restarted_server"},
		{name: "not again", given: inPlace(3, ended), rule: plan.NeverRepeatRevertedChange},
		{name: "no replacement either", given: inPlace(3, ended, withReplacementReason(1), withReplacementReason(3)), rule: plan.NeverRepeatRevertedChange},
		{name: "another spec", given: inPlace(3, ended, undesired(2)), action: ends("cp-2", model.Dropped)},
		{name: "failed", given: inPlace(3, failed, scheduler), rule: "wait_for_restarted_server"},
		{name: "failed, and only the host sees the fault", given: inPlace(3, failed), rule: "wait_for_restarted_server", blames: "cp-2"},
		{name: "also after a long time", given: inPlace(3, failed, overdue(2), record(2, func(c *model.Change) { c.SkipsRemediation = false })), rule: "wait_for_restarted_server"},
		{name: "also on the only server", given: inPlace(1, at(1, model.StepSwitch, model.ChangeFailed)), rule: "wait_for_restarted_server"},
		{name: "succeeded, and only Drover sees the fault", given: inPlace(3, at(2, model.StepSwitch, model.ChangeSucceeded), crashing(2, "kube-proxy")), rule: "wait_for_restarted_server"},
		{name: "failed and set back", given: inPlace(3, failed, scheduler, undesired(2)), action: ends("cp-2", model.Applied)},
		{name: "the unhealthy server goes first", given: inPlace(3, crashing(1, "kube-scheduler"), noRecord(2, 3)), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "also the only server", given: inPlace(1, surge(0), crashing(1, "kube-apiserver")), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "a server without tasks is replaced", given: inPlace(3, changed(1, 3), crashing(2, "kube-apiserver")), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "but not with Require", given: inPlace(3, require, changed(1, 3), crashing(2, "kube-apiserver")), rule: plan.RequireChangeInPlace, blames: "cp-2"},
		{name: "stuck", given: stuck(), rule: "wait_for_overdue_restart"},
		{name: "stuck and set back", given: stuck(undesired(2)), action: model.DeleteMachine{Machine: "cp-2", Why: "the server has not come back from a change that is no longer desired"}},
		{name: "stuck with Require", given: stuck(undesired(2), require), rule: "wait_for_overdue_restart"},
		{name: "stuck without a template", given: stuck(undesired(2), noTemplate), rule: "wait_for_overdue_restart"},
		{name: "stuck beside a failed server", given: stuck(undesired(2), dead(3)), rule: "wait_for_overdue_restart"},
	})
}

func TestReplacementReasons(t *testing.T) {
	require := mode(model.InPlaceRequire)
	surged := func(s *model.Observation) { addServer(s, 4) }
	superseded := machine(2, func(m *model.Machine) { m.Superseded = true })
	surplus := func(name string) model.Action {
		return model.DeleteMachine{Machine: name, Why: "there are more servers than desired"}
	}
	run(t, []tcase{
		{name: "the others go first", given: inPlace(3, withReplacementReason(2)), action: model.AnnounceRestart{Machine: "cp-3"}},
		{name: "then Prefer replaces", given: inPlace(3, withReplacementReason(2), changed(1, 3)), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "the surge is for the server that needs a replacement", given: inPlace(3, withReplacementReason(2), surged), action: model.DeleteMachine{Machine: "cp-2", Why: "the Machine is outdated: version v1.36.3+rke2r1, desired v1.36.3+rke2r2"}},
		{name: "a surge that nothing needs", given: inPlace(1, joining(2)), action: surplus("cp-2")},
		{name: "Prefer replaces two servers", given: inPlace(2, noRecord(1, 2)), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "Require takes no snapshot", given: inPlace(3, require, withReplacementReason(2), changed(1, 3), snapshotMissing), rule: plan.RequireChangeInPlace},
		{name: "Require takes a surge back", given: inPlace(3, require, withReplacementReason(2), surged), action: surplus("cp-4")},
		{name: "Require keeps an outdated joiner", given: inPlace(2, require, replicas(3), joining(3), outdated(3)), rule: "join_one_server_at_a_time"},
		{name: "Require keeps an unreachable server after a revert", given: inPlace(3, require, changed(1, 3), superseded, dead(2)), rule: plan.RequireHealthyControlPlane},
	})
	s := inPlace(5, withReplacementReason(3))
	if restarts, leaves := plan.RestartOrder(s), plan.DepartureOrder(s); !slices.Equal(restarts, []string{"cp-2", "cp-4", "cp-5", "cp-1"}) || !slices.Equal(leaves, []string{"cp-3"}) {
		t.Errorf("servers restart in the order %v, and leave in the order %v", restarts, leaves)
	}
}

func TestWaitsInPlaceSayWhatToDo(t *testing.T) {
	require := mode(model.InPlaceRequire)
	briefly := machine(1, func(m *model.Machine) { m.UnhealthyFor = time.Second })
	for _, c := range []struct {
		given    model.Observation
		operator bool
		says     string
	}{
		{inPlace(1, switching(1), apiDown), false, "the workload API is unreachable for a while"},
		{inPlace(1, switching(1), record(1, func(c *model.Change) { c.Late = true }), apiDown), true, "journalctl -u drover-task"},
		{inPlace(3, at(2, model.StepSwitch, model.ChangeFailed)), true, "has not found RKE2 healthy since: words of the host"},
		{inPlace(1, switching(1), overdue(1), undesired(1), apiDown), true, "do not delete the Machine"},
		{inPlace(3, at(2, model.StepPrepare, model.ChangeRunning)), false, "prepares the change"},
		{inPlace(3, at(3, model.StepPrepare, model.ChangeRunning), lasted(3, plan.SlowPrepare)), true, "check the task pod on Node node-cp-3"},
		{inPlace(3, at(1, model.StepPrepare, model.ChangeRunning), at(2, model.StepPrepare, model.ChangeBlocked)), true, "words of the host"},
		{inPlace(3, at(2, model.StepEnded, model.ChangeReverted)), true, "words of the host"},
		{inPlace(3, at(2, model.StepSwitch, model.ChangeFailed), crashing(2, "kube-scheduler")), true, "words of the host"},
		{inPlace(3, announced(2), machine(2, func(m *model.Machine) { m.Paused = true })), true, "cluster.x-k8s.io/paused"},
		{inPlace(1, require, withReplacementReason(1)), true, "spec.preRKE2Commands"},
		{inPlace(1, require, surge(0), withReplacementReason(1)), true, "set the named fields back"},
		{inPlace(1, at(1, model.StepSwitch, model.ChangeCanceled)), false, "correct the cause"},
		{inPlace(1, surge(0), noRecord(1), crashing(1, "kube-scheduler"), briefly), false, "gets the change in place if the problem lasts for 2m0s"},
		{inPlace(1, surge(0), noRecord(1), dead(1)), true, "do not delete the only Machine"},
		{inPlace(1, require, noRecord(1), crashing(1, "kube-apiserver")), true, "do not delete the only Machine"},
		{inPlace(2, require, noRecord(1, 2)), true, "spec.replicas is 2"},
		{inPlace(3, require, noRecord(1, 2, 3), withDatastore(model.Inaccessible)), true, "no access to etcd"},
	} {
		d := plan.Decide(c.given)
		if d.Action != nil || len(d.Waits) == 0 {
			t.Errorf("%q: the decision is %+v", c.says, d)
			continue
		}
		if w := d.Waits[0]; w.NeedsOperator != c.operator || !strings.Contains(w.Message+w.Blockers[0].Unblock, c.says) {
			t.Errorf("want %q and needs an operator: %t, got %+v", c.says, c.operator, w)
		}
	}
}
