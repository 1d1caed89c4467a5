package verdict_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

const failing, stalled = "Failing", "Failing/RetriesFailing"

func TestAReleaseThatCannotBeDownloadedStalls(t *testing.T) {
	for want, end := range map[string]func(plane){
		progressing: func(p plane) { p.change(model.StepPrepare, model.ChangeSucceeded) },
		"Settled":   plane.setSpecBack,
	} {
		p := rollout(t)
		for _, verdict := range []string{failing, failing, failing, failing, stalled, stalled} {
			p.change(model.StepPrepare, model.ChangeBlocked).Change.Message = "404"
			p.expect(model.BlockedRetry-time.Second, verdict)
			p.expect(time.Second, verdict)
			p.change(model.StepPrepare, model.ChangeRunning)
			p.expect(5*time.Second, verdict)
			NewWithT(t).Expect(conditions.GetMessage(p.Object, controlplanev1.StalledCondition)).To(ContainSubstring("404"))
		}
		end(p)
		p.expect(0, want)
	}
}

// failNewServer adds a server that a MachineHealthCheck marks after Cluster API's default of 10 minutes.
func (p plane) failNewServer(name string, joins bool) {
	m := p.Create(name)
	m.RemediationFor = &model.Remediation{At: p.Now}
	p.After(time.Minute)
	if joins {
		p.Join(m)
	}
	p.After(9 * time.Minute)
	m.Unhealthy = &model.RemediationRequest{}
	p.Report()
	p.Machines = p.Machines[:3]
	p.Etcd.Members.Value = p.Etcd.Members.Value[:3]
}

func TestServersThatAreRemediatedAgainAndAgainStall(t *testing.T) {
	for name, end := range map[string]func(plane){
		"a server works": func(p plane) { p.Join(&p.Machines[3]) },
		"another spec":   func(p plane) { p.Object.Generation++ },
	} {
		for _, joins := range []bool{false, true} {
			t.Run(fmt.Sprint(name, ", joins: ", joins), func(t *testing.T) {
				p := rollout(t)
				p.ControlPlane.Remediation.MinHealthyPeriod = time.Hour
				p.failNewServer("cp-d", joins)
				p.expect(0, progressing)
				p.failNewServer("cp-e", joins)
				p.expect(0, failing)
				p.Create("cp-f")
				p.expect(2*time.Minute, stalled)
				p.RestartManager()
				p.expect(0, stalled)
				end(p)
				p.expect(0, progressing)
			})
		}
	}
}

func TestAnActionThatFailsOrIsRefusedStalls(t *testing.T) {
	p := rollout(t)
	for minute, want := range []string{progressing, progressing, progressing, progressing, failing, failing, failing, failing, failing, stalled} {
		p.Failures = []string{fmt.Sprint("Failed to create a Machine: quota ", minute)}
		p.Refused = minute%2 == 0
		if p.Refused {
			p.Failures = nil
		}
		p.expect(time.Minute, want)
	}
	p.Failures = nil
	p.Create("cp-d")
	p.expect(0, progressing)
}

func TestARestartThatIsCanceledAgainAndAgainStalls(t *testing.T) {
	p := rollout(t)
	// One slow attempt after a failure is no problem.
	for _, want := range []string{progressing, failing, stalled} {
		p.change(model.StepSwitch, model.ChangeCanceled)
		p.After(plan.CanceledRetry)
		p.change(model.StepPrepare, model.ChangeRunning)
		p.expect(6*time.Minute, want)
	}
	p.Machines[0].Outdated = nil
	p.Machines[0].Change = nil
	p.expect(0, progressing)
}

func TestACallThatFailsAgainAndAgainStalls(t *testing.T) {
	p := rollout(t)
	p.Rotation = &model.Rotation{Name: "audit", What: model.Token, Step: model.RotationCall, Calls: []model.Call{model.ReplaceToken}, Started: true}
	for _, want := range []string{failing, failing, stalled} {
		p.Rotation.Attempt = model.CallAttempt{State: model.CallFailed, Machine: "cp-a"}
		p.After(plan.CallRetry)
		p.Rotation.Attempt.State = model.CallRunning
		p.expect(4*time.Minute, want)
	}
	p.Rotation = nil
	p.expect(0, progressing)
}
