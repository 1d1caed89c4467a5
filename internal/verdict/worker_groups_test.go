package verdict_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/reporttest"
)

func withWorkers(w model.Workers) *reporttest.Plane {
	p := reporttest.Healthy(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), "shop", "prod", "a")
	p.Workers = w
	return p
}

func upgrading(left int, wait model.WorkerWait) model.Workers {
	return model.Workers{Desired: 3, Available: 3, Groups: []model.WorkerGroup{
		{Kind: "MachineDeployment", Name: "workers", Stage: model.GroupUpgrading, Left: left, Wait: wait},
	}}
}

func needsOperatorAfter(p *reporttest.Plane, d time.Duration) bool {
	return p.After(d).Status.Verdict.State == controlplanev1.VerdictNeedsOperator
}

func TestPatienceWithWorkers(t *testing.T) {
	for name, c := range map[string]struct {
		workers  model.Workers
		patience time.Duration
	}{
		"no worker runs": {model.Workers{Desired: 1, AreDown: true}, 2 * time.Minute},
		"a group is unavailable": {model.Workers{Desired: 50, Available: 49, Groups: []model.WorkerGroup{
			{Kind: "MachineDeployment", Name: "workers", Unavailable: "has 49 of 50", Missing: 1},
		}}, 20 * time.Minute},
		"a worker lacks its Node":    {model.Workers{Desired: 2, WithoutNode: []model.WorkerWithoutNode{{Machine: "w", Problem: "missing"}}}, 5 * time.Minute},
		"a new worker does not join": {upgrading(3, model.WorkerWait{Cause: model.CauseWork, Message: "has no Node yet"}), 20 * time.Minute},
		"a drain does not end":       {upgrading(3, model.WorkerWait{Cause: model.CauseDrain, Message: "two pods"}), 5 * time.Minute},
	} {
		g, p := NewWithT(t), withWorkers(c.workers)
		g.Expect(p.After(c.patience-10*time.Second).Status.Verdict.State).To(Equal(controlplanev1.VerdictProgressing), name)
		g.Expect(needsOperatorAfter(p, 20*time.Second)).To(BeTrue(), name)
		g.Expect(conditions.IsTrue(p.Object, controlplanev1.AvailableCondition)).To(BeTrue(), name)
		for _, kind := range []string{controlplanev1.StalledCondition, controlplanev1.RollingOutCondition} {
			g.Expect(conditions.IsTrue(p.Object, kind)).To(BeFalse(), "%s: %s", name, kind)
		}
	}
}

func TestProgressOfWorkersRenewsThePatience(t *testing.T) {
	g, p := NewWithT(t), withWorkers(model.Workers{})
	for left := 3; left > 0; left-- {
		p.Workers = upgrading(left, model.WorkerWait{Cause: model.CauseWork, Message: "has no Node yet"})
		g.Expect(needsOperatorAfter(p, 15*time.Minute)).To(BeFalse())
	}
	p = withWorkers(model.Workers{})
	for _, pods := range []string{"three pods", "two pods", "one pod"} {
		p.Workers = upgrading(1, model.WorkerWait{Cause: model.CauseDrain, Message: pods})
		g.Expect(needsOperatorAfter(p, 4*time.Minute)).To(BeFalse())
	}
}

func TestAFailedChangeOfAWorkerNeedsAnOperatorAtOnce(t *testing.T) {
	p := withWorkers(upgrading(1, model.WorkerWait{Cause: model.CauseFailed, Message: "Node w is full"}))
	NewWithT(t).Expect(p.Report().Status.Verdict).To(And(HaveField("State", controlplanev1.VerdictNeedsOperator), HaveField("Message", HaveSuffix("Node w is full"))))
}

func TestAGroupThatLagsIsOnlyNamed(t *testing.T) {
	g, p := NewWithT(t), withWorkers(upgrading(0, model.WorkerWait{Message: "keeps the old version"}))
	p.Workers.Groups[0].Stage = model.GroupLags
	status := p.After(time.Hour).Status
	g.Expect(status.Verdict.State).To(Equal(controlplanev1.VerdictSettled))
	g.Expect(status.Workers.Lagging).To(ConsistOf(HaveField("Name", "workers")))
}
