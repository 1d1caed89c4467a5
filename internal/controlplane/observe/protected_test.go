package observe_test

import (
	"context"
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestProtectedPodsAfterADrain(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 1)
	name := w.AddServer(0).Name
	pod := clustertest.Pod("cart", "n0")
	pod.Namespace = "shop"
	w.Create(w.Workload, pod)
	w.Create(w.Workload, &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "all"}, Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}},
	})
	protected := func(change func(*clusterv1.Machine)) *model.ProtectedPods {
		s := w.Scope()
		change(s.Machines[name])
		seen, err := observer(w, &network{}).Observe(t.Context(), s)
		g.Expect(err).NotTo(HaveOccurred())
		return seen.Machines[0].Protected
	}
	// After its timeout, the Machine controller goes on, and leaves DrainingSucceeded false.
	in := func(phase model.Phase, drained corev1.ConditionStatus, annotations ...string) func(*clusterv1.Machine) {
		return func(m *clusterv1.Machine) {
			m.DeletionTimestamp = new(metav1.Now())
			delete(m.Annotations, controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation)
			for _, key := range annotations {
				m.Annotations[key] = ""
			}
			conditions.Set(m, metav1.Condition{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: string(phase)})
			m.SetV1Beta1Conditions(clusterv1.Conditions{{Type: clusterv1.DrainingSucceededV1Beta1Condition, Status: drained}}) //nolint:staticcheck // see above
		}
	}
	cart := HaveValue(Equal(model.Protect([]string{"shop/" + pod.Name})))
	g.Expect(protected(in(model.PhaseDraining, "False"))).To(BeNil())
	g.Expect(protected(in(model.PhaseWaitingForVolumes, "True"))).To(BeNil())
	g.Expect(protected(in(model.PhaseWaitingForVolumes, "False"))).To(cart)
	g.Expect(protected(in(model.PhaseWaitingForPreTerm, "False"))).To(BeNil(), "this drain was given up, and is repeated")
	g.Expect(protected(in(model.PhaseWaitingForPreTerm, "False", clusterv1.ExcludeNodeDrainingAnnotation, clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation))).To(cart)
	g.Expect(protected(func(m *clusterv1.Machine) {
		m.Annotations[controlplanev1.ChangeAnnotation] = `{"id":"a","step":"Drain","state":"Succeeded","protected":{"count":1,"names":["shop/` + pod.Name + `"]}}`
	})).To(cart)

	w.Workload = interceptor.NewClient(w.Workload, interceptor.Funcs{List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
		if _, ofBudgets := list.(*policyv1.PodDisruptionBudgetList); ofBudgets {
			return errors.New("timeout")
		}
		return c.List(ctx, list, options...)
	}})
	g.Expect(protected(in(model.PhaseWaitingForVolumes, "False"))).To(HaveField("Unknown", true))
}
