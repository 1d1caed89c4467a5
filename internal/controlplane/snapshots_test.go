package controlplane

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// The listing of snapshots writes a part of the status, which this controller leaves alone.
func TestOverdueSnapshotChangesNothingElse(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	w.expectQuiet()
	before := w.get()
	cp := before.DeepCopy()
	cp.Status.NewestSnapshot = &controlplanev1.NewestSnapshotStatus{File: "etcd-snapshot-n0-1765950000", TakenAt: metav1.Unix(1765950000, 0)}
	conditions.Set(cp, metav1.Condition{Type: controlplanev1.SnapshotRecentCondition, Status: metav1.ConditionFalse, Reason: controlplanev1.SnapshotOverdueReason})
	w.g.Expect(api.Status().Patch(w.ctx, cp, client.MergeFrom(before))).To(Succeed())
	w.g.Expect(controlPlaneChanged().Update(event.UpdateEvent{ObjectOld: before, ObjectNew: cp})).To(BeFalse())

	resting := false
	r := unmanagedReconciler()
	r.Client, r.Live = api, api
	r.SetAtRest = func(_ client.ObjectKey, atRest bool) { resting = atRest }
	_, err := r.Reconcile(w.ctx, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(cp)})
	w.g.Expect(err).NotTo(HaveOccurred())
	w.g.Expect(resting).To(BeTrue())
	w.g.Expect(w.get().Status).To(Equal(cp.Status))
}
