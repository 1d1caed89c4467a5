package verdict_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestAWorkerThatKnowsNoServerThatStays(t *testing.T) {
	g, p := NewWithT(t), rollout(t)
	without := plan.Decide(p.Observation)
	p.StrandedWorkers = []model.StrandedWorker{{Machine: "w", JoinedAt: "192.0.2.1", Knows: []string{"cp-a"}, JoinURL: "https://192.0.2.9:9345"}}
	g.Expect(plan.Decide(p.Observation)).To(Equal(without), "the warning is no gate")
	p.expect(time.Second, "Worker")
	g.Expect(p.Object.Status.Verdict.Message).To(ContainSubstring("about to leave (cp-a)"))

	p.ControlPlane.InPlace = model.InPlacePrefer
	p.expect(time.Second, progressing)
	p.setSpecBack()
	p.expect(time.Second, "Settled")

	p.StrandedWorkers[0].Knows = nil
	p.expect(time.Second, "Worker")
	p.expect(24*time.Hour, "Worker")
	g.Expect(p.Object.Status.Waits).To(ConsistOf(And(
		HaveField("Runbook", model.RunbookWorkerStranded),
		HaveField("Blockers", ConsistOf(HaveField("Unblock", ContainSubstring("server: https://192.0.2.9:9345")))),
	)))
	g.Expect(conditions.IsFalse(p.Object, controlplanev1.ReconcilingCondition)).To(BeTrue(), "Helm and Flux do not wait for a worker")

	p.powerOff(0)
	p.After(time.Second)
	p.expect(6*time.Minute, "Unhealthy")
}
