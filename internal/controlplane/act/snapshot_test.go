package act_test

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	. "github.com/onsi/gomega"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// The snapshot before a rollout is created once.
func TestTakeSnapshot(t *testing.T) {
	f := setUp(t, 2, 0)
	changed := f.machine("m1")
	changed.Annotations[controlplanev1.ChangedAtAnnotation] = "2026-01-01T00:00:00Z"
	f.Expect(f.Management.Update(t.Context(), changed)).To(Succeed())
	for range 2 {
		f.Expect(f.do(model.TakeSnapshot{Snapshot: "before"})).To(Succeed())
	}
	s := &controlplanev1.RKE2Snapshot{}
	f.Expect(f.Management.Get(t.Context(), client.ObjectKey{Namespace: clustertest.Namespace, Name: "before"}, s)).To(Succeed())
	f.Expect(s.Spec).To(Equal(controlplanev1.RKE2SnapshotSpec{ClusterName: "c", DeletionPolicy: controlplanev1.SnapshotDelete}))
	f.Expect(s.Labels).To(HaveKey(controlplanev1.RolloutSnapshotLabel))
	f.Expect(s.Annotations).To(HaveKeyWithValue(controlplanev1.RolloutServersAnnotation, "m0,m1@2026-01-01T00:00:00Z"))
}
