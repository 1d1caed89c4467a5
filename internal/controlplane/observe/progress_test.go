package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// checkedRollout returns a function that sets the status of a checked Deployment with 20 pods, and observes a minute later.
func checkedRollout(p *timedPlane, deadline *int32) func(revision string, updated, available int32) model.Observation {
	p.edit(takeSlot)
	p.edit(checkShop)
	d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "web"}, Spec: appsv1.DeploymentSpec{
		Replicas: new(int32(20)), ProgressDeadlineSeconds: deadline, Selector: &metav1.LabelSelector{},
	}}
	p.Expect(p.Workload.Create(p.t.Context(), d)).To(Succeed())
	return func(revision string, updated, available int32) model.Observation {
		d.Annotations = map[string]string{"deployment.kubernetes.io/revision": revision}
		p.Expect(p.Workload.Update(p.t.Context(), d)).To(Succeed())
		d.Status = appsv1.DeploymentStatus{ObservedGeneration: d.Generation, Replicas: 20, UpdatedReplicas: updated, AvailableReplicas: available}
		p.Expect(p.Workload.Status().Update(p.t.Context(), d)).To(Succeed())
		return p.after(time.Minute)
	}
}

func TestASlowRolloutOfAWorkloadIsAwaited(t *testing.T) {
	p := newTimedPlane(t)
	observe := checkedRollout(p, nil)
	p.Expect(observe("1", 0, 20).ProgressedAt).To(BeZero(), "a new manager has seen no progress")
	for minute := range int32(12) {
		seen := observe("1", minute/4+1, 19)
		p.Expect(seen.FailingChecks).To(ConsistOf(HaveField("Progressing", true)))
		p.Expect(seen.FailingFor).To(Equal(time.Duration(minute%4) * time.Minute))
		p.Expect(plan.Decide(seen).Waits[0].Message).To(ContainSubstring("does not pass yet: Deployment shop/web is rolling out"))
	}
	p.Expect(observe("1", 20, 20).ProgressedAt).To(Equal(p.now), "the end")
	p.Expect(observe("2", 1, 20).ProgressedAt).To(Equal(p.now), "the next rollout")
}

func TestARolloutOfAWorkloadWithoutProgressIsStuck(t *testing.T) {
	for name, c := range map[string]struct {
		deadline  *int32
		revisions string
		minutes   int
	}{
		"without a deadline":        {nil, "11", 5},
		"with a deadline":           {new(int32(600)), "11", 15},
		"the template keeps moving": {nil, "12", 5},
	} {
		p := newTimedPlane(t)
		observe := checkedRollout(p, c.deadline)
		for minute := range c.minutes + 2 {
			// The new pod is in a crash loop, and available every other minute.
			seen, stuck := observe(c.revisions[minute%2:][:1], 1, int32(20-minute%2)), minute > c.minutes
			p.Expect(seen.FailingChecks).To(ConsistOf(And(HaveField("Stuck", stuck), HaveField("Progressing", !stuck))), "%s, minute %d", name, minute)
			p.Expect(seen.FailingFor).To(Equal(time.Duration(minute)*time.Minute), name)
			p.Expect(plan.Decide(seen).Waits[0].NeedsOperator).To(Equal(stuck), name)
		}
	}
}

func checkedDaemonSet(p *timedPlane, name string) func(rev string, observed bool, updated, available int32) {
	d := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: name, Generation: 2}, Spec: appsv1.DaemonSetSpec{Selector: &metav1.LabelSelector{}}}
	p.Expect(p.Workload.Create(p.t.Context(), d)).To(Succeed())
	return func(rev string, observed bool, updated, available int32) {
		d.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: rev}
		p.Expect(p.Workload.Update(p.t.Context(), d)).To(Succeed())
		d.Status = appsv1.DaemonSetStatus{ObservedGeneration: d.Generation, DesiredNumberScheduled: 20, UpdatedNumberScheduled: updated, NumberAvailable: available}
		if !observed {
			d.Status.ObservedGeneration--
		}
		p.Expect(p.Workload.Status().Update(p.t.Context(), d)).To(Succeed())
	}
}

func planeWithDaemonSets(t *testing.T) *timedPlane {
	p := newTimedPlane(t)
	p.edit(takeSlot)
	p.edit(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Rollout.HealthChecks = []controlplanev1.HealthCheck{{Name: "net", Kind: "DaemonSet", Namespace: "shop", Selector: &metav1.LabelSelector{}}}
	})
	return p
}

func expectAwaited(t *testing.T, minute int32, s model.Observation) {
	t.Helper()
	if w := plan.Decide(s).Waits[0]; w.NeedsOperator {
		t.Fatalf("minute %d: needs an operator: %s", minute, w.Message)
	}
}

func TestADaemonSetThatIsSeenBeforeItsControllerIsAwaited(t *testing.T) {
	for name, observed := range map[string]bool{"observed": true, "early": false} {
		t.Run(name, func(t *testing.T) {
			p := planeWithDaemonSets(t)
			set := checkedDaemonSet(p, "canal")
			set("2", true, 0, 20)
			if !observed {
				set("2", false, 20, 20) // the API server raises the annotation with the spec
			}
			p.after(time.Minute)
			for m := range int32(15) {
				set("2", true, m+1, 19)
				expectAwaited(t, m+1, p.after(time.Minute))
			}
		})
	}
}

func TestASecondRolloutBesideASlowOneIsAwaited(t *testing.T) {
	p := planeWithDaemonSets(t)
	slow, quick := checkedDaemonSet(p, "canal"), checkedDaemonSet(p, "logs")
	for m := range int32(15) {
		slow("2", true, m+1, 19)
		switch m {
		case 0:
			quick("2", true, 10, 19)
		case 8:
			quick("3", true, 1, 19)
		default:
			quick("2", true, 20, 20)
		}
		expectAwaited(t, m, p.after(time.Minute))
	}
}
