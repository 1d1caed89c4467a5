package report

import (
	"reflect"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// verdictAfter decides and reports after a while, stores the status, and returns the true condition and its reason.
func verdictAfter(t *testing.T, in *Input, after time.Duration) string {
	t.Helper()
	end := in.Observation.Now.Add(after)
	in.Decision = plan.Decide(in.Observation)
	// The manager also reports whenever the verdict asks for that.
	for due := Make(*in).Verdict.Recheck; due > 0 && in.Observation.Now.Add(due).Before(end); {
		in.Observation.Now = in.Observation.Now.Add(due)
		r := Make(*in)
		in.ControlPlane.Status = r.Status
		due = r.Verdict.Recheck
	}
	in.Observation.Now = end
	in.Decision = plan.Decide(in.Observation)
	r := Make(*in)
	in.ControlPlane.Status = r.Status
	if again := Make(*in); !reflect.DeepEqual(again.Status, r.Status) {
		t.Errorf("the status changed from\n%+v\nto\n%+v", r.Status, again.Status)
	}
	shown := ""
	for _, kind := range []string{"Reconciling", "Stalled"} {
		if c := condition(t, r, kind); c.Status == isTrue {
			shown += kind + "/" + c.Reason
		}
	}
	return shown
}

func outdate(in *Input) {
	for i := range in.Observation.Machines {
		in.Observation.Machines[i].Outdated = []string{"spec.version"}
	}
}

func withoutTemplate(in *Input) {
	outdate(in)
	in.Observation.Cluster.Template = model.Known(false, now)
}

func crash(in *Input) {
	in.Observation.Machines[0].Components["kube-scheduler"] = model.Fact[bool]{Known: true, Reason: "CrashLoopBackOff"}
	in.Observation.Machines[0].UnhealthyFor = model.FailureAfter
}

// leaving deletes a surplus server.
func leaving(in *Input, phase model.Phase) *model.Machine {
	in.Observation.ControlPlane.Replicas = 2
	m := &in.Observation.Machines[2]
	m.Deleting, m.Phase, m.PreDrainHook = true, phase, false
	return m
}

// starting adds a server that has neither a Node nor an etcd member, and is slow.
func starting(in *Input) {
	in.Observation.ControlPlane.Replicas++
	in.Observation.Machines = append(in.Observation.Machines, model.Machine{
		Name: "cp-new", UID: "cp-new", Created: now, Version: in.Observation.ControlPlane.Version, PreDrainHook: true, PreTerminateHook: true,
		InfrastructureReady: true, NodeAbsent: true, UnhealthyFor: model.SlowJoin,
	})
}

// firstServer leaves a new cluster whose only host runs, and whose API server has never responded.
func firstServer(seenFor time.Duration) func(*Input) {
	return func(in *Input) {
		in.ControlPlane.Status.Initialization.ControlPlaneInitialized, in.Machines, in.LastContact = nil, nil, time.Time{}
		in.Observation.ControlPlane.Initialized, in.Observation.Etcd = false, model.Etcd{}
		in.Observation.Machines = []model.Machine{{Name: "cp-a", PreDrainHook: true, PreTerminateHook: true, InfrastructureReady: true, SeenFor: seenFor}}
	}
}

func TestVerdicts(t *testing.T) {
	const current, progressing, held = "", "Reconciling/Progressing", "Reconciling/Held"
	const unhealthy = "Reconciling/Unhealthy"
	for name, c := range map[string]struct {
		change func(*Input)
		// rule is a rule that must wait.
		rule string
		// first holds until the time after has passed, and last from then on.
		first string
		after time.Duration
		last  string
	}{
		"at rest":      {change: func(*Input) {}, first: current, last: current},
		"upkeep fails": {change: func(in *Input) { in.UpkeepFailures = model.Known([]string{"no"}, now) }, first: current, last: current},
		"a restore is not verified": {change: func(in *Input) { in.Observation.Restore = &model.Restore{Name: "r", Problem: "no bucket"} },
			first: current, last: current},
		"a rotation is pending": {change: func(in *Input) {
			in.Observation.Rotation = &model.Rotation{Name: "r", Step: model.RotationPending, Possible: model.Known(false, now)}
		}, rule: plan.StartRotationWhenSettled, first: current, last: current},
		"the record of a rotation is lost": {change: func(in *Input) {
			in.Observation.Rotation = &model.Rotation{Name: "r", Step: model.RotationPending, Started: true, Possible: model.Known(false, now)}
		}, rule: plan.StartRotationWhenSettled, first: progressing, after: 2 * time.Minute, last: "Stalled/OperatorNeeded"},
		"no network plugin yet": {change: func(in *Input) {
			in.Observation.ControlPlane.NetworkOptional = true
			in.Observation.Machines[0].Node.Value.Ready, in.Machines[0].Status.Conditions[0].Status = model.ConditionFalse, isFalse
		}, first: current, last: current},
		"an action is next": {change: outdate, first: progressing, last: progressing},
		"held": {change: func(in *Input) { outdate(in); in.Observation.ControlPlane.RolloutHeld = "review" },
			rule: "hold_rollout", first: held, last: held},
		"a closed window": {change: func(in *Input) {
			outdate(in)
			in.Observation.ControlPlane.ClosedWindow = &model.ClosedWindow{OpensAt: now.Add(72 * time.Hour), Opening: "Monday"}
		}, first: progressing, last: progressing},
		"no slot": {change: func(in *Input) { outdate(in); in.Observation.ControlPlane.Slot = model.SlotQueued }, first: progressing, last: progressing},
		"a canary stops later waves": {change: func(in *Input) {
			in.Observation.ControlPlane.Waves.Stops = model.WaveHold{ControlPlane: "a/b", Message: "later waves are stopped", Unblock: "revert"}
		}, rule: plan.StopLaterWaves, first: current, last: current},
		"paused Machines": {change: func(in *Input) {
			in.Observation.Machines[0].Outdated, in.Observation.Machines[0].Paused = []string{"spec.version"}, true
		},
			rule: "respect_pause", first: held, last: held},
		"a foreign pre-drain hook": {change: func(in *Input) {
			leaving(in, model.PhaseWaitingForPreDrain).ForeignPreDrain = []model.Hook{{Name: "backup"}}
		},
			rule: "drain_before_member_removal", first: progressing, last: progressing},
		"a foreign pre-terminate hook": {change: func(in *Input) {
			leaving(in, model.PhaseWaitingForPreTerm).ForeignPreTerminate = []model.Hook{{Name: "backup"}}
		},
			rule: "wait_for_foreign_hooks", first: progressing, last: progressing},
		"unreachable": {change: func(in *Input) { silence(in); in.LastContact = now.Add(-time.Hour) }, first: progressing, last: progressing},
		"no template": {change: withoutTemplate, first: progressing, after: verdict.StallAfter, last: "Stalled/OperatorNeeded"},
		"an error in the spec of a held rollout": {change: func(in *Input) {
			outdate(in)
			in.Observation.ControlPlane.RolloutHeld, in.Observation.ControlPlane.Problems = "review", []string{"maxSurge is 0"}
		}, first: progressing, after: verdict.StallAfter, last: "Stalled/OperatorNeeded"},
		"no quorum": {change: func(in *Input) { silence(in); in.Observation.Etcd.Leaderless = []string{"node-cp-a"} },
			first: progressing, after: verdict.StallAfter, last: "Stalled/QuorumLost"},
		"a server fails at rest": {change: crash, first: unhealthy, after: verdict.StallAfterRetries, last: "Stalled/Unhealthy"},
		"a Node is not Ready before its Machine": {change: func(in *Input) { in.Observation.Machines[0].Node.Value.Ready = model.ConditionFalse },
			first: unhealthy, after: model.FailureAfter + verdict.StallAfterRetries, last: "Stalled/Unhealthy"},
		"a server fails in a rollout": {change: func(in *Input) { crash(in); in.Observation.Machines[1].Outdated = []string{"spec.version"} },
			rule: "require_healthy_control_plane", first: progressing, after: verdict.StallAfterRetries, last: "Stalled/Unhealthy"},
		"a new server starts slowly": {change: starting,
			rule: "join_one_server_at_a_time", first: progressing, after: verdict.StallAfterRetries, last: "Stalled/Unhealthy"},
		"a new server votes, and has no Node": {change: func(in *Input) {
			starting(in)
			members := &in.Observation.Etcd.Members.Value
			*members = append(*members, model.Member{ID: 4, Name: "new-0123abcd", Machine: "cp-new", Answers: model.Known(true, now)})
		}, rule: "join_one_server_at_a_time", first: progressing, after: verdict.StallAfter, last: "Stalled/OperatorNeeded"},
		"the first server starts":       {change: firstServer(0), first: progressing, after: 30 * time.Minute, last: "Stalled/Unhealthy"},
		"the first server never starts": {change: firstServer(model.JoinTime), first: progressing, after: verdict.StallAfterRetries, last: "Stalled/Unhealthy"},
		"an action fails": {change: func(in *Input) { outdate(in); in.Failures = []string{"Failed to create a Machine: denied"} },
			first: progressing, after: verdict.StallAfterRetries, last: "Stalled/RetriesFailing"},
		"the snapshot fails": {change: func(in *Input) {
			outdate(in)
			in.Observation.RolloutSnapshot = &model.RolloutSnapshot{Name: "before", Requested: true, Available: model.Known(false, now)}
		}, rule: "take_snapshot_before_rollout", first: progressing, after: verdict.StallAfterRetries, last: "Stalled/RetriesFailing"},
	} {
		t.Run(name, func(t *testing.T) {
			in := healthy(3)
			c.change(&in)
			if c.after == 0 {
				c.after = 24 * time.Hour
			}
			got := []string{verdictAfter(t, &in, 0), verdictAfter(t, &in, c.after-time.Second), verdictAfter(t, &in, time.Second), verdictAfter(t, &in, time.Hour)}
			if want := []string{c.first, c.first, c.last, c.last}; !reflect.DeepEqual(got, want) {
				t.Errorf("the verdicts are %q, want %q: %+v", got, want, in.Decision)
			}
			if waits := in.Decision.Waits; c.rule != "" && (len(waits) == 0 || waits[0].Rule != c.rule || !waits[0].NeedsOperator) {
				t.Errorf("rule %s does not wait for an operator: %+v", c.rule, in.Decision)
			}
		})
	}
}

func TestTheTimeOfAProblemBeginsAgain(t *testing.T) {
	for name, change := range map[string]func(*Input){
		"with a new spec": func(in *Input) { in.ControlPlane.Generation++ },
		"after a pause": func(in *Input) {
			set(&in.ControlPlane.Status.Conditions, no("Paused", "NotPaused", ""), in.ControlPlane.Generation, in.Observation.Now.Add(time.Second))
		},
	} {
		for _, lasted := range []time.Duration{verdict.StallAfter - time.Second, verdict.StallAfter} {
			in := healthy(3)
			withoutTemplate(&in)
			verdictAfter(t, &in, 0)
			verdictAfter(t, &in, lasted)
			change(&in)
			got := []string{verdictAfter(t, &in, time.Second), verdictAfter(t, &in, verdict.StallAfter-time.Second), verdictAfter(t, &in, time.Second)}
			if want := []string{"Reconciling/Progressing", "Reconciling/Progressing", "Stalled/OperatorNeeded"}; !reflect.DeepEqual(got, want) {
				t.Errorf("%s, after %s: the verdicts are %q, want %q", name, lasted, got, want)
			}
		}
	}
}

func TestAShortOutageKeepsTheVerdictOfTheSameSpec(t *testing.T) {
	for _, c := range []struct {
		stalled, newSpec bool
		want             string
	}{{false, false, ""}, {false, true, "Reconciling/Progressing"}, {true, false, "Stalled/OperatorNeeded"}, {true, true, "Reconciling/Progressing"}} {
		in := healthy(3)
		if c.stalled {
			withoutTemplate(&in)
		}
		verdictAfter(t, &in, 0)
		verdictAfter(t, &in, verdict.StallAfter)
		silence(&in)
		in.LastContact = in.Observation.Now
		if c.newSpec {
			in.ControlPlane.Generation++
		}
		if got := verdictAfter(t, &in, time.Second); got != c.want {
			t.Errorf("%+v: the verdict is %q", c, got)
		}
		if got := verdictAfter(t, &in, ContactGrace); got != "Reconciling/Progressing" {
			t.Errorf("%+v: the verdict after the grace is %q", c, got)
		}
	}
}

func TestTheTimeOfTheDefaultStatusIsReplaced(t *testing.T) {
	in := healthy(3)
	outdate(&in)
	in.ControlPlane.Status.Conditions = []metav1.Condition{{Type: "Reconciling", Status: isTrue, Reason: "WaitingForController", LastTransitionTime: metav1.Unix(0, 0)}}
	if c := condition(t, Make(in), "Reconciling"); !c.LastTransitionTime.Time.Equal(now) {
		t.Errorf("Reconciling is true since %s", c.LastTransitionTime)
	}
}
