package preflight_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/preflight"
)

func (w *world) addWorker(name, deployment string) *clusterv1.Machine {
	m := &clusterv1.Machine{ObjectMeta: w.meta(name), Spec: machineSpec("RKE2Config", name, oldRelease)}
	m.Labels[clusterv1.MachineDeploymentNameLabel], m.Finalizers = deployment, []string{clusterv1.MachineFinalizer}
	w.create(m)
	return m
}

func (w *world) report(o interface {
	client.Object
	conditions.Setter
}, kind string, status metav1.ConditionStatus, reason string) {
	before := o.DeepCopyObject().(client.Object)
	conditions.Set(o, metav1.Condition{Type: kind, Status: status, Reason: reason})
	w.must(api.Status().Patch(w.Context(), o, client.MergeFrom(before)))
}

// fail reports a worker of an old MachineSet as Cluster API does.
func (w *world) fail(m *clusterv1.Machine) {
	w.report(m, clusterv1.MachineHealthCheckSucceededCondition, metav1.ConditionFalse, clusterv1.MachineHealthCheckUnhealthyNodeReason)
	w.report(m, clusterv1.MachineOwnerRemediatedCondition, metav1.ConditionFalse, clusterv1.MachineSetMachineCannotBeRemediatedReason)
}

func (w *world) deletedWorkers() []string {
	list := &clusterv1.MachineList{}
	w.must(api.List(w.Context(), list, client.InNamespace(w.namespace)))
	var names []string
	for _, m := range list.Items {
		if !m.DeletionTimestamp.IsZero() {
			names = append(names, m.Name)
		}
	}
	return names
}

func TestAFailedWorkerDoesNotWaitForTheWindow(t *testing.T) {
	w := newWorld(t)
	rollout := func(follows bool, day string) {
		w.patch(w.cp, `{"spec":{"rollout":{"inPlace":{"workersFollowWindows":%t},"windows":[{"days":[%q],"start":"10:00","length":"4h"}]}}}`, follows, day)
	}
	expectNoDeletion := func(why string) {
		w.Helper()
		w.reconcile()
		w.Expect(w.deletedWorkers()).To(BeEmpty(), why)
	}
	w.annotate(w.addWorker("waiting", "pool"), clusterv1.UpdateInProgressAnnotation, "")
	w.addWorker("healthy", "pool")
	failed := w.addWorker("failed", "pool")
	w.fail(failed)
	w.fail(w.addWorker("elsewhere", "other"))
	w.report(w.cp, clusterv1.AvailableCondition, metav1.ConditionTrue, "Test")
	rollout(false, "Saturday")
	mondayNoon := time.Date(2026, 1, 5, 12, 0, 0, 0, time.UTC)
	w.start(func(r *preflight.Reconciler) { r.Now = func() time.Time { return mondayNoon } })
	expectNoDeletion("the workers follow no window")

	rollout(true, "Monday")
	expectNoDeletion("the rollout goes on")
	w.Expect(w.reconcile().RequeueAfter).To(BeNumerically(">", 0), "the window will close")

	w.report(w.cp, clusterv1.AvailableCondition, metav1.ConditionFalse, "Test")
	rollout(true, "Saturday")
	expectNoDeletion("the servers do not work")

	w.annotate(failed, clusterv1.PausedAnnotation, "")
	w.reconcile()
	w.report(w.cp, clusterv1.AvailableCondition, metav1.ConditionTrue, "Test")
	expectNoDeletion("the Machine is paused")

	w.unannotate(failed, clusterv1.PausedAnnotation)
	w.Eventually(w.deletedWorkers).Should(ConsistOf("failed"))
	w.fail(w.addWorker("second", "pool"))
	w.reconcile()
	w.Expect(w.deletedWorkers()).To(ConsistOf("failed"), "one worker at a time")
}
