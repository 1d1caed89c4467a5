package scale

import (
	"net"
	"strconv"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/workload/etcd"
	"github.com/drover-project/drover/test/support/clustertest"
)

func named(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: clustertest.Namespace, Name: name}
}

// eventually waits until a check passes. A check may use an object, which is read before.
func (m *managementCluster) eventually(t *testing.T, obj client.Object, check func(Gomega)) {
	t.Helper()
	NewWithT(t).Eventually(func(g Gomega) {
		g.Expect(m.api.Get(t.Context(), client.ObjectKeyFromObject(obj), obj)).To(Succeed())
		check(g)
	}).WithTimeout(patience).WithPolling(500 * time.Millisecond).Should(Succeed())
}

// The manager has the default timeouts. The test acts as the Machine controller and as RKE2.
func TestRolloutAtARoundTripOf800ms(t *testing.T) {
	g, ctx, w := NewWithT(t), t.Context(), startWorkload(t, 1)
	w.url = slowLink(t, w.url, 800*time.Millisecond)
	registration, err := net.Listen("tcp", net.JoinHostPort(serverAddress, strconv.Itoa(scope.RegistrationPort)))
	g.Expect(err).NotTo(HaveOccurred())
	t.Cleanup(func() { _ = registration.Close() })
	management := startManagement(t, w)
	management.add(t, "c")
	cp, old := &controlplanev1.RKE2ControlPlane{ObjectMeta: named("c")}, &clusterv1.Machine{ObjectMeta: named("c-0")}
	patch := func(obj client.Object, text string) {
		g.Expect(management.api.Patch(ctx, obj, client.RawPatch(types.MergePatchType, []byte(text)))).To(Succeed())
	}
	patch(old, `{"metadata":{"finalizers":["`+clusterv1.MachineFinalizer+`"],"annotations":{"`+clusterv1.ExcludeNodeDrainingAnnotation+`":""}}}`)
	patch(old, `{"metadata":{"annotations":{"`+clusterv1.ExcludeWaitForNodeVolumeDetachAnnotation+`":""}}}`)
	patch(cp, `{"spec":{"files":[{"path":"/etc/motd","content":"new"}]}}`)
	m := startManager(t, management)

	var created clusterv1.Machine
	management.eventually(t, cp, func(g Gomega) {
		list := &clusterv1.MachineList{}
		g.Expect(management.api.List(ctx, list)).To(Succeed())
		g.Expect(len(list.Items)).To(Equal(2), "waits: %v", cp.Status.Waits)
		g.Expect(list.Items).To(ContainElement(HaveField("Name", Not(Equal(old.Name))), &created))
	})
	member, access := w.members.AddLearner("n1-00000001"), w.members.Access(etcd.NewPool(nil))
	first := pb.NewClusterClient(w.members.Conn(w.members.Members[0]))
	management.eventually(t, cp, func(g Gomega) {
		status, err := access.Status(ctx, member.Node())
		g.Expect(err).NotTo(HaveOccurred())
		g.Expect(first.MemberPromote(ctx, &pb.MemberPromoteRequest{ID: status.ID})).Error().NotTo(HaveOccurred())
	})
	w.addNode(t, member.Node())
	management.eventually(t, &created, func(g Gomega) {
		provision(&created, member.Node())
		g.Expect(management.api.Status().Update(ctx, &created)).To(Succeed())
	})

	for _, step := range []struct{ reason, hook string }{
		{clusterv1.MachineDeletingWaitingForPreDrainHookReason, controlplanev1.PreDrainHookLoadBalancerExclusionAnnotation},
		{clusterv1.MachineDeletingWaitingForPreTerminateHookReason, controlplanev1.PreTerminateHookCleanupAnnotation},
	} {
		management.eventually(t, old, func(g Gomega) {
			g.Expect(old.DeletionTimestamp).NotTo(BeNil())
			conditions.Set(old, metav1.Condition{Type: clusterv1.MachineDeletingCondition, Status: metav1.ConditionTrue, Reason: step.reason})
			g.Expect(management.api.Status().Update(ctx, old)).To(Succeed())
			g.Expect(old.Annotations).NotTo(HaveKey(step.hook))
		})
	}
	g.Expect(access.Members(ctx, member.Node())).To(ConsistOf(HaveField("Name", member.Name)))
	g.Expect(w.api.Delete(ctx, clustertest.Node("n0"))).To(Succeed())
	patch(old, `{"metadata":{"finalizers":null}}`)
	management.eventually(t, cp, func(g Gomega) { g.Expect(m.sum(t, "drover_settled")).To(BeEquivalentTo(1)) })
}

func TestFlagsReachTheControllers(t *testing.T) {
	w := startWorkload(t, 1)
	management := startManagement(t, w)
	management.add(t, "c")
	cp := &controlplanev1.RKE2ControlPlane{ObjectMeta: named("c")}
	t.Run("sync period", func(t *testing.T) {
		m := startManager(t, management, "--sync-period=200ms")
		management.eventually(t, cp, func(g Gomega) {
			g.Expect(m.sum(t, "drover_settled")).To(BeEquivalentTo(1))
			g.Expect(w.kubelets.opened.Load()).To(BeNumerically(">", 25), "observations")
			g.Expect(m.sum(t, "controller_runtime_reconcile_total", `controller="rke2controlplane-upkeep"`)).To(BeNumerically(">", 25))
		})
	})
	t.Run("dial timeout", func(t *testing.T) {
		w.members.Blackhole("n0")
		startManager(t, management, "--workload-dial-timeout=1s")
		management.eventually(t, cp, func(g Gomega) {
			g.Expect(conditions.GetMessage(cp, controlplanev1.EtcdClusterHealthyCondition)).To(ContainSubstring("no connection within 1s"))
		})
	})
}
