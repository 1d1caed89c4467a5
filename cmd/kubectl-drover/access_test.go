package main

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

func (w *fixture) withoutCluster(t *testing.T) {
	g := NewWithT(t)
	alone := &controlplanev1.RKE2ControlPlane{ObjectMeta: metav1.ObjectMeta{Namespace: w.cp.Namespace, Name: "copy"}, Spec: w.cp.Spec}
	g.Expect(w.api.Create(t.Context(), alone)).To(Succeed())
	kubeconfig := w.granted(t, "reader-of-copy", reading)
	for _, name := range []string{"explain", "members", "plan"} {
		_, err := command(t, name, "demo/copy", "--kubeconfig", kubeconfig)
		g.Expect(err).To(MatchError(ContainSubstring("RKE2ControlPlane demo/copy has no Cluster")), name)
		g.Expect(code(err)).To(Equal(exitFailure))
	}
}
