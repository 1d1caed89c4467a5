package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestTheNodeOfALeavingServerIsMarked(t *testing.T) {
	const mark = controlplanev1.LeavingMachineAnnotation
	f := setUp(t, 3, 0)
	f.leave("m0", model.PhaseWaitingForPreDrain)
	f.Expect(f.do(model.ReleasePreDrainHook{Machine: "m0"})).To(Succeed())
	f.Expect(f.node("n0").Annotations).To(HaveKeyWithValue(mark, "m0"))

	f.leave("m1", model.PhaseWaitingForPreTerm)
	f.Expect(f.do(model.ReleasePreTerminateHook{Machine: "m1"})).To(Succeed())
	f.Expect(f.node("n1").Annotations).To(HaveKeyWithValue(mark, "m1"))

	inherited := f.node("n2")
	inherited.Annotations[mark] = "gone"
	f.Expect(f.Workload.Update(t.Context(), inherited)).To(Succeed())
	f.leave("m2", model.PhaseWaitingForPreDrain)
	f.Expect(f.do(model.ReleasePreDrainHook{Machine: "m2"})).To(Succeed())
	f.Expect(f.node("n2").Annotations).To(HaveKeyWithValue(mark, "gone"))
}

func TestAFailedMarkDelaysNoRemoval(t *testing.T) {
	f := setUp(t, 2, 0)
	f.leave("m0", model.PhaseWaitingForPreDrain)
	seen := f.observe()
	f.Expect(f.Workload.Delete(t.Context(), f.node("n0"))).To(Succeed())
	f.Expect(f.actor.Do(t.Context(), f.Scope(), seen, model.ReleasePreDrainHook{Machine: "m0"})).To(Succeed())
	f.Expect(f.machine("m0").Annotations).NotTo(HaveKey(controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation))
}

func TestANodeIsDeletedOnlyAsItWasObserved(t *testing.T) {
	f := setUp(t, 1, 0)
	old := clustertest.Node("n9")
	old.Annotations[controlplanev1.LeavingMachineAnnotation] = "gone"
	old.Status.Conditions[0].Status = corev1.ConditionUnknown
	f.Create(f.Workload, old)
	f.Expect(f.do(model.DeleteNode{Node: "n0"})).To(beRefused("was not observed"))

	seen := f.observe()
	old.Annotations[controlplanev1.EtcdNodeNameAnnotation] = "n9-0a1b2c3d"
	f.Expect(f.Workload.Update(t.Context(), old)).To(Succeed())
	f.Expect(f.actor.Do(t.Context(), f.Scope(), seen, model.DeleteNode{Node: "n9"})).To(beRefused("has changed"))

	f.Expect(f.do(model.DeleteNode{Node: "n9"})).To(Succeed())
	left := &corev1.NodeList{}
	f.Expect(f.Workload.List(t.Context(), left)).To(Succeed())
	f.Expect(left.Items).To(ConsistOf(HaveField("Name", "n0")))
}
