package explain

import (
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
)

func TestAnOnlyServerHasNoOthers(t *testing.T) {
	in := situations["first server"]()
	in.Observation.ControlPlane.Replicas = 1
	NewWithT(t).Expect(explained(in).Text()).NotTo(ContainSubstring("other servers"))
}

func TestASurplusServerHasNoReplacement(t *testing.T) {
	in := healthy(4)
	in.Observation.ControlPlane.Replicas = 3
	m := in.machine("cp-d")
	m.Created, m.Deleting, m.Superseded, m.Outdated = now, true, true, []string{"version"}
	for _, m.Phase = range []model.Phase{model.PhaseNotDeleting, model.PhaseWaitingForPreDrain} {
		NewWithT(t).Expect(explained(in).Text()).NotTo(MatchRegexp("a replacement has joined|being replaced"))
	}
}

func TestAnObjectIsNamedOnce(t *testing.T) {
	const full = "Node node-cp-a is full"
	in := prepared(3).at("cp-a", model.StepPrepare, model.ChangeBlocked, 0, full)
	in.machine("cp-a").Change.Refusal = full
	NewWithT(t).Expect(explained(in).Text()).To(And(ContainSubstring(full), Not(ContainSubstring("Node node-cp-a: Node"))))
}

func TestAWarningHasTheExitCodeOfItsFirstLine(t *testing.T) {
	for _, name := range []string{"settled", "replacement is joining"} {
		in := judged(name)
		in.Summary.Warnings = []string{"a snapshot is overdue"}
		e := Explain(*in)
		NewWithT(t).Expect(e.Text()).To(HavePrefix("Needs you"))
		NewWithT(t).Expect(e.Outcome()).To(Equal(Blocked))
	}
}
