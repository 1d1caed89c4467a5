package scope_test

import (
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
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

func TestOnlyAConsentEndsTheComparisonWithABackup(t *testing.T) {
	const key, accepted = controlplanev1.FromBackupAnnotation, controlplanev1.BackupAccepted
	type plane = controlplanev1.RKE2ControlPlane
	noted := func(cp *plane) {
		cp.Status = controlplanev1.RKE2ControlPlaneStatus{ObservedGeneration: 1, FromBackup: true}
	}
	external := func(cp *plane) { cp.Spec.ServerConfig.ExternalDatastoreSecret = &corev1.ObjectReference{Name: "db"} }
	initialized := map[string]string{controlplanev1.InitializedAnnotation: "true"}
	for name, tc := range map[string]struct {
		annotations map[string]string
		change      func(*plane)
		want        bool
	}{
		"the annotation is lost":                   {nil, noted, true},
		"a mistyped consent":                       {map[string]string{key: "acepted"}, noted, true},
		"a consent":                                {map[string]string{key: accepted}, noted, false},
		"an external datastore without Machines":   {initialized, external, true},
		"a new cluster with an external datastore": {nil, external, false},
	} {
		s := &scope.Scope{ControlPlane: &plane{ObjectMeta: metav1.ObjectMeta{Annotations: tc.annotations}}, Cluster: &clusterv1.Cluster{}}
		tc.change(s.ControlPlane)
		if got := s.IsFromBackup(); got != tc.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
