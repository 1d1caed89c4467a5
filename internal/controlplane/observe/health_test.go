package observe_test

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/comparison"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/clustertest"
)

// timedPlane is a healthy control plane with one server and a clock.
type timedPlane struct {
	*clustertest.World
	*WithT
	t   *testing.T
	o   *observe.Observer
	now time.Time
}

func newTimedPlane(t *testing.T) *timedPlane {
	t.Helper()
	p := &timedPlane{World: clustertest.New(t, 1), WithT: NewWithT(t), t: t, now: time.Now()}
	p.AddServer(0)
	p.o = observer(p.World, &network{})
	p.o.Now = func() time.Time { return p.now }
	p.edit(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = new(int32(1)) })
	return p
}

func (p *timedPlane) edit(change func(*controlplanev1.RKE2ControlPlane)) {
	cp := p.Scope().ControlPlane
	if cp.Annotations == nil {
		cp.Annotations = map[string]string{}
	}
	change(cp)
	p.Expect(p.Management.Update(p.t.Context(), cp)).To(Succeed())
}

func (p *timedPlane) after(d time.Duration) model.Observation {
	p.now = p.now.Add(d)
	return look(p.t, p.World, p.o)
}

func (p *timedPlane) editScheduler(change func(*corev1.PodStatus)) {
	pod := clustertest.Pod("kube-scheduler", "n0")
	p.Expect(p.Workload.Get(p.t.Context(), client.ObjectKeyFromObject(pod), pod)).To(Succeed())
	change(&pod.Status)
	p.Expect(p.Workload.Status().Update(p.t.Context(), pod)).To(Succeed())
}

func restarts(n int32) func(*corev1.PodStatus) {
	return func(s *corev1.PodStatus) {
		s.ContainerStatuses = []corev1.ContainerStatus{{Name: "kube-scheduler", RestartCount: n}}
	}
}

func takeSlot(cp *controlplanev1.RKE2ControlPlane) {
	cp.Annotations[controlplanev1.RolloutPlaceAnnotation] = "true"
}

func checkShop(cp *controlplanev1.RKE2ControlPlane) {
	cp.Spec.Rollout.HealthChecks = []controlplanev1.HealthCheck{{Name: "shop", Kind: "Deployment", Selector: &metav1.LabelSelector{}}}
}

func TestACrashLoopKeepsTheSlot(t *testing.T) {
	p := newTimedPlane(t)
	p.edit(takeSlot)
	for n := range int32(4) {
		p.editScheduler(restarts(n + 1))
		p.Expect(plan.Decide(p.after(15 * time.Second)).Rule).To(Equal(plan.WaitForLastingHealth))
		seen := p.after(45 * time.Second)
		p.Expect(seen.HealthyFor).To(Equal(45 * time.Second))
		p.Expect(seen.ControlPlane.HealthPolicy.BetweenServers > 0).To(Equal(n+1 >= 3), "a crash loop also holds the next server")
	}
	p.editScheduler(func(s *corev1.PodStatus) { s.Conditions[0].LastTransitionTime = metav1.NewTime(p.now) })
	p.Expect(p.after(15*time.Second).HealthyFor).To(BeZero(), "the pod was not ready between two observations")
	p.Expect(p.after(10*time.Minute).HealthyFor).To(BeZero(), "silence is no proof")
	p.Expect(plan.Decide(p.after(time.Minute)).Action).To(Equal(model.ReleaseSlot{}))
}

func TestChecksAreReadOnlyWhenNeeded(t *testing.T) {
	p := newTimedPlane(t)
	reads := 0
	p.Workload = interceptor.NewClient(p.Workload, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
		if list.GetObjectKind().GroupVersionKind().Kind == "DeploymentList" {
			reads++
		}
		return c.List(ctx, list, options...)
	}})
	p.edit(checkShop)
	atRest := p.after(0)
	p.Expect([]any{reads, atRest.Health, observe.Recheck(atRest)}).To(HaveEach(BeZero()))

	p.o.Watched = func(*controlplanev1.RKE2ControlPlane) bool { return true }
	watched := p.after(0)
	p.Expect(watched.FailingChecks).To(ConsistOf(model.FailingCheck{Name: "shop", Problem: "there is no Deployment"}))
	p.Expect(observe.Recheck(watched)).To(Equal(15 * time.Second))
	p.Expect(p.after(15 * time.Second).Health).To(And(HaveField("HealthyFor", BeZero()), HaveField("FailingFor", 15*time.Second)))

	p.Connected = false
	p.Expect(p.after(0).FailingChecks).To(ConsistOf(HaveField("Problem", HavePrefix("the workload cluster can't be read"))))
	p.Connected = true
	p.edit(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Annotations[controlplanev1.IgnoredHealthChecksAnnotation] = "other, shop"
	})
	p.Expect(p.after(0).FailingChecks).To(BeEmpty())
}

func TestARolloutWithChecksHasASlotWithoutALimit(t *testing.T) {
	p := newLimitedPlane(t)
	g := NewWithT(t)
	observed := func() model.ControlPlane {
		seen, err := observer(p.w, &network{}).Observe(t.Context(), p.Scope)
		g.Expect(err).NotTo(HaveOccurred())
		return seen.ControlPlane
	}
	p.ControlPlane.Spec.Version = "v1.36.4+rke2r1"
	g.Expect(observed().Slot).To(Equal(model.SlotNotNeeded))
	checkShop(p.ControlPlane)
	g.Expect(observed()).To(And(HaveField("Slot", model.SlotOffered), HaveField("HealthPolicy", model.HealthPolicy{
		BeforeRelease: time.Minute, BetweenServers: time.Minute, Timeout: 5 * time.Minute,
	})))

	metav1.SetMetaDataAnnotation(&p.ControlPlane.ObjectMeta, controlplanev1.RolloutFromAnnotation, comparison.From(p.Scope, p.observe().Machines))
	metav1.SetMetaDataAnnotation(&p.ControlPlane.ObjectMeta, controlplanev1.RolloutEndedAtAnnotation, time.Now().Format(time.RFC3339))
	p.complete()
	p.ControlPlane.Spec.Version = clustertest.Version
	g.Expect(observed()).To(And(HaveField("Slot", model.SlotNotNeeded), HaveField("HealthPolicy.Waived", true)), "the revert of the only server")
}

func TestIrreversibleReleases(t *testing.T) {
	p := newTimedPlane(t)
	for release, want := range map[string]bool{clustertest.Version: false, "v1.36.4+rke2r1": false, "v1.37.1+rke2r1": true, "v1.35.7+rke2r1": false} {
		p.edit(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = release })
		p.Expect(p.after(0).Machines[0].Irreversible).To(Equal(want), release)
	}
}
