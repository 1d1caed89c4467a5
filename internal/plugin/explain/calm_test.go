package explain

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestTheFirstLineIsTheAnswer(t *testing.T) {
	for name := range situations {
		e := Explain(*judged(name))
		first, _, _ := strings.Cut(e.Text(), "\n")
		if len([]rune(first)) > HeadlineWidth || strings.HasPrefix(first, "Needs you") != e.NeedsOperator || strings.Contains(first, "...") {
			t.Errorf("%s: %s", name, first)
		}
	}
}

func TestWarningsAndNotesOfStatus(t *testing.T) {
	g, in := NewWithT(t), judged("settled")
	in.Summary = Summary{Warnings: []string{"certificates expire on 2026-03-14"}, Notes: []string{"no backup"}, Runbook: model.RunbookIndex}
	in.Observation.ControlPlane.ForeignMachines = []string{"cp-x"}
	e := Explain(*in)
	g.Expect(e.Text()).To(And(HavePrefix("Needs you, at-risk: certificates expire on 2026-03-14.\n"), ContainSubstring("Note        no backup\n"),
		ContainSubstring("Machine cp-x has the labels of a server"), ContainSubstring(model.RunbookIndex)))
	g.Expect(e).To(And(HaveField("State", Settled), HaveField("NeedsOperator", true)))
}

func TestACheckThatFailsBeforeTheFirstServer(t *testing.T) {
	in := healthy(1)
	in.Observation.Machines[0].Outdated = []string{"version"}
	in.Observation.FailingChecks = []model.FailingCheck{{Name: "web", Problem: "Deployment shop/web has 0 of 1 pods available (pod web-1: CrashLoopBackOff)"}}
	in.Decision = plan.Decide(in.Observation)
	NewWithT(t).Expect(Explain(*in).Text()).To(And(
		ContainSubstring("the change of server 1 of 1 has not begun"), ContainSubstring("CrashLoopBackOff"), Not(ContainSubstring("being replaced"))))
}

func TestWhatIsSetIsNotAdvised(t *testing.T) {
	options := func(rule string, change func(*model.Observation)) string {
		s := healthy(4).Observation
		s.ControlPlane.Replicas = 3
		s.Machines[3].InfrastructureReady = false
		s.Machines[0].Node.Value.Ready = model.ConditionUnknown
		s.Etcd.Members.Value[0].Answers = model.Unknown[bool]("no route", now)
		change(&s)
		return strings.Join(plan.Of(rule).OptionsFor(s, model.Wait{}), "\n")
	}
	for setting, c := range map[string]struct {
		rule string
		set  func(*model.Observation)
	}{
		"maxSurge":           {plan.JoinOneServerAtATime, func(s *model.Observation) { s.ControlPlane.MaxSurge = 0 }},
		"unreachableSeconds": {plan.RequireHealthyControlPlane, func(s *model.Observation) { s.ControlPlane.Remediation.UnreachableLimit = model.JoinTime }},
	} {
		g := NewWithT(t)
		g.Expect(options(c.rule, func(*model.Observation) {})).To(ContainSubstring(setting))
		g.Expect(options(c.rule, c.set)).NotTo(ContainSubstring(setting))
	}
}
