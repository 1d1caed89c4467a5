package plan_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// checkRemedies checks that a wait tells programs what its advice tells people.
func checkRemedies(t *testing.T, w model.Wait) {
	t.Helper()
	if w.Cause == "" {
		t.Errorf("no cause: %+v", w)
	}
	if !w.NeedsOperator {
		return
	}
	if w.Cause == model.CauseWork || len(w.Remedies) == 0 {
		t.Errorf("an operator is needed, but not told why and for what: %+v", w)
	}
	for remedy, phrases := range map[model.WaitRemedy][]string{
		model.RemedyResume:        {"hold-rollout", "cluster.x-k8s.io/paused"},
		model.RemedyAcceptOutage:  {"acceptOutage"},
		model.RemedyRestartServer: {"systemctl restart rke2-server"},
		model.RemedyRepairWorker:  {"repair the worker"},
		model.RemedyRestore:       {"restore a snapshot", "restore the snapshot", "supersedes this one"},
	} {
		advised := slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool {
			return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(b.Unblock, phrase) })
		})
		if advised != w.Offers(remedy) {
			t.Errorf("the advice and the remedies differ in %s: %+v", remedy, w)
		}
	}
}

func TestEveryRuleHasAnActivity(t *testing.T) {
	for _, r := range plan.Rules() {
		if r.Activity == "" {
			t.Errorf("%s has no activity", r.Name)
		}
	}
}
