package blocker

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
)

func TestTheTimeoutOfADrainAndThePodsAtStake(t *testing.T) {
	of := func(app string) func(*corev1.Pod) { return func(p *corev1.Pod) { p.Labels["app"] = app } }
	allows := func(n int32) func(*policyv1.PodDisruptionBudget) {
		return func(b *policyv1.PodDisruptionBudget) { b.Status.DisruptionsAllowed = n }
	}
	g, f := NewWithT(t), finder(t, nil,
		pod("held", of("held")), budget("held", "held", allows(0)),
		pod("free", of("free")), budget("free", "free", allows(1)),
		pod("pair-a", of("pair")), pod("pair-b", of("pair")), budget("pair", "pair", allows(1)),
		pod("twice", of("twice")), budget("first", "twice", allows(1)), budget("second", "twice", allows(1)),
		pod("without", of("without")),
		pod("skipped", func(p *corev1.Pod) { p.Labels = map[string]string{"app": "held", clusterv1.PodDrainLabel: "skip"} }),
		pod("evicted", func(p *corev1.Pod) {
			p.Labels["app"], p.DeletionTimestamp, p.Finalizers = "held", new(at(0)), []string{"example.com/hold"}
		}),
	)
	s, observed := leaving(model.PhaseDraining)
	g.Expect(f.Drains(t.Context(), s, observed)).To(BeEmpty(), "without a timeout")

	s.Machines["m1"].Spec.Deletion.NodeDrainTimeoutSeconds = new(int32(120))
	g.Expect(f.Drains(t.Context(), s, observed)).To(ConsistOf(explain.Drain{
		Machine: "m1", TimeoutSeconds: 120, EndsAt: now.Add(time.Minute),
		AtStake: model.Protect([]string{"shop/held", "shop/pair-a", "shop/pair-b", "shop/twice"}),
	}))
	g.Expect(Finder{}.Drains(t.Context(), s, observed)).To(ConsistOf(HaveField("AtStake.Unknown", true)))

	observed.Machines[0].Deleting, observed.Machines[0].Change = false, &model.Change{Step: model.StepDrain, State: model.ChangeRunning}
	s.Machines["m1"].Annotations = map[string]string{controlplanev1.ChangeAnnotation: `{"id":"a","drainEndsAt":"2026-01-02T03:04:10Z"}`}
	g.Expect(f.Drains(t.Context(), s, observed)).To(ConsistOf(And(HaveField("InPlace", true), HaveField("EndsAt", BeTemporally("==", now.Add(5*time.Second))))))
}
