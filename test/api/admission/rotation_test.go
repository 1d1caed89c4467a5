package admission_test

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// Only the confirmation and the snapshot of a rotation can change.
func TestSpecOfARotation(t *testing.T) {
	g := NewWithT(t)
	r := &controlplanev1.RKE2Rotation{
		ObjectMeta: metav1.ObjectMeta{Namespace: space(t, nil), Name: "r"}, Spec: controlplanev1.RKE2RotationSpec{ClusterName: "c", What: "token"},
	}
	g.Expect(kube.Create(t.Context(), r)).To(MatchError(ContainSubstring(`supported values: "Certificates", "EncryptionKeys", "Token"`)))
	r.Spec.What = controlplanev1.RotateToken
	g.Expect(kube.Create(t.Context(), r)).To(Succeed())
	r.Spec.AcceptOutage, r.Spec.SkipSnapshot = true, true
	g.Expect(kube.Update(t.Context(), r)).To(Succeed())
	r.Spec.ClusterName, r.Spec.What = "d", controlplanev1.RotateCertificates
	g.Expect(kube.Update(t.Context(), r)).To(MatchError(And(ContainSubstring("what can't change"), ContainSubstring("clusterName can't change"))))
}
