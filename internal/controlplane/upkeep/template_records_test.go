package upkeep

import (
	"testing"

	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestOnlyMachinesOfATopologyRecordTheirCurrentTemplate(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 0)
	w.AddServer(0)
	w.Create(w.Management, clustertest.Template("next"))
	first := w.Scope().Template.Object
	recordWith := func(template string, topology bool) *unstructured.Unstructured {
		cp := w.Scope().ControlPlane
		cp.Spec.MachineTemplate.Spec.InfrastructureRef.Name = template
		if topology {
			metav1.SetMetaDataLabel(&cp.ObjectMeta, clusterv1.ClusterTopologyOwnedLabel, "")
		}
		g.Expect(w.Management.Update(t.Context(), cp)).To(Succeed())
		g.Expect((&Upkeep{Client: w.Management}).templateRecords(t.Context(), w.Scope())).To(Succeed())
		return desired.RecordedTemplate(w.Scope().Infrastructure["m0"].Object, first)
	}
	g.Expect(recordWith(first.GetName(), false)).To(BeNil())
	g.Expect(recordWith("next", true)).To(BeNil())
	g.Expect(recordWith(first.GetName(), true).Object).To(HaveKeyWithValue("spec", first.Object["spec"]))
}
