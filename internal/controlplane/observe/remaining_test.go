package observe_test

import (
	"testing"

	. "github.com/onsi/gomega"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestWhatADrainHasLeftIsCounted(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 1)
	m := w.AddServer(0)
	node := m.Status.NodeRef.Name
	remaining := func(phase model.Phase) *int {
		s := w.Scope()
		s.Machines[m.Name].DeletionTimestamp = new(metav1.Now())
		conditions.Set(s.Machines[m.Name], metav1.Condition{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: string(phase)})
		seen, err := observer(w, &network{}).Observe(t.Context(), s)
		g.Expect(err).NotTo(HaveOccurred())
		return seen.Machines[0].Remaining
	}
	const staticPods = 4
	pod := clustertest.Pod("cart", node)
	w.Create(w.Workload, pod)
	w.Create(w.Workload, clustertest.Pod("cart", "another-node"))
	w.Create(w.Workload, &storagev1.VolumeAttachment{
		ObjectMeta: metav1.ObjectMeta{Name: "data"}, Spec: storagev1.VolumeAttachmentSpec{NodeName: node}, Status: storagev1.VolumeAttachmentStatus{Attached: true},
	})
	g.Expect(remaining(model.PhaseWaitingForPreDrain)).To(BeNil())
	g.Expect(remaining(model.PhaseDraining)).To(HaveValue(Equal(staticPods + 1)))
	g.Expect(w.Workload.Delete(t.Context(), pod)).To(Succeed())
	g.Expect(remaining(model.PhaseDraining)).To(HaveValue(Equal(staticPods)))
	g.Expect(remaining(model.PhaseWaitingForVolumes)).To(HaveValue(Equal(1)))
}

func TestPendingPods(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 1)
	pod := clustertest.Pod("kube-scheduler", w.AddServer(0).Status.NodeRef.Name)
	pending := func() map[string]model.PodState { return look(t, w, observer(w, &network{})).Machines[0].PendingPods }
	g.Expect(pending()).To(BeNil())
	g.Expect(w.Workload.Delete(t.Context(), pod)).To(Succeed())
	g.Expect(pending()).To(Equal(map[string]model.PodState{"kube-scheduler": model.PodMissing}))
	pod.Status.Conditions = nil
	w.Create(w.Workload, pod)
	g.Expect(pending()).To(Equal(map[string]model.PodState{"kube-scheduler": model.PodStarting}))
}
