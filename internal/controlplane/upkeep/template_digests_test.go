package upkeep

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/workload/clustertest"
)

func TestOnlyMachinesOfATopologyRecordTheirCurrentTemplate(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.Create(w.Management, clustertest.Template("next"))
	first := w.Scope().Template.Object
	digestWith := func(template string, topology bool) string {
		cp := w.Scope().ControlPlane
		cp.Spec.MachineTemplate.Spec.InfrastructureRef.Name = template
		if topology {
			metav1.SetMetaDataLabel(&cp.ObjectMeta, clusterv1.ClusterTopologyOwnedLabel, "")
		}
		g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
		g.Expect((&Upkeep{Client: w.Management}).templateDigests(t.Context(), w.Scope())).To(Succeed())
		return w.Scope().Machines["m0"].Annotations[controlplanev1.TemplateDigestAnnotation]
	}
	g.Expect(digestWith(first.GetName(), false)).To(BeEmpty())
	g.Expect(digestWith("next", true)).To(BeEmpty())
	g.Expect(digestWith(first.GetName(), true)).To(Equal(desired.TemplateDigest(first)))
}
