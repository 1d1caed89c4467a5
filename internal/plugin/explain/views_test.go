package explain_test

import (
	"fmt"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/plugin/fleet"
	"github.com/drover-project/drover/internal/plugin/inspect"
	"github.com/drover-project/drover/test/support/reporttest"
)

// afterAnHour is the verdict about some samples that last, with the status of Stalled and the state in the list of all clusters.
var afterAnHour = map[string]string{
	"settled":                                "Settled  False ready",
	"queued":                                 "Waiting Queue False queued",
	"window closed":                          "Waiting Window False window-closed",
	"unmatched member":                       "Progressing  False unknown",
	"unmatched member, and the action fails": "NeedsOperator Failing True blocked",
	"draining, blocked by a PodDisruptionBudget": "NeedsOperator Drain True blocked",
	"a budget blocks the drain before a restart": "NeedsOperator Drain True blocked",
	"volumes left":                                    "NeedsOperator Drain True blocked",
	"host is not deleted":                             "NeedsOperator HostDeletion True blocked",
	"restore deletes the only server":                 "NeedsOperator HostDeletion True restoring",
	"control plane deleted, with a host that remains": "NeedsOperator HostDeletion True deleting",
	"control plane deleted, with workers":             "NeedsOperator Prerequisite True deleting",
	"settled, with an unhealthy server":               "NeedsOperator Unhealthy True unhealthy",
	"quorum missing":                                  "NeedsOperator QuorumLost True unavailable",
	"foreign hook":                                    "NeedsOperator ForeignHook False blocked",
	"restore without consent":                         "NeedsOperator Confirmation False restoring",
	"a rotation needs consent":                        "NeedsOperator Confirmation False blocked",
}

func TestAllViewsShowTheSameVerdict(t *testing.T) {
	samples := map[string]*reporttest.Plane{}
	blockingObjects := map[string][]explain.BlockingObject{}
	for name, situation := range explain.Situations {
		samples[name] = reporttest.New(situation().Observation)
		blockingObjects[name] = situation().BlockingObjects
		if p := reporttest.New(situation().Observation); plan.Decide(p.Observation).Action != nil {
			p.Failures = []string{"Failed to write: exceeded quota"}
			samples[name+", and the action fails"] = p
		}
	}
	for name := range afterAnHour {
		NewWithT(t).Expect(samples).To(HaveKey(name))
	}
	for name, p := range samples {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			for _, minutes := range []time.Duration{0, 1, 2, 3, 10, 14, 30} {
				compareViews(g, p, p.After(minutes*time.Minute), blockingObjects[name])
			}
			if want, pinned := afterAnHour[name]; pinned {
				v := p.Object.Status.Verdict
				stalled := conditions.Get(p.Object, controlplanev1.StalledCondition).Status
				g.Expect(fmt.Sprintf("%s %s %s %s", v.State, v.Cause, stalled, fleet.ClusterOf(p.Object).State)).To(Equal(want))
			}
		})
	}
}

var advisesDeletion = MatchRegexp(`delete (its|the|their) Machine`)

func compareViews(g Gomega, p *reporttest.Plane, r report.Report, blockingObjects []explain.BlockingObject) {
	v := r.Status.Verdict
	needed := v.State == controlplanev1.VerdictNeedsOperator
	settled := v.State == controlplanev1.VerdictSettled
	g.Expect(p.Report().Status).To(Equal(r.Status), "a second report")

	for _, limited := range []string{"", "a missing permission"} {
		e := explain.Explain(explain.Input{
			Observation: p.Observation, Decision: plan.Decide(p.Observation), BlockingObjects: blockingObjects, Limited: limited, Reported: inspect.Reported(p.Object),
		})
		g.Expect(e.Verdict.Cause).To(BeEquivalentTo(v.Cause), e.Text())
		g.Expect(e.State == explain.Blocked).To(Equal(needed), e.Text())
		g.Expect(e.State == explain.Settled).To(Equal(settled), e.Text())
		g.Expect(e.Runbook).To(Equal(v.Runbook), e.Text())
		if needed && model.WaitCause(v.Cause) == model.CauseFailing {
			g.Expect(e.Options).NotTo(ContainElement(HavePrefix("no action is needed")), e.Text())
		}
		if e.Verdict.Cause == model.CauseUnreachable || e.Verdict.Cause == model.CauseHold {
			g.Expect(e.Options).NotTo(ContainElement(advisesDeletion), e.Text())
		}
	}

	compareWithoutSecrets(g, p)

	row := fleet.ClusterOf(p.Object) // the line of status, and the row of the page
	g.Expect(row.NeedsOperator).To(Equal(needed), "status shows %s", row.State)
	g.Expect(row.State == fleet.Ready).To(Equal(settled), "status shows %s", row.State)
	g.Expect(row.Verdict.State).To(Equal(v.State))
	g.Expect(row.Runbook).To(Equal(v.Runbook))

	g.Expect(len(r.Verdict.Rules) > 0).To(Equal(needed), "the series of drover_needs_operator")
	for _, w := range r.Status.Waits {
		g.Expect(w.Cause).NotTo(BeEmpty())
		if w.NeedsOperator {
			g.Expect(r.Verdict.Rules).To(ContainElement(w.Rule))
		}
	}
	stalled := needed && !v.StallsAt.IsZero() && !v.StallsAt.After(p.Now)
	g.Expect(conditions.IsTrue(p.Object, controlplanev1.StalledCondition)).To(Equal(stalled), "Stalled")
	if !needed {
		g.Expect(conditions.IsFalse(p.Object, controlplanev1.ReconcilingCondition)).To(Equal(settled), "Reconciling")
	}
}

// The rule that waits for an answer is about joins, and its advice would delete the only copy of the data.
func TestViewsOfAnUnreachableOnlyServer(t *testing.T) {
	g := NewWithT(t)
	lost := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	p := reporttest.Healthy(lost, "shop", "prod", "cp-a")
	p.Report()
	p.Disconnect()
	p.After(10 * time.Minute)
	e := explain.Explain(explain.Input{Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object)})
	g.Expect(e.Text()).To(And(ContainSubstring("do not delete Machines"), Not(ContainSubstring("delete the Machine"))))

	meta.FindStatusCondition(p.Object.Status.Conditions, controlplanev1.AvailableCondition).LastTransitionTime.Time = p.Now
	g.Expect(fleet.ClusterOf(p.Object)).To(And(HaveField("State", fleet.Unreachable), HaveField("Since", lost)))
}

// The advice of a rule assumes a failed server.
func TestNoAdviceToDeleteWhatIsOnlyUnreachableOrPaused(t *testing.T) {
	for want, arrange := range map[string]func(*reporttest.Plane){
		"between the manager and the cluster": func(p *reporttest.Plane) {
			reconnect := p.Disconnect()
			p.After(10 * time.Minute)
			reconnect()
		},
		"a host may have the only data": func(p *reporttest.Plane) {
			p.ControlPlane.Datastore = model.Inaccessible
			p.Disconnect()
			p.After(10 * time.Minute)
		},
		"restore it from a backup": func(p *reporttest.Plane) {
			p.Cluster.Certificates, p.Cluster.CertificateProblem = model.Known(false, p.Now), "Secret shop/prod-token does not exist"
			p.Report()
		},
		"end the pause": func(p *reporttest.Plane) {
			p.Rotation = &model.Rotation{Name: "audit", What: model.Token, Step: model.RotationWorkers, Started: true}
			p.Rotation.Workers = model.Known(model.RotatingWorkers{Left: 1, Node: "a", Problem: "words", Cause: model.CauseHold}, p.Now)
			p.Report()
		},
	} {
		p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a")
		p.Report()
		arrange(p)
		e := explain.Explain(explain.Input{Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object)})
		NewWithT(t).Expect(e.Options).To(And(ContainElement(ContainSubstring(want)), Not(ContainElement(advisesDeletion))), e.Text())
	}
}

func TestAMissingTokenIsNoUnhealthyServer(t *testing.T) {
	g := NewWithT(t)
	p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a")
	p.Report()
	p.Cluster.Certificates, p.Cluster.CertificateProblem = model.Known(false, p.Now), "Secret shop/prod-token does not exist"
	p.Report()
	v := p.After(time.Hour).Status.Verdict
	g.Expect(v).To(HaveField("Cause", BeEquivalentTo(model.CausePrerequisite)))
	g.Expect(v.StallsAt.IsZero()).To(BeTrue())
	e := explain.Explain(explain.Input{Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object)})
	g.Expect(e.Runbook).To(Equal(model.RunbookWrongObject))
	g.Expect(e.Text()).To(And(ContainSubstring("Needs you   Secret shop/prod-token does not exist"), Not(ContainSubstring("unhealthy"))))

	p.Cluster.Certificates = model.Known(true, p.Now)
	g.Expect(p.After(time.Second).Status.Verdict.State).To(Equal(controlplanev1.VerdictSettled))
}

func TestViewsNameTheFailedServerBesideAYoungDrain(t *testing.T) {
	g := NewWithT(t)
	p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a", "cp-b", "cp-c")
	p.Replace("cp-d", model.PhaseDraining)
	p.Machines[1].Node.Value.Ready = model.ConditionUnknown
	p.Etcd.Members.Value[1].Answers = model.Unknown[bool]("no route", p.Now)
	p.After(3 * time.Minute)
	g.Expect(fleet.ClusterOf(p.Object)).To(And(HaveField("State", fleet.Unhealthy), HaveField("Message", "Machine cp-b is unreachable")))
	for _, paused := range [][]string{nil, {"Cluster prod"}} {
		e := explain.Explain(explain.Input{
			Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object), Paused: paused,
			BlockingObjects: []explain.BlockingObject{{Machine: "cp-a", Kind: "Pod", Name: "shop/cart", Why: "a budget", Stuck: true}},
		})
		g.Expect(e.Text()).To(ContainSubstring("blocked by  Pod shop/cart"))
	}
}

func TestAdviceForForeignHooksInTheDeletionOfACluster(t *testing.T) {
	p := reporttest.Healthy(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), "shop", "prod", "cp-a", "cp-b")
	p.ControlPlane.Deleting = true
	for i, m := range p.Machines {
		p.Machines[i] = model.Machine{Name: m.Name, Deleting: true, Phase: model.PhaseWaitingForPreTerm, ForeignPreTerminate: []model.Hook{{Name: "backup"}}}
	}
	p.Report()
	e := explain.Explain(explain.Input{Observation: p.Observation, Decision: plan.Decide(p.Observation), Reported: inspect.Reported(p.Object)})
	NewWithT(t).Expect(e.Text()).To(And(
		MatchRegexp("blocked by! annotation .*/backup of Machine cp-b"), ContainSubstring("ask the owner"), Not(ContainSubstring("finalizers"))))
}
