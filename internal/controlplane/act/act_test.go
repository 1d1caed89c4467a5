package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestDeleteMachine(t *testing.T) {
	f := setUp(t, 2, 0)
	f.Expect(f.do(model.DeleteMachine{Machine: "m0", Why: "outdated"})).To(Succeed())
	f.Expect(f.machine("m0").DeletionTimestamp.IsZero()).To(BeFalse())
	f.Expect(f.writes).To(Equal([]string{"delete m0"}))
}

func TestHooks(t *testing.T) {
	f := setUp(t, 1, 0)
	hooks := func() []string {
		var out []string
		for _, hook := range []string{controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation, controlplanev1.PreTerminateHookCleanupAnnotation} {
			if _, on := f.machine("m0").Annotations[hook]; on {
				out = append(out, hook)
			}
		}
		return out
	}
	f.Expect(f.do(model.RestoreHooks{Machine: "m0"})).To(Succeed())
	f.Expect(f.writes).To(BeEmpty(), "no write when nothing changes")
	f.Expect(f.do(model.ReleasePreDrainHook{Machine: "m0"})).To(Succeed())
	f.Expect(hooks()).To(Equal([]string{controlplanev1.PreTerminateHookCleanupAnnotation}))
	f.record(nil)
	f.Expect(f.do(model.ReleasePreTerminateHook{Machine: "m0"})).To(Succeed())
	f.Expect(f.writes).To(Equal([]string{"patch m0"}), "one patch, never two")
	f.Expect(hooks()).To(BeEmpty())
	f.Expect(f.machine("m0").Annotations).To(And(HaveKeyWithValue(clusterv1.ExcludeNodeDrainingAnnotation, "true"), HaveKeyWithValue(clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation, "true")))

	f.Expect(f.do(model.RestoreHooks{Machine: "m0", PreTerminateOnly: true})).To(Succeed())
	f.Expect(hooks()).To(Equal([]string{controlplanev1.PreTerminateHookCleanupAnnotation}))
	f.Expect(f.do(model.RestoreHooks{Machine: "m0"})).To(Succeed())
	f.Expect(hooks()).To(HaveLen(2))
	f.Expect(f.do(model.DropHooks{Machine: "m0"})).To(Succeed())
	f.Expect(hooks()).To(BeEmpty())
}

// An action is carried out only on what it was decided on.
func TestRefusedAfterAChange(t *testing.T) {
	for name, tt := range map[string]struct {
		change func(*fixture)
		want   string
	}{
		"the Cluster is paused": {func(f *fixture) {
			cluster := f.Scope().Cluster
			cluster.Spec.Paused = ptr.To(true)
			f.Expect(f.Management.Update(f.t.Context(), cluster)).To(Succeed())
		}, "the control plane was paused"},
		"the control plane is paused": {func(f *fixture) {
			cp := f.Scope().ControlPlane
			cp.Annotations = map[string]string{clusterv1.PausedAnnotation: ""}
			f.Expect(f.Management.Update(f.t.Context(), cp)).To(Succeed())
		}, "the control plane was paused"},
		"the control plane is deleted": {func(f *fixture) {
			f.Expect(f.Management.Delete(f.t.Context(), f.Scope().ControlPlane)).To(Succeed())
		}, "the control plane was deleted"},
		"the spec is another one": {func(f *fixture) {
			cp := f.Scope().ControlPlane
			cp.Generation = 2
			f.Expect(f.Management.Update(f.t.Context(), cp)).To(Succeed())
		}, "the spec of the control plane has changed"},
		"the spec of the Cluster is another one": {func(f *fixture) {
			cluster := f.Scope().Cluster
			cluster.Generation = 2
			f.Expect(f.Management.Update(f.t.Context(), cluster)).To(Succeed())
		}, "the spec of the Cluster has changed"},
		"rollouts are held": {func(f *fixture) {
			cp := f.Scope().ControlPlane
			cp.Annotations = map[string]string{controlplanev1.HoldRolloutAnnotation: ""}
			f.Expect(f.Management.Update(f.t.Context(), cp)).To(Succeed())
		}, "the annotations of the control plane have changed"},
		"the first server has started": {func(f *fixture) {
			cp := f.Scope().ControlPlane
			cp.Status.Initialization.ControlPlaneInitialized = ptr.To(true)
			f.Expect(f.Management.Status().Update(f.t.Context(), cp)).To(Succeed())
		}, "the first server has started"},
		"a Machine is marked": {func(f *fixture) {
			m := f.machine("m0")
			for _, kind := range []string{clusterv1.MachineHealthCheckSucceededCondition, clusterv1.MachineOwnerRemediatedCondition} {
				m.Status.Conditions = append(m.Status.Conditions, metav1.Condition{Type: kind, Status: metav1.ConditionFalse, Reason: "Test"})
			}
			f.Expect(f.Management.Status().Update(f.t.Context(), m)).To(Succeed())
		}, "Machine m0 has changed"},
		"another owner creates a Machine": {func(f *fixture) {
			f.Create(f.Management, &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "foreign", Labels: map[string]string{
				clusterv1.ClusterNameLabel: "c", clusterv1.MachineControlPlaneLabel: "",
			}}})
		}, "does not control was created or deleted"},
		"a Machine is new":       {func(f *fixture) { f.AddServer(7) }, "Machine m7 has changed"},
		"a Machine is deleted":   {func(f *fixture) { f.leave("m1", model.PhaseWaitingForPreDrain) }, "Machine m1 has changed"},
		"a Machine gets a hook":  {func(f *fixture) { f.annotate("m0", clusterv1.PreTerminateDeleteHookAnnotationPrefix+"/backup") }, "Machine m0 has changed"},
		"a Machine gets a pause": {func(f *fixture) { f.annotate("m0", clusterv1.PausedAnnotation) }, "Machine m0 has changed"},
		"a Machine is gone": {func(f *fixture) {
			m := f.machine("m1")
			m.Finalizers = nil
			f.Expect(f.Management.Update(f.t.Context(), m)).To(Succeed())
			f.Expect(f.Management.Delete(f.t.Context(), m)).To(Succeed())
		}, "a Machine was deleted"},
	} {
		t.Run(name, func(t *testing.T) {
			f := setUp(t, 2, 0)
			s, observed := f.Scope(), f.observe()
			tt.change(f)
			f.record(nil)
			for _, action := range model.Actions() {
				f.Expect(f.actor.Do(t.Context(), s, observed, action)).To(beRefused(tt.want), "%T", action)
			}
			f.Expect(f.writes).To(BeEmpty())
			f.Expect(f.lastEvent()).To(BeEmpty(), "an outdated cache is not worth an event")
		})
	}
}

func TestStaleMachineIsNotPatched(t *testing.T) {
	f := setUp(t, 1, 0)
	f.leave("m0", model.PhaseWaitingForPreDrain)
	changed := false
	f.Calls = func(verb string, _ client.Object) error {
		if verb == "patch" && !changed {
			changed = true
			m := f.machine("m0")
			m.Annotations["somebody/else"] = "was here"
			return f.Management.Update(t.Context(), m)
		}
		return nil
	}
	f.Expect(f.do(model.ReleasePreDrainHook{Machine: "m0"})).To(beRefused("has changed since the decision"))
	f.Expect(f.machine("m0").Annotations).To(HaveKey(controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation))
}

func TestFinishDeletion(t *testing.T) {
	f := setUp(t, 0, 0)
	f.Expect(f.Management.Delete(t.Context(), f.Scope().ControlPlane)).To(Succeed())
	f.Expect(f.do(model.FinishDeletion{})).To(Succeed())
	err := f.Management.Get(t.Context(), client.ObjectKeyFromObject(f.ControlPlane), &controlplanev1.RKE2ControlPlane{})
	f.Expect(client.IgnoreNotFound(err)).To(Succeed())
	f.Expect(err).To(HaveOccurred(), "both finalizers are off")
}
