package verdict_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// One report with a true Stalled lets Flux roll back, so no problem may skip its grace.

func TestAServerThatComesBackDoesNotStall(t *testing.T) {
	p := rollout(t)
	p.setSpecBack()
	p.ControlPlane.Remediation.UnreachableLimit = 30 * time.Minute
	healthy := p.Etcd.Members.Value[1]
	p.powerOff(1)
	p.expect(15*time.Minute, progressing)
	// The host has booted, and Drover no longer replaces the server by itself.
	p.Etcd.Members.Value[1] = healthy
	p.Machines[1].Node.Value.Ready = model.ConditionFalse
	p.RestartManager()
	p.expect(10*time.Minute-time.Second, "Unhealthy")
	p.expect(time.Second, "Unhealthy/Unhealthy")
}

func TestASecondCancellationAfterASlowAttemptHasItsGrace(t *testing.T) {
	p := rollout(t)
	p.change(model.StepSwitch, model.ChangeCanceled)
	p.After(plan.CanceledRetry)
	m := p.change(model.StepDrain, model.ChangeRunning)
	for left := 20; left > 15; left-- {
		m.Remaining = new(left)
		p.expect(3*time.Minute, progressing)
	}
	p.change(model.StepSwitch, model.ChangeCanceled)
	p.expect(10*time.Minute-time.Second, failing)
	p.expect(time.Second, stalled)
}

func TestOneFailedReadDoesNotStallAPendingRestore(t *testing.T) {
	p := rollout(t)
	p.setSpecBack()
	p.Restore = &model.Restore{Name: "r", Copy: model.Known(false, p.Now)}
	p.expect(time.Hour, "Prerequisite")
	for range 3 {
		p.Machines[1].Components["kube-scheduler"] = model.Unknown[bool]("timeout", p.Now)
		p.expect(time.Minute, "Prerequisite")
		p.Machines[1].Components["kube-scheduler"] = model.Known(true, p.Now)
		p.expect(time.Minute, "Prerequisite")
	}
	p.Machines[1].Components["kube-scheduler"] = model.Known(false, p.Now)
	p.expect(2*time.Minute, "Prerequisite/OperatorNeeded")
}

func TestAnEditOfTheSpecPostponesEveryOldProblem(t *testing.T) {
	t.Run("another problem was shown", func(t *testing.T) {
		p := rollout(t)
		p.Replace("cp-d", model.PhaseDeletingInfra)
		p.Machines[1].Node.Value.Ready = model.ConditionUnknown
		p.Etcd.Members.Value[0].Answers = model.Unknown[bool]("no route", p.Now)
		p.expect(time.Hour, "Unhealthy/Unhealthy")
		p.Object.Generation++
		p.expect(2*time.Minute-time.Second, "HostDeletion")
		p.expect(time.Second, "HostDeletion/OperatorNeeded")
	})
	t.Run("an action comes between", func(t *testing.T) {
		p := rollout(t)
		p.Replace("cp-d", model.PhaseDraining)
		p.expect(time.Hour, "Drain/OperatorNeeded")
		p.Object.Generation++
		p.Machines[1].PreDrainHook = false
		p.expect(0, progressing)
		p.Machines[1].PreDrainHook = true
		p.expect(2*time.Minute-time.Second, "Drain")
		p.expect(time.Second, "Drain/OperatorNeeded")
	})
}

func TestARestartMayUseTheLongestHealthTimeout(t *testing.T) {
	const longest = 7200 * time.Second
	server := rollout(t)
	server.change(model.StepSwitch, model.ChangeRunning)
	server.expect(longest, progressing)
	server.expect(longest, "Overdue")

	worker := rollout(t)
	worker.setSpecBack()
	worker.Rotation = &model.Rotation{Name: "audit", Step: model.RotationWorkers, Started: true}
	worker.Rotation.Workers = model.Known(model.RotatingWorkers{Left: 1, Node: "a", Problem: "an update", Cause: model.CauseWork}, worker.Now)
	worker.expect(59*time.Minute, progressing)
	worker.Rotation.Workers.Value = model.RotatingWorkers{Left: 1, Node: "a", Busy: true}
	worker.expect(longest, progressing)
}

func TestAForeignHookDoesNotStallTheDeletionOfAllServers(t *testing.T) {
	hooks := []model.Hook{{Name: "backup", Owner: "velero"}}
	for name, begin := range map[string]func(plane){
		"restore":  func(p plane) { p.Restore = &model.Restore{Name: "r", Started: true, Copy: model.Known(true, p.Now)} },
		"deletion": func(p plane) { p.ControlPlane.Deleting = true },
	} {
		t.Run(name, func(t *testing.T) {
			p := rollout(t)
			begin(p)
			p.Machines = []model.Machine{
				{Name: "cp-a", Deleting: true, Phase: model.PhaseWaitingForPreTerm, ForeignPreTerminate: hooks},
				{Name: "cp-b", Deleting: true, Phase: model.PhaseWaitingForPreDrain, ForeignPreDrain: hooks},
				{Name: "cp-c", Deleting: true, Phase: model.PhaseDeletingInfra},
			}
			p.Disconnect()
			p.expect(5*time.Minute, "HostDeletion")
			p.Machines = p.Machines[:2]
			p.expect(time.Hour, "ForeignHook")
		})
	}
}
