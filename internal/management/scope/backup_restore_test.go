package scope_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/test/support/clustertest"
)

// The restore has deleted all Machines, so only its record shows that the objects come from a backup.
func TestABackupFromTheMiddleOfARestore(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.Create(w.Management, &controlplanev1.RKE2Restore{
		ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "back", UID: "this"},
		Spec:       controlplanev1.RKE2RestoreSpec{ClusterName: "c", Source: controlplanev1.RestoreSource{File: "a"}},
	})
	w.AddSecret("back-restore", map[string][]byte{"record": []byte(`{"cluster":"c","phase":"Started","source":"file:a","request":"previous","copy":"x"}`)})
	cp := w.Scope().ControlPlane
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RestoreAnnotation, "back")
	g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
	g.Expect(w.Scope().IsFromBackup()).To(BeFalse(), "the control plane has its status")

	cp.Status = controlplanev1.RKE2ControlPlaneStatus{}
	g.Expect(w.Management.Status().Update(t.Context(), cp)).To(Succeed())
	g.Expect(w.Scope().IsFromBackup()).To(BeTrue())
}
