package plan_test

import (
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func onHost(r *model.Restore) { r.OnHost = true }

func restoreAt(step model.ChangeStep, state model.ChangeState) change {
	return func(s *model.Observation) {
		at(1, step, state)(s)
		s.Machines[0].Change.Purpose = model.ForRestore
	}
}

func TestStepsOfARestoreOnTheHost(t *testing.T) {
	confirmed, begun := restoring(onHost, accepted), restoring(onHost, accepted, started)
	prepared, blocked := restoreAt(model.StepPrepare, model.ChangeSucceeded), restoreAt(model.StepPrepare, model.ChangeBlocked)
	prepare := model.PrepareChange{Machine: "cp-1", Purpose: model.ForRestore}
	run(t, []tcase{
		{name: "unverified", given: healthy(1, restoring(onHost, accepted, unverified)), rule: "verify_data_before_restore"},
		{name: "no confirmation", given: healthy(1, restoring(onHost)), rule: "accept_loss_before_restore"},
		{name: "no template is needed", given: healthy(1, confirmed, noTemplate), action: prepare},
		{name: "unknown members", given: healthy(1, confirmed, prepared, membersUnknown), rule: plan.RestoreOnHost},
		{name: "another change is dropped", given: inPlace(1, confirmed), action: ends("cp-1", model.Dropped)},
		{name: "another restart ends first", given: inPlace(1, confirmed, switching(1)), rule: plan.RestoreOnHost},
		{name: "a failed upgrade is recorded", given: inPlace(1, confirmed, at(1, model.StepSwitch, model.ChangeFailed)), action: ends("cp-1", model.Applied)},
		{name: "a revert is recorded", given: inPlace(1, confirmed, at(1, model.StepSwitch, model.ChangeReverted)), action: ends("cp-1", model.Reverted)},
		{name: "and is not dropped", given: inPlace(1, confirmed, at(1, model.StepEnded, model.ChangeReverted)), action: prepare},
		{name: "the host checks", given: healthy(1, confirmed, restoreAt(model.StepPrepare, model.ChangeRunning)), rule: plan.RestoreOnHost},
		{name: "blocked", given: healthy(1, confirmed, blocked), rule: plan.RestoreOnHost, blames: "back"},
		{name: "blocked for a while", given: healthy(1, confirmed, blocked, lasted(1, plan.BlockedRetry)), action: prepare},
		{name: "the start", given: healthy(1, confirmed, prepared), action: model.StartRestore{Restore: "back"}},
		{name: "no server is deleted", given: healthy(1, begun, prepared), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "the switch", given: healthy(1, begun, restoreAt(model.StepAnnounce, model.ChangeSucceeded)), action: model.RestartServer{Machine: "cp-1", Purpose: model.ForRestore}},
		{name: "paused", given: healthy(1, begun, prepared, paused(1)), blames: "cp-1"},
		{
			name: "the host needs no API", rule: plan.RestoreOnHost, blames: "cp-1",
			given: healthy(1, restoring(onHost, started, unverified, withoutAPI), restoreAt(model.StepSwitch, model.ChangeRunning), apiDown),
		},
		{name: "the end", given: healthy(1, begun, restoreAt(model.StepSwitch, model.ChangeSucceeded)), action: model.CompleteRestore{Restore: "back"}},
	})
}

func TestARestoreFromABucketWaitsWhileAChangeIsReverted(t *testing.T) {
	reverted := at(1, model.StepEnded, model.ChangeReverted)
	mustSay(t, inPlace(1, restoring(accepted), reverted), "the new server would get the change that the host of Machine cp-1 has reverted")
	run(t, []tcase{
		{name: "the spec is set back", given: inPlace(1, restoring(accepted), reverted, undesired(1)), action: model.StartRestore{Restore: "back"}},
	})
}

func withoutAPI(r *model.Restore) { r.WithoutAPIFor = plan.APIGrace }

func TestRestoreOnTheHostIsRefused(t *testing.T) {
	asked, begun := restoring(onHost, unverified), restoring(onHost, accepted, started)
	prepared := restoreAt(model.StepPrepare, model.ChangeSucceeded)
	for name, c := range map[string]struct {
		given model.Observation
		want  string
	}{
		"three servers":      {healthy(3, asked), "only a single server, and the cluster has 3"},
		"more are desired":   {healthy(1, replicas(3), asked), "the cluster has 3"},
		"a surge":            {healthy(1, joining(2), asked), "the cluster has 2"},
		"a deleted Machine":  {healthy(1, deleting(1, model.PhaseWaitingForPreDrain), asked), "its Machine is deleted"},
		"another cluster":    {healthy(1, restoring(onHost, otherCluster)), "belong to another cluster"},
		"no API":             {healthy(1, apiDown, restoring(onHost, withoutAPI)), "needs the API of the cluster"},
		"scaled after start": {healthy(1, replicas(3), begun, prepared), "only a single server"},
		"no record":          {healthy(1, begun), "was removed"},
		"no Machine":         {healthy(0, replicas(1), begun), "no longer exists"},
		"reverted":           {healthy(1, begun, restoreAt(model.StepSwitch, model.ChangeReverted)), "the data are not restored"},
		"canceled":           {healthy(1, begun, restoreAt(model.StepSwitch, model.ChangeCanceled)), "words of the host"},
	} {
		d := plan.Decide(c.given)
		if refusal, _ := d.Action.(model.RefuseRestore); !strings.Contains(refusal.Why, c.want) {
			t.Errorf("%s: %+v", name, d)
		}
		// A dry run names the same cause.
		if w, _ := plan.RestoreProblem(c.given); !c.given.Restore.Started && !strings.Contains(w.Message, c.want) {
			t.Errorf("%s: the problem is %q", name, w.Message)
		}
	}
	briefly := func(r *model.Restore) { r.WithoutAPIFor = plan.APIGrace - 1 }
	run(t, []tcase{
		{name: "not for a short outage", given: healthy(1, apiDown, restoring(onHost, accepted, briefly)), rule: plan.RestoreOnHost},
		{name: "not for a restart by Drover", given: inPlace(1, switching(1), apiDown, restoring(onHost, accepted, withoutAPI)), rule: plan.RestoreOnHost},
	})
}

func TestOnlyASingleServerMayRollBack(t *testing.T) {
	const rule = plan.RollBackOnlySingleServer
	rollsBack := record(1, func(c *model.Change) { c.RestoresOnFailure = true })
	foreign := func(s *model.Observation) { s.ControlPlane.ForeignMachines = []string{"other"} }
	run(t, []tcase{
		{name: "alone", given: inPlace(1, announced(1), rollsBack), action: model.RestartServer{Machine: "cp-1"}},
		{name: "scaled up since the preparation", given: inPlace(3, rollsBack), action: ends("cp-1", model.Dropped), rule: rule},
		{name: "a foreign Machine", given: inPlace(1, announced(1), rollsBack, foreign, unmanaged), blames: "cp"},
		{name: "no server joins during the restart", given: inPlace(1, switching(1), rollsBack, replicas(3)), rule: "wait_for_restart"},
	})
}
