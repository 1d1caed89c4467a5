package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

var (
	ofCertificates = []model.Call{model.NoCall}
	ofAESKeys      = []model.Call{model.AddKey, model.UseKey, model.Reencrypt}
	ofSecretbox    = []model.Call{model.ReplaceKey}
	ofToken        = []model.Call{model.ReplaceToken}
)

// rotating is a healthy control plane in a step of the first round. All servers of a round are due and prepared.
func rotating(n int, calls []model.Call, step model.RotationStep, changes ...change) model.Observation {
	all := []change{func(s *model.Observation) {
		s.Rotation = &model.Rotation{
			Name: "r", Step: step, Calls: calls, Possible: model.Known(true, now), Attempt: model.CallAttempt{State: model.CallDue},
			Started: step != model.RotationPending && step != model.RotationPrepare,
		}
	}}
	for i := 1; i <= n && step != model.RotationPending && step != model.RotationWorkers; i++ {
		all = append(all, machine(i, func(m *model.Machine) { m.Due = []model.RestartPurpose{model.ForRotation} }), at(i, model.StepPrepare, model.ChangeSucceeded))
	}
	return healthy(n, append(all, changes...)...)
}

func rotation(f func(*model.Rotation)) change { return func(s *model.Observation) { f(s.Rotation) } }

func confirmations(s *model.Observation) { s.Rotation.OutageAccepted = true }

func attempt(state model.CallState, machine string, d time.Duration) change {
	return rotation(func(r *model.Rotation) {
		r.Attempt = model.CallAttempt{State: state, Machine: machine, For: d, Message: "words of RKE2"}
	})
}

func restarted(is ...int) change {
	return func(s *model.Observation) {
		for _, i := range is {
			s.Machines[i-1].Change, s.Machines[i-1].Due = nil, nil
		}
	}
}

func impossibleNow(s *model.Observation) {
	s.Rotation.Possible = model.Fact[bool]{Known: true, Reason: "a worker joins"}
}

// withoutKubelet is a server whose member works, and whose kubelet has not reported for long.
func withoutKubelet(i int) change {
	return machine(i, func(m *model.Machine) { m.Node.Value.Ready, m.UnhealthyFor = model.ConditionUnknown, time.Hour })
}

func advance(step model.RotationStep, round int) model.Action {
	return model.AdvanceRotation{Rotation: "r", Step: step, Round: round}
}

func TestRotationStarts(t *testing.T) {
	const pending, prepare = model.RotationPending, model.RotationPrepare
	snapshot := func(requested bool, available model.Fact[bool]) change {
		return rotation(func(r *model.Rotation) {
			r.Snapshot = &model.RolloutSnapshot{Name: "before", Requested: requested, Available: available}
		})
	}
	closed := func(s *model.Observation) {
		s.ControlPlane.ClosedWindow, s.ControlPlane.Slot, s.ControlPlane.RolloutHeld = &model.ClosedWindow{}, model.SlotQueued, "a check"
	}
	run(t, []tcase{
		{name: "settled", given: rotating(3, ofToken, pending), action: advance(prepare, 0)},
		{name: "between two servers of a rollout", given: rotating(3, ofToken, pending, outdated(2, 3)), action: advance(prepare, 0)},
		{name: "without a window or a slot", given: rotating(3, ofToken, prepare, outdated(1), closed), action: advance(model.RotationCall, 0)},
		{name: "refused", given: rotating(3, nil, pending, dead(2), rotation(func(r *model.Rotation) { r.Refusal = "off" })), action: model.RefuseRotation{Rotation: "r", Why: "off"}},
		{name: "an unhealthy server", given: rotating(3, ofToken, pending, dead(2)), rule: plan.StartRotationWhenSettled, blames: "cp-2"},
		{name: "a missing server comes first", given: rotating(2, ofToken, pending, replicas(3)), action: model.CreateMachine{Purpose: model.ScaleUp}},
		{name: "a foreign server", given: rotating(3, ofToken, pending, func(s *model.Observation) { s.ControlPlane.ForeignMachines = []string{"x"} }), blames: "x"},
		{name: "not possible", given: rotating(3, nil, pending, impossibleNow), rule: plan.StartRotationWhenSettled, blames: "r"},
		{name: "secretbox needs confirmation", given: rotating(3, ofSecretbox, pending), rule: plan.StartRotationWhenSettled, blames: "r"},
		{name: "secretbox with confirmation", given: rotating(3, ofSecretbox, pending, confirmations), action: advance(prepare, 0)},
		{name: "one server needs no confirmation", given: rotating(1, ofSecretbox, pending), action: advance(prepare, 0)},
		{name: "two servers need confirmation", given: rotating(2, ofCertificates, pending), rule: plan.StartRotationWhenSettled, blames: "r"},
		{name: "hosts prepare first", given: rotating(3, ofToken, prepare, noRecord(2), snapshot(false, model.Known(false, now))), action: model.PrepareChange{Machine: "cp-2", Purpose: model.ForRotation}},
		{name: "then the snapshot", given: rotating(3, ofToken, prepare, snapshot(false, model.Known(false, now))), action: model.TakeSnapshot{Snapshot: "before"}},
		{name: "the snapshot has failed", given: rotating(3, ofToken, prepare, snapshot(true, model.Known(false, now))), rule: "take_snapshot_before_rotation", blames: "before"},
		{name: "the snapshot is available", given: rotating(3, ofToken, prepare, snapshot(true, model.Known(true, now))), action: advance(model.RotationCall, 0)},
		{name: "certificates have no call", given: rotating(3, ofCertificates, prepare), action: advance(model.RotationRestart, 0)},
		{name: "a worker begins to join", given: rotating(3, ofToken, prepare, impossibleNow), rule: "prepare_rotation_on_all_servers", blames: "r"},
		{
			name:  "a server has joined since the start",
			given: rotating(3, ofSecretbox, prepare, rotation(func(r *model.Rotation) { r.Started = true })), rule: "prepare_rotation_on_all_servers", blames: "r",
		},
	})
}

func TestRotationCalls(t *testing.T) {
	const step, rule = model.RotationCall, "change_shared_secret_alone"
	call := func(machine string, c model.Call) model.Action {
		return model.CallSupervisor{Machine: machine, Call: c}
	}
	failed := attempt(model.CallFailed, "cp-1", plan.CallRetry)
	unknown := attempt(model.CallUnknown, "cp-1", time.Hour)
	deleted := func(i int) change { return deleting(i, model.PhaseWaitingForPreDrain) }
	back := advance(model.RotationPrepare, 0)
	run(t, []tcase{
		{name: "due", given: rotating(3, ofToken, step), action: call("cp-1", model.ReplaceToken)},
		{name: "paused", given: rotating(3, ofToken, step, func(s *model.Observation) { s.Cluster.Paused = true }), rule: "respect_pause"},
		{name: "done", given: rotating(3, ofAESKeys, step, attempt(model.CallDone, "cp-1", 0), dead(1)), action: advance(model.RotationRestart, 0)},
		{name: "no server joins", given: rotating(3, ofAESKeys, step, attempt(model.CallRunning, "cp-1", 0), replicas(5)), rule: rule},
		{name: "no server leaves", given: rotating(3, ofSecretbox, step, attempt(model.CallRunning, "cp-1", 0), deleting(1, model.PhaseWaitingForPreDrain)), rule: rule},
		{name: "a pause after a failure", given: rotating(3, ofToken, step, attempt(model.CallFailed, "cp-1", time.Second)), rule: rule},
		{name: "the token on the next server", given: rotating(3, ofToken, step, failed), action: call("cp-2", model.ReplaceToken)},
		{name: "a key on the same server", given: rotating(3, ofAESKeys, step, failed), action: call("cp-1", model.AddKey)},
		{name: "an unknown state", given: rotating(3, ofAESKeys, step, attempt(model.CallUnknown, "cp-1", time.Hour)), rule: rule},
		{name: "the Machine of a half-done call is deleted", given: rotating(3, ofAESKeys, step, unknown, deleted(1)), action: back},
		{name: "also without its preparation", given: rotating(3, ofAESKeys, step, unknown, noRecord(1), deleted(1)), action: back},
		{name: "also the only server", given: rotating(1, ofAESKeys, step, unknown, deleted(1)), action: back},
		{name: "a Machine with other keys is deleted", given: rotating(3, ofAESKeys, step, unknown, deleted(2)), action: back},
		{name: "a deletion waits for the work", given: rotating(3, ofAESKeys, step, attempt(model.CallRunning, "cp-1", time.Minute), deleted(1)), rule: rule, blames: "r"},
		{name: "but not for ever", given: rotating(3, ofAESKeys, step, attempt(model.CallRunning, "cp-1", plan.SlowCall), deleted(1)), action: back},
		{name: "the only copy of a key is not deleted", given: rotating(3, ofSecretbox, step, unknown, deleted(1)), rule: rule, blames: "r"},
		{
			name:  "refused before the first attempt",
			given: rotating(3, ofSecretbox, step, rotation(func(r *model.Rotation) { r.Refusal = "own" })), action: model.RefuseRotation{Rotation: "r", Why: "own"},
		},
		{name: "a repair before the first attempt", given: rotating(3, ofToken, step, silent(2)), action: back},
		{name: "a repair after a failure with aescbc", given: rotating(3, ofAESKeys, step, failed, withoutKubelet(1)), action: back},
		{name: "a repair beside a running call with aescbc", given: rotating(3, ofAESKeys, step, attempt(model.CallRunning, "cp-1", 0), dead(1)), action: back},
		{name: "no repair when the token may have changed", given: rotating(3, ofToken, step, failed, dead(2)), action: call("cp-3", model.ReplaceToken)},
		{name: "no repair of the server with the only key", given: rotating(3, ofSecretbox, step, failed, dead(1)), rule: rule},
	})
}

func TestRotationRestarts(t *testing.T) {
	const step = model.RotationRestart
	announce := func(machine string) model.Action { return model.AnnounceRestart{Machine: machine} }
	deleted := deleting(2, model.PhaseWaitingForPreDrain)
	workers := func(w model.RotatingWorkers, changes ...change) model.Observation {
		return rotating(3, ofToken, model.RotationWorkers, append(changes, rotation(func(r *model.Rotation) { r.Workers = model.Known(w, now) }))...)
	}
	run(t, []tcase{
		{name: "the leader is the last", given: rotating(3, ofCertificates, step), action: announce("cp-2")},
		{name: "the next round", given: rotating(3, ofAESKeys, step, restarted(1, 2, 3)), action: advance(model.RotationPrepare, 1)},
		{name: "the last round", given: rotating(3, ofToken, step, restarted(1, 2, 3), outdated(1)), action: advance(model.RotationWorkers, 0)},
		{name: "a missing server comes first", given: rotating(3, ofAESKeys, step, replicas(5)), action: model.CreateMachine{Purpose: model.ScaleUp}},
		{name: "the new token comes first", given: rotating(3, ofToken, step, replicas(5), restarted(2)), action: announce("cp-3")},
		{name: "a deleted server restarts for the token", given: rotating(3, ofToken, step, deleted, restarted(1, 3)), action: announce("cp-2")},
		{name: "a deleted server does not restart for certificates", given: rotating(3, ofCertificates, step, deleted), action: model.EndChange{Machine: "cp-2", Outcome: model.Dropped}},
		{name: "a join is finished", given: rotating(3, ofToken, step, restarted(1, 3), replicas(4), joining(4)), blames: "cp-4"},
		{name: "a server without a kubelet does not hold the others", given: rotating(3, ofToken, step, withoutKubelet(2)), action: announce("cp-3")},
		{name: "nor does a server that is not prepared", given: rotating(3, ofSecretbox, step, confirmations, noRecord(2)), action: announce("cp-3")},
		{name: "no join before a server has the token", given: rotating(1, ofToken, step, withoutKubelet(1), replicas(3)), rule: "restart_all_servers_for_rotation"},
		{name: "a server may come back", given: rotating(3, ofToken, step, confirmations, restarted(3), silent(3)), rule: "restart_one_server_at_a_time"},
		{name: "a lost server costs an outage", given: rotating(3, ofToken, step, dead(3)), blames: "r"},
		{name: "the outage is accepted", given: rotating(3, ofToken, step, dead(3), confirmations), action: announce("cp-2")},
		{
			name:  "a failed restart is repeated",
			given: rotating(3, ofAESKeys, step, at(2, model.StepSwitch, model.ChangeFailed)), action: model.EndChange{Machine: "cp-2", Outcome: model.Reverted},
		},
		{
			name:  "after a while",
			given: rotating(3, ofAESKeys, step, at(2, model.StepEnded, model.ChangeReverted), lasted(2, plan.BlockedRetry)), action: model.PrepareChange{Machine: "cp-2", Purpose: model.ForRotation},
		},
		{name: "the next worker", given: workers(model.RotatingWorkers{Left: 2, Node: "w"}), action: model.RestartWorker{Node: "w"}},
		{name: "a worker restarts", given: workers(model.RotatingWorkers{Left: 2, Node: "w", Busy: true}), blames: "w"},
		{name: "a worker has a problem", given: workers(model.RotatingWorkers{Left: 2, Node: "w", Problem: "cordoned"}), blames: "w"},
		{name: "the workers are unknown", given: rotating(3, ofToken, model.RotationWorkers), rule: "restart_workers_one_at_a_time"},
		{name: "no worker is left", given: workers(model.RotatingWorkers{}, outdated(1)), action: model.CompleteRotation{Rotation: "r"}},
	})
}

func TestRotationNamesTheWayOut(t *testing.T) {
	const call, restart = model.RotationCall, model.RotationRestart
	blocked := at(1, model.StepPrepare, model.ChangeBlocked)
	for name, tc := range map[string]struct {
		given model.Observation
		want  string
	}{
		"a worker joins":           {rotating(3, ofToken, model.RotationPrepare, impossibleNow), "a worker joins"},
		"the record is lost":       {rotating(3, nil, model.RotationPending, dead(2), impossibleNow, rotation(func(r *model.Rotation) { r.Started = true })), "create the record again"},
		"secretbox":                {rotating(3, ofSecretbox, model.RotationPending), "writes of Secrets are refused"},
		"a slow call":              {rotating(3, ofAESKeys, call, attempt(model.CallRunning, "cp-1", plan.SlowCall)), "words of RKE2"},
		"the only key is lost":     {rotating(3, ofSecretbox, call, attempt(model.CallRunning, "cp-1", 0), dead(1)), "restore the snapshot"},
		"a preparation is blocked": {rotating(3, ofSecretbox, restart, restarted(2, 3), blocked), "Drover tries again"},
		"no kubelet":               {rotating(1, ofToken, restart, withoutKubelet(1)), "do not delete the Machine"},
		"an overdue restart":       {rotating(3, ofToken, restart, switching(2), overdue(2), dead(2)), "or delete the Machine"},
	} {
		d := plan.Decide(tc.given)
		if len(d.Waits) == 0 || !d.Waits[0].NeedsOperator || !strings.Contains(d.Waits[0].Message+d.Waits[0].Blockers[0].Unblock, tc.want) {
			t.Errorf("%s: got %+v, want a wait for an operator with %q", name, d, tc.want)
		}
	}
}
