package controlplane

import (
	"sync/atomic"
	"testing"

	. "github.com/onsi/gomega"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// Upkeep creates the kubeconfig when the endpoint appears. Each wait that needs an operator is a Warning.
func TestLateEndpointCausesNoWarning(t *testing.T) {
	w := newWorld(t)
	var warning atomic.Value
	seen.show(w.namespace, func(s *model.Observation) {
		for _, wait := range plan.Decide(*s).Waits {
			if wait.NeedsOperator {
				warning.Store(wait.Message)
			}
		}
	})
	endpoint := w.cluster.Spec.ControlPlaneEndpoint
	w.cluster.Spec.ControlPlaneEndpoint = clusterv1.APIEndpoint{}
	w.g.Expect(api.Update(w.ctx, w.cluster)).To(Succeed())
	w.create(w.template())
	w.controlPlane()
	w.g.Eventually(func() any { return w.get().Status.Waits }).WithTimeout(patience).Should(ContainElement(HaveField("Message", ContainSubstring("endpoint"))))
	w.cluster.Spec.ControlPlaneEndpoint = endpoint
	w.g.Expect(api.Update(w.ctx, w.cluster)).To(Succeed())
	w.awaitMachines(1)
	w.g.Expect(warning.Load()).To(BeNil())
}

func TestPauseFromTheSpecEndsWithTheSpec(t *testing.T) {
	w := newWorld(t)
	w.joinedServer()
	for _, annotations := range []map[string]string{{clusterv1.PausedAnnotation: "true"}, nil} {
		w.update(func(cp *controlplanev1.RKE2ControlPlane) {
			cp.Spec.MachineTemplate.ObjectMeta.Annotations = annotations
		})
		w.awaitMachine(func(g Gomega, m *clusterv1.Machine) {
			for _, got := range []map[string]string{m.Annotations, w.configs()[0].Annotations, w.infra()[0].GetAnnotations()} {
				g.Expect(got[clusterv1.PausedAnnotation]).To(Equal(annotations[clusterv1.PausedAnnotation]))
			}
		})
	}
}
