package observe_test

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// A rollout requires one snapshot, and the next rollout another one.
func TestRolloutSnapshot(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 1)
	w.AddServer(0)
	o := observer(w, &network{})
	change := func(f func(cp *controlplanev1.RKE2ControlPlane)) *model.RolloutSnapshot {
		t.Helper()
		cp := w.Scope().ControlPlane
		f(cp)
		cp.Generation++
		g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
		return look(t, w, o).RolloutSnapshot
	}
	const patch, minor = "v1.36.4+rke2r1", "v1.37.1+rke2r1"
	g.Expect(change(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = patch })).To(BeNil(), "not requested by the spec")
	before := controlplanev1.SnapshotBeforeMinorVersion
	g.Expect(change(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Rollout.SnapshotBefore = before })).To(BeNil(), "the same minor version")
	g.Expect(change(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = clustertest.Version })).To(BeNil(), "nothing is outdated")
	first := change(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Version = minor })
	g.Expect(first.Available.Reason).To(ContainSubstring("would be deleted with the host"))
	first = change(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Bucket: "backups"}
	})
	g.Expect(first.Name).To(HavePrefix("c-before-v1.37.1-rke2r1-"))
	g.Expect(first.Requested).To(BeFalse())
	g.Expect(first.Available).To(And(HaveField("Known", true), HaveField("Value", false)))

	s := &controlplanev1.RKE2Snapshot{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: first.Name}}
	w.Create(w.Management, s)
	g.Expect(look(t, w, o).RolloutSnapshot).To(And(HaveField("Requested", true), HaveField("Available.Known", false)))
	report := func(status metav1.ConditionStatus) *model.RolloutSnapshot {
		conditions.Set(s, metav1.Condition{Type: controlplanev1.SnapshotAvailableCondition, Status: status, Reason: "Test", Message: "no route"})
		g.Expect(w.Management.Status().Update(t.Context(), s)).To(Succeed())
		return look(t, w, o).RolloutSnapshot
	}
	g.Expect(report(metav1.ConditionFalse).Available).To(And(HaveField("Known", true), HaveField("Value", false), HaveField("Reason", "no route")))
	g.Expect(report(metav1.ConditionTrue).Available.Value).To(BeTrue())

	second := change(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Rollout.SnapshotBefore = controlplanev1.SnapshotBeforeRollout
	})
	g.Expect(second.Requested).To(BeFalse(), "a change of the spec is another rollout")
}

func TestAnOldSnapshotCountsOnlyAfterTheFirstServer(t *testing.T) {
	p := newTimedPlane(t)
	p.edit(func(cp *controlplanev1.RKE2ControlPlane) {
		cp.Spec.Version, cp.Spec.Rollout.SnapshotBefore = "v1.36.4+rke2r1", controlplanev1.SnapshotBeforeRollout
		cp.Spec.ServerConfig.Etcd.BackupConfig.S3 = &controlplanev1.EtcdS3{Bucket: "backups"}
	})
	take := func(name string) {
		s := &controlplanev1.RKE2Snapshot{ObjectMeta: metav1.ObjectMeta{
			Namespace: clustertest.Namespace, Name: name, Labels: map[string]string{clusterv1.ClusterNameLabel: "c", controlplanev1.RolloutSnapshotLabel: ""},
			Annotations: map[string]string{controlplanev1.RolloutServersAnnotation: "m0"},
		}}
		p.Create(p.Management, s)
		p.Expect(p.after(2*time.Hour).RolloutSnapshot).To(And(HaveField("Name", name), HaveField("Requested", true)), "a slow upload")
		s.Status.Conditions = []metav1.Condition{{Type: controlplanev1.SnapshotAvailableCondition, Status: metav1.ConditionTrue, LastTransitionTime: metav1.NewTime(p.now)}}
		p.Expect(p.Management.Status().Update(t.Context(), s)).To(Succeed())
		p.Expect(p.after(59 * time.Minute).RolloutSnapshot).To(And(HaveField("Name", name), HaveField("Available.Value", true)))
	}
	first := p.after(0).RolloutSnapshot.Name
	take(first)
	p.Expect(p.after(2 * time.Minute).RolloutSnapshot).To(And(HaveField("Name", first+"-2"), HaveField("Requested", false), HaveField("Available.Known", true)))
	p.edit(func(cp *controlplanev1.RKE2ControlPlane) { cp.Spec.Replicas = new(int32(2)) })
	p.Expect(p.after(0).RolloutSnapshot.Requested).To(BeFalse(), "a missing server is no begun rollout")
	take(first + "-2")

	p.ControlPlane.Spec = p.Scope().ControlPlane.Spec
	p.AddServer(1)
	p.Expect(p.after(7 * 24 * time.Hour).RolloutSnapshot).To(And(HaveField("Name", first+"-2"), HaveField("Available.Value", true)))
}
