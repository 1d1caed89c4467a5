package scope_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestMachinesWithoutAnOwner(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	for i, label := range []string{w.ControlPlane.Name, "another", ""} {
		m := w.AddServer(i)
		m.OwnerReferences = nil
		m.Labels[clusterv1.MachineControlPlaneNameLabel] = label
		g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	}
	s := w.Scope()
	g.Expect(s.Unadopted()).To(Equal([]string{"m0"}))
	g.Expect(s.Foreign.Names()).To(ConsistOf("m1", "m2"))
	g.Expect(s.IsFromBackup()).To(BeTrue())

	orphaning := w.ControlPlane.DeepCopy()
	orphaning.DeletionTimestamp = new(metav1.Now())
	orphaning.Status.ObservedGeneration = 1
	owned, _, err := scope.Machines(t.Context(), w.Management, orphaning, w.Cluster.Name)
	g.Expect(owned, err).To(BeEmpty(), "a deletion with --cascade=orphan keeps the Machines")
}
