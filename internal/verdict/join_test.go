package verdict_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
)

func TestFailedBootstrapNeedsAnOperatorUntilTheNextAttempt(t *testing.T) {
	p := rollout(t)
	m := p.Create("cp-d")
	m.Host = &model.HostReport{Object: "RemoteMachine cp-d"}
	p.expect(time.Second, progressing)
	m.Host.BootstrapFailed = true
	p.expect(time.Second, "Join")
	NewWithT(t).Expect(p.Object.Status.Waits[0].Runbook).To(Equal(model.RunbookBootstrapFails))
	m.Host.BootstrapFailed = false
	p.expect(time.Second, progressing)
}

func TestOtherProviderIDNeedsAnOperatorAtOnce(t *testing.T) {
	p := rollout(t)
	m := p.Create("cp-d")
	p.Join(m)
	m.NodeName, m.NodeAbsent, m.Node = "", true, model.Fact[model.Node]{}
	m.UnlinkedNode = &model.UnlinkedNode{Name: "d", MachineProviderID: "host://1"}
	p.expect(time.Second, progressing)
	m.UnlinkedNode.ProviderID = "rke2://d"
	p.expect(time.Second, "Overdue")
	NewWithT(t).Expect(p.Object.Status.Waits[0].Runbook).To(Equal(model.RunbookNoJoin))
}
