package plan_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// A server that only reboots is neither deleted nor removed from etcd, whatever
// else is pending.
func TestSilenceIsNoFailure(t *testing.T) {
	held := func(s *model.Observation) { s.ControlPlane.RolloutHeld = "freeze" }
	noTemplate := func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }
	const healthyFirst = "require_healthy_control_plane"
	run(t, []tcase{
		{name: "nothing is pending", given: healthy(3, dead(2)), rule: plan.Settled},
		{name: "an upgrade", given: healthy(3, dead(2), outdated(1, 2, 3)), rule: healthyFirst, blames: "cp-2"},
		{name: "an upgrade without surge", given: healthy(3, surge(0), dead(2), outdated(1, 2, 3)), rule: healthyFirst, blames: "cp-2"},
		{name: "an upgrade while rollouts are held", given: healthy(3, held, dead(2), outdated(1, 2, 3)), rule: healthyFirst},
		{name: "an upgrade to a template that does not exist", given: healthy(3, noTemplate, dead(2), outdated(1, 2, 3)), rule: healthyFirst},
		{name: "a scale down", given: healthy(3, replicas(1), dead(2)), rule: healthyFirst},
		{name: "another server leaves", given: healthy(4, replicas(3), dead(2), deleting(1, model.PhaseWaitingForPreDrain)), rule: "replacement_before_drain"},
	})
}

// A Machine that waits for its drain keeps its etcd member while its kubelet
// restarts: Drover has not observed that the server is unreachable.
func TestKubeletRestartsBeforeTheDrain(t *testing.T) {
	restarts := func(unreachable time.Duration) model.Observation {
		return healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreDrain), excluded(2, 0), silent(2), machine(2, func(m *model.Machine) {
			m.Node.Value.Ready, m.Node.Value.ReadySince, m.UnreachableFor = model.ConditionFalse, ago(time.Hour), unreachable
		}))
	}
	run(t, []tcase{
		{name: "the kubelet reports", given: restarts(0), action: model.ReleasePreDrainHook{Machine: "cp-2"}},
		{name: "a moment's silence", given: restarts(model.FailureAfter - time.Second), action: model.ReleasePreDrainHook{Machine: "cp-2"}},
	})
}

// Faults of the spec that do not keep a server from being created never keep a
// failed server from being replaced.
func TestFailedServerDespiteSpecProblems(t *testing.T) {
	problem := func(s *model.Observation) { s.ControlPlane.Problems = []string{"maxSurge is 2"} }
	noData := func(s *model.Observation) { s.Cluster.BootstrapData = model.Known(false, now) }
	run(t, []tcase{
		{name: "deleted", given: healthy(3, problem, dead(2), marked(2)), action: remediate("2", 0)},
		{name: "and replaced", given: healthy(2, problem, replicas(3)), action: model.CreateMachine{Purpose: model.ScaleUp}},
		{name: "not deleted when no replacement could be created", given: healthy(3, noData, dead(2), marked(2)), rule: plan.Settled, blames: "cp"},
	})
}

// Without surge, a healthy server is deleted only when its replacement is known to
// get bootstrap data.
func TestReplacementIsRenderedFirst(t *testing.T) {
	data := func(f model.Fact[bool]) change { return func(s *model.Observation) { s.Cluster.BootstrapData = f } }
	const rule = "replace_outdated_server"
	run(t, []tcase{
		{name: "rendered", given: healthy(3, surge(0), outdated(1)), action: model.DeleteMachine{Machine: "cp-1", Why: whyOutdated}},
		{name: "not possible", given: healthy(3, surge(0), outdated(1), data(model.Known(false, now))), rule: rule, blames: "cp"},
		{name: "unknown", given: healthy(3, surge(0), outdated(1), data(model.Unknown[bool]("Secret demo/token: time-out", now))), rule: rule, blames: "cp"},
		{name: "with surge the replacement itself is the proof", given: healthy(3, outdated(1), data(model.Unknown[bool]("", now))), action: model.CreateMachine{Purpose: model.Surge}},
	})
}

func paused(i int) change { return machine(i, func(m *model.Machine) { m.Paused = true }) }

// Nobody acts on a paused Machine, and nobody waits for one.
func TestPausedMachines(t *testing.T) {
	run(t, []tcase{
		{name: "another one leaves", given: healthy(5, replicas(3), deleting(1, model.PhaseNone), paused(1), deleting(2, model.PhaseWaitingForPreDrain), excluded(2, time.Minute)),
			action: model.ReleasePreDrainHook{Machine: "cp-2"}},
		{name: "after its drain as well", given: healthy(5, replicas(3), deleting(1, model.PhaseWaitingForPreTerm), paused(1), deleting(2, model.PhaseWaitingForPreDrain), excluded(2, time.Minute)),
			action: model.ReleasePreDrainHook{Machine: "cp-2"}},
		{name: "a paused one is named", given: healthy(4, replicas(3), deleting(1, model.PhaseNone), paused(1)), rule: plan.Settled, blames: "cp-1"},
		{name: "no hook is restored", given: healthy(3, paused(1), machine(1, func(m *model.Machine) { m.PreDrainHook = false })), rule: plan.Settled},
		{name: "no member is removed", given: healthy(3, dead(2), deleting(2, model.PhaseNone), paused(2)), rule: "create_missing_server"},
		{name: "no replacement", given: healthy(3, outdated(2), paused(2)), rule: plan.Settled, blames: "cp-2"},
		{name: "a rollout passes by", given: healthy(4, replicas(3), outdated(1, 2), paused(1)), action: model.DeleteMachine{Machine: "cp-2", Why: whyOutdated}},
		{name: "not even when everything is deleted", given: healthy(1, paused(1), func(s *model.Observation) { s.Cluster.Deleting = true }), rule: "delete_whole_control_plane", blames: "cp-1"},
	})
}

func TestPausedControlPlane(t *testing.T) {
	pause := func(s *model.Observation) { s.Cluster.Paused = true }
	for name, given := range map[string]model.Observation{
		"a removal is under way": healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), pause),
		"servers are missing":    healthy(1, replicas(3), pause),
		"everything is deleted":  healthy(3, pause, func(s *model.Observation) { s.Cluster.Deleting = true }),
	} {
		if d := decideChecked(t, given); d.Action != nil || d.Rule != "respect_pause" || len(d.Waits) != 1 {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

// The operator's limit lets Drover replace a server that nobody marked.
func TestUnreachableLimit(t *testing.T) {
	unasked := machine(2, func(m *model.Machine) { m.Unhealthy = &model.RemediationRequest{Why: "Node not Ready", ByDrover: true} })
	run(t, []tcase{
		{name: "replaced", given: healthy(3, dead(2), unasked), action: remediate("2", 0)},
		{name: "not while rollouts are held", given: healthy(3, dead(2), unasked, func(s *model.Observation) { s.ControlPlane.RolloutHeld = "freeze" }), rule: plan.Settled, blames: "cp"},
		{name: "not with a fault in the spec", given: healthy(3, dead(2), unasked, func(s *model.Observation) { s.ControlPlane.Problems = []string{"maxSurge"} }), rule: plan.Settled, blames: "cp"},
		{name: "not without a replacement", given: healthy(3, dead(2), unasked, func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }), rule: plan.Settled, blames: "LabMachineTemplate demo/cp"},
	})
}
