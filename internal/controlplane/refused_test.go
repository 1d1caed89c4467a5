package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/apiserver"
)

// The API server refuses each attempt with the name of another new machine. Repeated attempts cause only one status
// change and one event.
func TestRefusedCreationIsReportedOnce(t *testing.T) {
	const attempts = 20
	w := newWorld(t)
	w.create(w.template())
	none := corev1.ResourceList{"count/testmachines.infrastructure.cluster.x-k8s.io": resource.MustParse("0")}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: w.namespace, Name: "none"}, Spec: corev1.ResourceQuotaSpec{Hard: none}}
	w.create(quota)
	quota.Status = corev1.ResourceQuotaStatus{Hard: none, Used: none}
	w.g.Expect(api.Status().Update(w.ctx, quota)).To(Succeed())
	w.controlPlane()
	w.awaitCondition(controlplanev1.ScalingUpCondition, metav1.ConditionTrue, "Failed to create a Machine", "is forbidden")

	attempt := func() {
		_, err := underTest.Reconcile(w.ctx, ctrl.Request{NamespacedName: client.ObjectKey{Namespace: w.namespace, Name: "demo-cp"}})
		w.g.Expect(err).To(MatchError(ContainSubstring("is forbidden")))
	}
	apiserver.ExpectQuiet(t, underTest.Client, func() []client.Object { return []client.Object{w.get()} }, attempt)
	before := w.get()
	for range attempts {
		attempt()
	}
	w.g.Expect(w.get().ResourceVersion).To(Equal(before.ResourceVersion))

	// Another change of the object does not end the series of events.
	w.poke("by somebody")
	attempt()
	failed := func() []eventsv1.Event { return w.events(controlplanev1.FailedInitializationEvent) }
	w.g.Eventually(failed).WithTimeout(patience).Should(ConsistOf(HaveField("Series", Not(BeNil()))))
}

// events are the events in the namespace with a reason.
func (w *world) events(reason string) []eventsv1.Event {
	w.Helper()
	list := &eventsv1.EventList{}
	w.g.Expect(api.List(w.ctx, list, client.InNamespace(w.namespace))).To(Succeed())
	var out []eventsv1.Event
	for _, e := range list.Items {
		if e.Reason == reason {
			out = append(out, e)
		}
	}
	return out
}
