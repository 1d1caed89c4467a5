package manifest

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// kubectl records an empty map of annotations for a manifest without annotations.
func TestApplyKeepsTheAnnotationsOfOthers(t *testing.T) {
	g := NewWithT(t)
	stored := &controlplanev1.RKE2ControlPlane{}
	stored.Name, stored.Annotations = "a", map[string]string{
		corev1.LastAppliedConfigAnnotation:         `{"metadata":{"annotations":{},"name":"a"}}`,
		controlplanev1.AcceptedTemplatesAnnotation: "first",
	}
	m, err := Read(strings.NewReader("apiVersion: controlplane.cluster.x-k8s.io/v1beta2\nkind: RKE2ControlPlane\nmetadata: {name: a}"), "a.yaml")
	g.Expect(err).NotTo(HaveOccurred())
	applied, err := m.Apply(t.Context(), stored)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(applied.Annotations).To(Equal(stored.Annotations))
}
