package plan_test

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func expectCorrection(t *testing.T, name string, given model.Observation, cause string) {
	t.Helper()
	g, d := NewWithT(t), plan.Decide(given)
	g.Expect(d.Action).To(BeNil(), name)
	g.Expect(d.Waits[0]).To(And(HaveField("NeedsOperator", true), HaveField("Message", ContainSubstring(cause))), name)
	g.Expect(d.Waits[0].Remedies).To(ConsistOf(model.RemedyCorrectBlocker), name)
}

func TestRefusedPodNeedsTheOperatorAndNoDeletion(t *testing.T) {
	const cause = "Node n1 is full"
	refused := record(1, func(c *model.Change) { c.Refusal = cause })
	for name, given := range map[string]model.Observation{
		"preparation":      inPlace(3, at(1, model.StepPrepare, model.ChangeRunning), refused),
		"restart":          inPlace(3, switching(1), refused),
		"the only server":  inPlace(1, switching(1), refused),
		"overdue":          inPlace(3, switching(1), overdue(1), refused),
		"canceled":         inPlace(3, at(1, model.StepSwitch, model.ChangeCanceled), refused),
		"before a restore": healthy(1, restoring(onHost, accepted), restoreAt(model.StepPrepare, model.ChangeRunning), refused),
		"restore":          healthy(1, restoring(onHost, accepted, started), restoreAt(model.StepSwitch, model.ChangeRunning), refused),
	} {
		expectCorrection(t, name, given, cause)
	}
	failed := plan.Decide(inPlace(3, at(1, model.StepSwitch, model.ChangeFailed), refused))
	NewWithT(t).Expect(failed.Waits[0].Message).To(HaveSuffix("words of the host (the host can't check again: " + cause + ")"))
}

func TestRefusedMirrorPodCostsNoServer(t *testing.T) {
	const cause = "a quota refuses the mirror pod"
	hidden := machine(1, func(m *model.Machine) {
		m.MirrorRefusal = cause
		m.Components = map[string]model.Fact[bool]{"kube-scheduler": {Reason: cause}}
	})
	apiHidden := machine(1, func(m *model.Machine) { m.Components["kube-apiserver"] = model.Fact[bool]{Reason: cause} })
	unreachable := func(s *model.Observation) { s.Etcd.Members.Value[0].Answers = model.Fact[bool]{Reason: "no route"} }
	superseded := machine(1, func(m *model.Machine) { m.Superseded = true })
	for name, given := range map[string]model.Observation{
		"before a rollout":     healthy(3, outdated(1), superseded, hidden),
		"no route to etcd":     healthy(3, outdated(1), superseded, hidden, unreachable),
		"after the restart":    inPlace(3, at(1, model.StepSwitch, model.ChangeSucceeded), hidden),
		"after a revert":       inPlace(3, at(1, model.StepSwitch, model.ChangeReverted), hidden, apiHidden),
		"long after a restart": inPlace(3, at(1, model.StepSwitch, model.ChangeSucceeded), overdue(1), hidden),
	} {
		expectCorrection(t, name, given, cause)
	}
}
