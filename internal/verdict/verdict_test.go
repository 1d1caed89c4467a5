package verdict_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/test/support/reporttest"
)

// plane is a rollout of three servers. Each verdict goes through the status, as in the manager.
type plane struct {
	*reporttest.Plane
	t *testing.T
}

func rollout(t *testing.T) plane {
	p := plane{reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a", "cp-b", "cp-c"), t}
	p.Outdate(3)
	return p
}

const progressing = "Progressing"

// expect checks the verdict after a while: the state, or the cause that needs an operator and the reason of a true Stalled.
func (p plane) expect(after time.Duration, want string) {
	p.t.Helper()
	v := p.After(after).Status.Verdict
	got := string(v.State)
	if v.State == controlplanev1.VerdictNeedsOperator {
		got = string(v.Cause)
	}
	if conditions.IsTrue(p.Object, controlplanev1.StalledCondition) {
		got += "/" + conditions.GetReason(p.Object, controlplanev1.StalledCondition)
	}
	if got != want {
		p.t.Fatalf("the verdict is %s, want %s: %+v\n%+v", got, want, v, plan.Decide(p.Observation))
	}
}

// change prepares a change in place, and brings the first server to a step.
func (p plane) change(step model.ChangeStep, state model.ChangeState) *model.Machine {
	p.ControlPlane.InPlace = model.InPlaceRequire
	for i := range p.Machines {
		p.Machines[i].Change = &model.Change{Step: model.StepPrepare, State: model.ChangeSucceeded, Desired: true}
	}
	p.Machines[0].Change = &model.Change{Step: step, State: state, Desired: true, NeedsDrain: true}
	return &p.Machines[0]
}

func (p plane) powerOff(i int) {
	p.Machines[i].Node.Value.Ready = model.ConditionUnknown
	p.Etcd.Members.Value[i].Answers = model.Unknown[bool]("no route", p.Now)
}

func (p plane) setSpecBack() {
	p.Object.Generation++
	for i := range p.Machines {
		p.Machines[i].Outdated = nil
		p.Machines[i].Change = nil
	}
}

func TestOnlyADrainWithoutProgressNeedsAnOperator(t *testing.T) {
	for name, begin := range map[string]func(plane) *model.Machine{
		"before a removal": func(p plane) *model.Machine { return p.Replace("cp-d", model.PhaseDraining) },
		"volumes":          func(p plane) *model.Machine { return p.Replace("cp-d", model.PhaseWaitingForVolumes) },
		"before a restart": func(p plane) *model.Machine { return p.change(model.StepDrain, model.ChangeRunning) },
	} {
		t.Run(name, func(t *testing.T) {
			p := rollout(t)
			m := begin(p)
			p.expect(time.Minute, progressing)
			for left := 20; left >= 5; left-- {
				m.Remaining = &left
				p.expect(3*time.Minute, progressing)
			}
			// Neither a pod that comes and goes, nor a failed read, nor another text is progress.
			for i, left := range []*int{new(6), nil, new(5)} {
				m.Remaining = left
				m.Detail = fmt.Sprint("attempt ", i)
				p.expect(30*time.Second, progressing)
			}
			NewWithT(t).Expect(p.Report().Verdict.Recheck).To(Equal(30 * time.Second))
			p.expect(30*time.Second, "Drain")
			// The Machine controller notices a limit of 300 seconds only at its next look.
			p.expect(time.Minute, "Drain")
			p.expect(time.Minute, "Drain/OperatorNeeded")
			m.Remaining = new(4)
			p.expect(0, progressing)
		})
	}
}

func TestTheNextPhaseIsProgress(t *testing.T) {
	p := rollout(t)
	m := p.Replace("cp-d", model.PhaseDeletingInfra)
	p.expect(5*time.Minute-time.Second, progressing)
	p.expect(time.Second, "HostDeletion")
	m.Phase = "InternalError"
	p.expect(5*time.Minute, "HostDeletion")
	m.Phase = model.PhaseDeletingInfra
	p.expect(5*time.Minute, "HostDeletion/OperatorNeeded")
	m.Phase = model.PhaseDeletingNode
	p.expect(0, progressing)
}

func TestDeletionOfACluster(t *testing.T) {
	p := rollout(t)
	p.Cluster.Deleting = true
	for _, p.Cluster.Workers = range []int{3, 2, 1} {
		p.expect(4*time.Minute, progressing)
	}
	p.expect(time.Minute, "HostDeletion")
	p.Cluster.Workers = 0
	p.ControlPlane.Deleting = true
	for i, m := range p.Machines {
		p.Machines[i] = model.Machine{Name: m.Name, Deleting: true, Phase: model.PhaseDraining}
	}
	p.Disconnect()
	p.expect(4*time.Minute, progressing)
	p.Machines = p.Machines[:2]
	p.expect(4*time.Minute, progressing)
	p.expect(time.Minute, "HostDeletion")
}

func TestAServerFailsWhileAnotherLeaves(t *testing.T) {
	for _, phase := range []model.Phase{model.PhaseDraining, model.PhaseWaitingForPreTerm} {
		p := rollout(t)
		p.Replace("cp-d", phase)
		healthy := p.Etcd.Members.Value[1]
		p.powerOff(1)
		p.expect(model.FailureAfter-time.Second, progressing)
		p.expect(time.Second, "Unhealthy")
		p.Machines[1].Node.Value.Ready = model.ConditionTrue
		p.Etcd.Members.Value[1] = healthy
		p.expect(0, progressing)
	}
}

func TestAServerThatDroverWillReplaceNeedsNoOperator(t *testing.T) {
	p := rollout(t)
	p.setSpecBack()
	p.ControlPlane.Remediation.UnreachableLimit = 30 * time.Minute
	p.powerOff(1)
	p.expect(29*time.Minute, progressing)
	// No MachineHealthCheck has written a condition for this request.
	p.Machines[1].Unhealthy = &model.RemediationRequest{ByDrover: true}
	p.Failures = []string{"Failed to delete the Machine"}
	p.expect(4*time.Minute, progressing)
}

func TestARestartOfTheManagerKeepsTheVerdict(t *testing.T) {
	for want, fail := range map[string]func(plane){
		"Drain/OperatorNeeded":   func(p plane) { p.Replace("cp-d", model.PhaseDraining) },
		"Unhealthy/Unhealthy":    func(p plane) { p.Replace("cp-d", model.PhaseWaitingForPreTerm); p.powerOff(1) },
		"Join/Unhealthy":         func(p plane) { p.Create("cp-d") },
		"Overdue/OperatorNeeded": func(p plane) { p.change(model.StepSwitch, model.ChangeRunning).Change.Overdue = true },
	} {
		p := rollout(t)
		fail(p)
		p.After(5 * time.Minute)
		p.expect(10*time.Minute, want)
		p.RestartManager()
		reconnect := p.Disconnect()
		p.expect(10*time.Second, want)
		reconnect()
		p.expect(0, want)
	}
}

func TestNoWorkLastsWithoutAnEnd(t *testing.T) {
	p := rollout(t)
	p.ControlPlane.Initialized = false
	p.Machines = nil
	p.Etcd = model.Etcd{}
	p.Cluster.InfrastructureReady = false
	p.expect(59*time.Minute, progressing)
	p.expect(time.Minute, "Overdue")
	p.Cluster.InfrastructureReady = true
	p.expect(0, progressing)
}

// Helm must not fail before the new spec can have an effect.
func TestAnEditOfTheSpecHidesNoStuckDeletion(t *testing.T) {
	for cause, phase := range map[string]model.Phase{"Drain": model.PhaseDraining, "HostDeletion": model.PhaseDeletingInfra} {
		p := rollout(t)
		p.Replace("cp-d", phase)
		p.expect(72*time.Hour, cause+"/OperatorNeeded")
		p.Object.Generation++
		p.expect(time.Minute, cause)
		p.expect(time.Minute, cause+"/OperatorNeeded")
	}
}

func TestARotationWaitsForAWorker(t *testing.T) {
	for cause, want := range map[model.WaitCause]string{
		model.CauseWork: progressing, model.CauseHold: "Hold", model.CausePrerequisite: "Prerequisite/OperatorNeeded",
	} {
		p := rollout(t)
		p.setSpecBack()
		p.Rotation = &model.Rotation{Name: "audit", Step: model.RotationWorkers, Started: true}
		p.Rotation.Workers = model.Known(model.RotatingWorkers{Left: 1, Node: "a", Problem: "words", Cause: cause}, p.Now)
		p.expect(20*time.Minute, want)
		p.Rotation.Workers.Value = model.RotatingWorkers{Left: 1, Node: "a", Busy: true}
		p.expect(0, progressing)
	}
}

func TestAnOutageOfTheEndpointIsNoProgress(t *testing.T) {
	p := rollout(t)
	p.Replace("cp-d", model.PhaseDraining)
	for _, want := range []string{progressing, "Drain", "Drain/OperatorNeeded"} {
		p.After(150 * time.Second)
		p.Cluster.EndpointOutage = &model.EndpointOutage{Through: "cp-b"}
		NewWithT(t).Expect(plan.Decide(p.Observation).Rule).To(Equal(plan.WaitForEndpoint))
		p.expect(30*time.Second, want)
		p.Cluster.EndpointOutage = nil
		p.expect(0, want)
	}
}

func TestAnotherWaitIsNoProgress(t *testing.T) {
	judge := func(p plane, last verdict.Memory, d model.Decision) verdict.Memory {
		return verdict.Judge(verdict.Input{Observation: p.Observation, Decision: d, Last: last}).Memory
	}
	for want, begin := range map[model.WaitCause]func(plane){
		model.CauseDrain:        func(p plane) { p.change(model.StepDrain, model.ChangeRunning) },
		model.CauseHostDeletion: func(p plane) { p.Replace("cp-d", model.PhaseDeletingInfra) },
		model.CauseFailing:      func(p plane) { p.change(model.StepPrepare, model.ChangeBlocked) },
	} {
		p := rollout(t)
		begin(p)
		began, own := p.Now, plan.Decide(p.Observation)
		last := judge(p, verdict.Memory{}, own)
		p.Now = began.Add(4 * time.Minute)
		last = judge(p, last, model.Decision{Rule: plan.KeepQuorum, Waits: []model.Wait{{Rule: plan.KeepQuorum, Cause: model.CauseUnhealthy}}})
		p.Now = began.Add(5 * time.Minute)
		NewWithT(t).Expect(judge(p, last, own).Verdict).To(And(
			HaveField("State", verdict.NeedsOperator), HaveField("Cause", want), HaveField("Since", began)))
	}
}

func TestTheNextDrainOfAServerBeginsWithZero(t *testing.T) {
	p := rollout(t)
	p.change(model.StepDrain, model.ChangeRunning)
	p.expect(time.Hour, "Drain/OperatorNeeded")
	p.change(model.StepSwitch, model.ChangeRunning)
	p.expect(0, progressing)
	p.change(model.StepDrain, model.ChangeRunning)
	p.expect(4*time.Minute, progressing)
}

func TestHealthThatDoesNotLastNeedsAnOperator(t *testing.T) {
	p := rollout(t)
	p.setSpecBack()
	p.ControlPlane.Slot = model.SlotTaken
	p.ControlPlane.HealthPolicy = model.HealthPolicy{BeforeRelease: time.Minute, Timeout: 5 * time.Minute}
	// A failing check, a crashed scheduler and a short time of health follow each other.
	for _, want := range []string{progressing, progressing, "Health"} {
		p.FailingChecks = []model.FailingCheck{{Name: "shop", Problem: "there is no Deployment"}}
		p.After(time.Minute)
		p.RestartManager()
		p.FailingChecks, p.Machines[0].Components["kube-scheduler"] = nil, model.Known(false, p.Now)
		p.After(30 * time.Second)
		p.Machines[0].Components["kube-scheduler"] = model.Known(true, p.Now)
		p.expect(50*time.Second, want)
	}
	p.expect(2*time.Minute, "Health/OperatorNeeded")
	g := NewWithT(t)
	g.Expect(conditions.IsTrue(p.Object, controlplanev1.RollingOutCondition)).To(BeTrue(), "a Cluster shows no other sign of the last check")
	p.ControlPlane.Slot = model.SlotNotNeeded
	p.expect(0, "Settled")
	g.Expect(conditions.IsFalse(p.Object, controlplanev1.RollingOutCondition)).To(BeTrue())
}

func TestARefusalNeedsAnOperatorAtOnce(t *testing.T) {
	p := rollout(t)
	p.setSpecBack()
	p.expect(0, "Settled")
	observed := p.Observation
	p.Machines = slices.Clone(p.Machines)
	for i := range p.Machines {
		p.Machines[i].Node = model.Unknown[model.Node]("no connection", p.Now)
	}
	p.Etcd.Members = model.Unknown[[]model.Member]("no connection", p.Now)
	p.Cluster.Refusal = "Drover refuses Secret prod-kubeconfig"
	g := NewWithT(t)
	status := report.Make(report.Input{ControlPlane: p.Object, Cluster: &clusterv1.Cluster{}, Observation: p.Observation, Decision: plan.Decide(p.Observation), LastContact: p.Now}).Status
	g.Expect(status.Verdict).To(And(HaveField("State", controlplanev1.VerdictNeedsOperator), HaveField("Message", p.Cluster.Refusal)))
	g.Expect(meta.FindStatusCondition(status.Conditions, controlplanev1.EtcdClusterHealthyCondition)).To(HaveField("Message", p.Cluster.Refusal))
	g.Expect(meta.IsStatusConditionTrue(status.Conditions, controlplanev1.AvailableCondition)).To(BeTrue(), "as at the start of any outage")
	p.expect(time.Second, "Unreachable")
	p.Cluster.Refusal = "" // the Secret is valid again, and the outage goes on
	p.expect(time.Second, "Progressing")
	observed.Now = p.Now
	p.Observation = observed
	p.expect(time.Second, "Settled")
}
