package observe_test

import (
	"maps"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload/membership"
	"github.com/drover-project/drover/test/support/clustertest"
)

const (
	leftBy        = controlplanev1.LeavingMachineAnnotation
	memberName    = controlplanev1.EtcdNodeNameAnnotation
	removedMember = controlplanev1.EtcdRemovedNodeNameAnnotation
	excludedAt    = controlplanev1.LoadBalancerExcludedAtAnnotation
)

// replaceNode creates the Node of a server anew, excluded from load balancers.
func replaceNode(t *testing.T, w *clustertest.World, name string, ready corev1.ConditionStatus, annotations map[string]string) *corev1.Node {
	t.Helper()
	node := clustertest.Node(name)
	NewWithT(t).Expect(client.IgnoreNotFound(w.Workload.Delete(t.Context(), node.DeepCopy()))).To(Succeed())
	node.Labels[corev1.LabelNodeExcludeBalancers] = "true"
	node.Status.Conditions[0].Status = ready
	maps.Copy(node.Annotations, annotations)
	w.Create(w.Workload, node)
	return node
}

func TestInheritedNodes(t *testing.T) {
	own, other := "n0-"+membership.Suffix("m0"), "n0-"+membership.Suffix("gone")
	for name, c := range map[string]struct {
		annotations map[string]string
		deleted     bool
		cordoned    bool
		inherited   string
	}{
		"another Machine has left":                 {annotations: map[string]string{leftBy: "gone", memberName: own}, inherited: "n0"},
		"an earlier release has removed a member":  {annotations: map[string]string{removedMember: other, memberName: own}, inherited: "n0"},
		"an earlier release has excluded the Node": {annotations: map[string]string{excludedAt: "2026-01-01T00:00:00Z", memberName: own}, cordoned: true, inherited: "n0"},
		"the record of a restart was removed":      {annotations: map[string]string{excludedAt: "2026-01-01T00:00:00Z", memberName: own}},
		"the record of a restart with a drain was removed": {
			annotations: map[string]string{excludedAt: "2026-01-01T00:00:00Z", controlplanev1.CordonedAnnotation: "true", memberName: own}, cordoned: true,
		},
		"a user has excluded the Node":       {annotations: map[string]string{memberName: own}},
		"the Machine leaves":                 {annotations: map[string]string{leftBy: "m0", excludedAt: "2026-01-01T00:00:00Z", removedMember: own}, deleted: true},
		"a move has undone the deletion":     {annotations: map[string]string{leftBy: "m0", memberName: own}},
		"the server has joined again":        {annotations: map[string]string{removedMember: own}},
		"an adopted server has joined again": {annotations: map[string]string{removedMember: "n0-0a1b2c3d"}},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 0)
			m := w.AddServer(0)
			if c.deleted {
				g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
			}
			node := replaceNode(t, w, "n0", corev1.ConditionTrue, c.annotations)
			node.Spec.Unschedulable = c.cordoned
			g.Expect(w.Workload.Update(t.Context(), node)).To(Succeed())
			observed := look(t, w, observer(w, &network{}))
			g.Expect(observed.Machines[0]).To(And(HaveField("InheritedNode", c.inherited), HaveField("NodeName", "n0")))
			g.Expect(observed.IsUnhealthy(&observed.Machines[0])).To(Equal(c.inherited != ""))
			g.Expect(observed.PreviousNodes).To(BeEmpty())
		})
	}
}

// Cluster API gives the old Node to a Machine by the provider ID, while the host still boots.
func TestInheritedNodeProvesNoJoin(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	replaceNode(t, w, "n0", corev1.ConditionUnknown, map[string]string{leftBy: "gone", clusterv1.MachineAnnotation: "m0"})
	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.Machines[0]).To(And(HaveField("InheritedNode", "n0"), HaveField("NodeName", ""), HaveField("NodeAbsent", true)))
	g.Expect(observed.PreviousNodes).To(BeEmpty())
}

func TestRestoredServerHasRunOnTheNodeOfAWorker(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	m := w.AddServer(0)
	metav1.SetMetaDataAnnotation(&m.ObjectMeta, controlplanev1.RestoreAnnotation, "ended")
	g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
	replaceNode(t, w, "n0", corev1.ConditionUnknown, map[string]string{controlplanev1.FirstMachineAnnotation: "worker", memberName: "n0-0a1b2c3d"})
	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.Machines[0]).To(And(HaveField("InheritedNode", "n0"), HaveField("NodeName", "n0")))
}

// A kubelet does not change the provider ID of an existing Node, so Cluster API never finds the Node.
func TestNodeInheritedByItsNameAlone(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	m := w.AddServer(0)
	m.Status.NodeRef.Name = ""
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	replaceNode(t, w, "n0", corev1.ConditionTrue, map[string]string{leftBy: "gone", clusterv1.MachineAnnotation: "gone", memberName: "n0-" + membership.Suffix("m0")})
	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.Machines[0].InheritedNode).To(Equal("n0"))
	g.Expect(observed.PreviousNodes).To(BeEmpty(), "the deletion of the Node would remove the member of the new server")
}

func TestPreviousNodes(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	w.Create(w.Management, &clusterv1.Machine{ObjectMeta: metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: "worker"}})
	const machine = clusterv1.MachineAnnotation
	marked := replaceNode(t, w, "n1", corev1.ConditionUnknown, map[string]string{leftBy: "gone-1"})
	replaceNode(t, w, "n2", corev1.ConditionTrue, map[string]string{machine: "gone-2"})
	replaceNode(t, w, "n3", corev1.ConditionTrue, map[string]string{leftBy: "gone-3", machine: "worker"}) // package nodes looks after the worker
	replaceNode(t, w, "n4", corev1.ConditionUnknown, nil)                                                 // a user runs the server
	replaceNode(t, w, "n5", corev1.ConditionUnknown, map[string]string{machine: "worker"})                // a user has labeled the worker
	for name, providerID := range map[string]string{"gone-6": "pool://host-6", "gone-7": "cloud://gone-7"} {
		node := clustertest.Node(name)
		node.Annotations[machine], node.Spec.ProviderID, node.Finalizers = name, providerID, []string{"wrangler.cattle.io/node"}
		w.Create(w.Workload, node)
		g.Expect(w.Workload.Delete(t.Context(), node)).To(Succeed())
	}
	g.Expect(look(t, w, observer(w, &network{})).PreviousNodes).To(Equal([]model.PreviousNode{
		{Name: "gone-6", Machine: "gone-6", Reports: true, Deleting: true},
		{Name: "n1", Machine: "gone-1", ResourceVersion: marked.ResourceVersion},
		{Name: "n2", Machine: "gone-2", Reports: true},
	}))
}
