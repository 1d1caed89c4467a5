package observe_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// withoutNodeRef returns the scope of one server, whose Machine has not found its Node n0.
func withoutNodeRef(t *testing.T, w *clustertest.World, change func(*corev1.Node)) *scope.Scope {
	t.Helper()
	g := NewWithT(t)
	m := w.AddServer(0)
	node := &corev1.Node{}
	g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, node)).To(Succeed())
	g.Expect(w.Workload.Delete(t.Context(), node)).To(Succeed())
	node.ResourceVersion, node.Spec.ProviderID = "", "rke2://n0"
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: m.Status.Addresses[0].Address}}
	change(node)
	w.Create(w.Workload, node)
	s := w.Scope()
	s.Machines["m0"].Spec.ProviderID, s.Machines["m0"].Status.NodeRef = "host://1", clusterv1.MachineNodeReference{}
	return s
}

func TestNodeWithoutTheProviderIDOfItsMachine(t *testing.T) {
	const external = `serverConfig: {externalDatastoreSecret: {name: db}}`
	other := &model.UnlinkedNode{Name: "n0", ProviderID: "rke2://n0", MachineProviderID: "host://1", FromRKE2: true}
	unchanged := func(*corev1.Node) {}
	for name, c := range map[string]struct {
		spec string
		node func(*corev1.Node)
		want *model.UnlinkedNode
	}{
		"found by its address": {external, unchanged, other},
		"the right ID":         {external, func(n *corev1.Node) { n.Spec.ProviderID = "host://1" }, nil},
		"of another host":      {external, func(n *corev1.Node) { n.Status.Addresses = nil }, nil},
		"of an earlier Machine at the address": {
			external, func(n *corev1.Node) { n.Annotations[clusterv1.MachineAnnotation] = "earlier" }, nil,
		},
		"without a kubelet": {external, func(n *corev1.Node) { n.Status.Conditions = nil }, nil},
		"without an ID": {
			external, func(n *corev1.Node) {
				n.Spec = corev1.NodeSpec{Taints: []corev1.Taint{{Key: "node.cloudprovider.kubernetes.io/uninitialized"}}}
			},
			&model.UnlinkedNode{Name: "n0", MachineProviderID: "host://1", Uninitialized: true},
		},
		"both settings exist": {
			`{serverConfig: {externalDatastoreSecret: {name: db}, disableComponents: {kubernetesComponents: [cloudController]}},
			  agentConfig: {extraConfig: {kubelet-arg+: ["--provider-id=x"]}}}`, unchanged,
			&model.UnlinkedNode{Name: "n0", ProviderID: "rke2://n0", MachineProviderID: "host://1", KubeletArgument: true},
		},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			s := withoutNodeRef(t, w, c.node)
			g.Expect(yaml.Unmarshal([]byte(strings.ReplaceAll(c.spec, "\t", " ")), &s.ControlPlane.Spec)).To(Succeed())
			observed, err := observer(w, &network{}).Observe(t.Context(), s)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(observed.Machines[0].UnlinkedNode).To(Equal(c.want))
		})
	}
}

func TestReportOfTheInfrastructureMachine(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	s := withoutNodeRef(t, w, func(*corev1.Node) {})
	g.Expect(unstructured.SetNestedSlice(s.Infrastructure["m0"].Object.Object, []any{map[string]any{
		"type": "BootstrapExecSucceeded", "status": "False", "reason": "InternalError", "message": "step: a\n" + strings.Repeat("output\n", 999),
	}}, "status", "conditions")).To(Succeed())
	o := observer(w, &network{})
	observed, err := o.Observe(t.Context(), s)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(observed.Machines[0].Host).To(And(HaveField("Object", "LabMachine m0"), HaveField("BootstrapFailed", true), HaveField("Address", "127.63.0.1"),
		HaveField("Text", And(HavePrefix("step: a output "), HaveLen(400)))))

	s.Machines["m0"].Status.NodeRef.Name = "n0"
	observed, err = o.Observe(t.Context(), s)
	g.Expect(err).NotTo(HaveOccurred())
	g.Expect(observed.Machines[0].Host).To(BeNil(), "the failure ends with the Node")
}
