package upkeep

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/test/support/clustertest"
)

type validForAYear struct{}

func (validForAYear) APIServerExpiry(context.Context, *scope.Scope, string) (time.Time, error) {
	return time.Now().AddDate(1, 0, 0), nil
}

func TestPausedServerIsNotChanged(t *testing.T) {
	for _, deleted := range []bool{false, true} {
		g, w := NewWithT(t), clustertest.New(t, 0)
		paused := w.AddServer(0)
		w.AddServer(1)
		paused.Annotations[clusterv1.PausedAnnotation] = ""
		g.Expect(w.Management.Update(t.Context(), paused)).To(Succeed())
		if deleted {
			g.Expect(w.Management.Delete(t.Context(), paused)).To(Succeed())
		}
		s := w.Scope()
		spec := &s.ControlPlane.Spec
		s.ControlPlane.Annotations = map[string]string{controlplanev1.InitializedAnnotation: "true", controlplanev1.FirstServerByAnnotation: controlplanev1.FirstServerByDrover}
		spec.MachineTemplate.ObjectMeta.Labels, spec.AgentConfig.NodeAnnotations = map[string]string{"a": "b"}, map[string]string{"a": "b"}
		spec.MachineTemplate.Spec.Deletion.NodeDrainTimeoutSeconds = ptr.To[int32](7)
		var written []string
		w.After = func(_ string, obj client.Object) error {
			written = append(written, obj.GetName())
			return nil
		}
		(&Upkeep{Client: w.Management, Live: w.Management, Nodes: oneCluster{w.Workload}, Servers: validForAYear{}, Now: time.Now}).Run(t.Context(), s)
		g.Expect(written).To(ContainElements("m1", "n1"))
		g.Expect(written).NotTo(ContainElement(BeElementOf("m0", "n0")))
	}
}
