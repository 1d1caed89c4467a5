package observe_test

import (
	"context"
	"errors"
	"testing"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/workload/membership"
	"github.com/drover-project/drover/test/support/builder"
	"github.com/drover-project/drover/test/support/clustertest"
)

// withDeletedVoter returns one server, and a voter m1 whose Machine was deleted before its host was reported.
func withDeletedVoter(t *testing.T) *clustertest.World {
	t.Helper()
	g, w := NewWithT(t), clustertest.New(t, 1)
	w.AddServer(0)
	m := w.AddServer(1)
	m.Status = clusterv1.MachineStatus{Conditions: []metav1.Condition{{
		Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: string(model.PhaseWaitingForPreTerm), LastTransitionTime: metav1.Now(),
	}}}
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
	g.Expect(w.Workload.Delete(t.Context(), builder.Node("n1"))).To(Succeed())

	learner := w.Etcd.AddLearner("n1-" + membership.Suffix("m1"))
	etcd := pb.NewClusterClient(w.Etcd.Conn(w.Etcd.Members[0]))
	status := pb.NewMaintenanceClient(w.Etcd.Conn(learner))
	g.Eventually(func() error {
		own, err := status.Status(t.Context(), &pb.StatusRequest{})
		if err == nil {
			_, err = etcd.MemberPromote(t.Context(), &pb.MemberPromoteRequest{ID: own.GetHeader().GetMemberId()})
		}
		return err
	}, "1m", "100ms").Should(Succeed())
	return w
}

func TestNodeIsFoundBeforeRKE2MarksIt(t *testing.T) {
	w := withDeletedVoter(t)
	decide := func(t *testing.T) model.Decision {
		t.Helper()
		return plan.Decide(look(t, w, observer(w, &network{})))
	}
	drains := HaveField("Action", model.SetNodeRef{Machine: "m1", Node: "n1"})
	removes := HaveField("Rule", plan.RemoveMemberSafely)
	NewWithT(t).Expect(decide(t)).To(removes, "no Node has registered")

	for name, c := range map[string]struct {
		labels, annotations map[string]string
		want                OmegaMatcher
	}{
		"the kubelet has registered":       {want: drains},
		"RKE2 has set only the labels":     {labels: clustertest.Node("n1").Labels, want: drains},
		"RKE2 has set only the annotation": {annotations: map[string]string{memberName: "n1-" + membership.Suffix("m1")}, want: drains},
		"a worker has the same name":       {annotations: map[string]string{clusterv1.MachineAnnotation: "worker"}, want: removes},
		"a MachinePool has the Node":       {annotations: map[string]string{clusterv1.OwnerKindAnnotation: "MachinePool"}, want: removes},
		"a removed server had the name":    {annotations: map[string]string{leftBy: "gone"}, want: removes},
		"a removed member had the name":    {annotations: map[string]string{removedMember: "n1-0a1b2c3d"}, want: removes},
		"another member has the name":      {annotations: map[string]string{memberName: "n1-0a1b2c3d"}, want: removes},
	} {
		t.Run(name, func(t *testing.T) {
			g, node := NewWithT(t), builder.Node("n1")
			node.Labels, node.Annotations = c.labels, c.annotations
			node.Status.Conditions[0].Status = corev1.ConditionFalse // the network plugin has not started
			w.Create(w.Workload, node)
			decision := decide(t)
			g.Expect(w.Workload.Delete(t.Context(), node)).To(Succeed())
			g.Expect(decision).To(c.want)
		})
	}

	t.Run("an agent has joined by hand with the name", func(t *testing.T) {
		g, node := NewWithT(t), builder.Node("n1")
		node.Annotations = map[string]string{"rke2.io/node-args": `["agent"]`}
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "192.0.2.7"}}
		w.Create(w.Workload, node)
		decision := decide(t)
		g.Expect(w.Workload.Delete(t.Context(), node)).To(Succeed())
		g.Expect(decision).To(removes)
	})

	t.Run("the Node can't be read", func(t *testing.T) {
		w.Workload = interceptor.NewClient(w.Workload, interceptor.Funcs{
			Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, obj client.Object, opts ...client.GetOption) error {
				if key.Name == "n1" {
					return errors.New("the connection was closed")
				}
				return c.Get(ctx, key, obj, opts...)
			},
		})
		NewWithT(t).Expect(decide(t)).To(And(
			HaveField("Action", BeNil()),
			HaveField("Waits", ContainElement(HaveField("Message", ContainSubstring("failed to read Node n1")))),
		))
	})
}

// No drain is possible any more, and the end of the host would cost the quorum.
func TestNewNodeDoesNotKeepTheMemberOfAReleasedServer(t *testing.T) {
	w := withDeletedVoter(t)
	w.Create(w.Workload, builder.Node("n1"))
	s := w.Scope()
	s.Machines["m1"].Annotations = nil
	s.Machines["m1"].Status.Conditions[0].Reason = string(model.PhaseDeletingInfra)
	NewWithT(t).Expect(plan.Decide(observeScope(t, w, s)).Action).To(And(BeAssignableToTypeOf(model.RemoveMember{}), HaveField("Machine", "m1")))
}
