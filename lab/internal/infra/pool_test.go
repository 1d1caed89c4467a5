package infra

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/machine"
	"github.com/drover-project/drover/lab/internal/machine/guest"
)

// addPooled adds a machine whose pool has one host. Its bootstrap data is the last word of its name.
func (s *sample) addPooled(host, word string, pool labv1.HostPool) *labv1.LabMachine {
	s.t.Helper()
	_, object := s.addMachineWith(host+"-"+word, map[string]string{"value": word}, labv1.LabMachineSpec{Hostnames: []string{host}, Pool: &pool})
	return object
}

func TestAHostOfAPoolOutlivesItsMachine(t *testing.T) {
	for cleanup, calls := range map[labv1.HostCleanup][]string{
		labv1.CleanupNone:      {"boot with second, wiped false"},
		labv1.CleanupUninstall: {"rke2-uninstall.sh", "boot with second, wiped false"},
		labv1.CleanupWipe:      {"kill", "boot with second, wiped true"},
	} {
		t.Run(string(cleanup), func(t *testing.T) {
			g, host, pool := NewWithT(t), strings.ToLower(string(cleanup)), labv1.HostPool{Cleanup: cleanup}
			s, other := newSample(t), newSample(t)
			s.provisioned()
			other.provisioned()
			first := s.addPooled(host, "first", pool)
			g.Eventually(get(t, first), patience).Should(WithTransform(state, Equal(labv1.InstanceRunning)))
			g.Eventually(backends(s), patience).Should(HaveLen(len(ports)))
			g.Expect(provider.MachineOf(first.Name)).To(Equal(host))
			addresses := first.Status.Addresses

			g.Expect(api.Delete(t.Context(), first)).To(Succeed())
			g.Eventually(gone(t, api, first), patience).Should(BeTrue())
			g.Expect(backends(s)()).To(BeEmpty(), "a free host is no backend")
			g.Expect(provider.Machines()).To(ContainElement(And(HaveField("Name", host), HaveField("Cluster", ""), HaveField("Owner", ""))))

			second := other.addPooled(host, "second", pool)
			g.Eventually(get(t, second), patience).Should(WithTransform(state, Equal(labv1.InstanceRunning)))
			g.Eventually(get(t, second), patience).Should(HaveField("Spec.ProviderID", "lab:///pool/"+host))
			g.Expect(second.Status.Addresses).To(Equal(addresses))
			g.Expect(machines.callsOf(host)).To(Equal(calls))
			g.Eventually(backends(other), patience).Should(HaveLen(len(ports)))
			g.Expect(backends(s)()).To(BeEmpty())
			g.Expect(provider.MachineOf(first.Name)).To(Equal(first.Name), "the name of the first does not lead to the second")
		})
	}
}

func TestAPoolTakesNoOtherMachine(t *testing.T) {
	g, s := NewWithT(t), newSample(t)
	s.provisioned()
	_, plain := s.addMachine("plain", map[string]string{"value": "x"})
	g.Eventually(get(t, plain), patience).Should(WithTransform(state, Equal(labv1.InstanceRunning)))
	pooled := s.addPooled("plain", "pooled", labv1.HostPool{Cleanup: labv1.CleanupWipe})
	g.Eventually(get(t, pooled), patience).Should(WithTransform(reason, Equal(labv1.BootFailedReason)))
	g.Expect(api.Delete(t.Context(), pooled)).To(Succeed())
	g.Eventually(gone(t, api, pooled), patience).Should(BeTrue())
	g.Expect(machines.callsOf("plain")).To(BeEmpty())
}

func TestAHostIsReportedAfterItsBootstrapAndItsNodeGetsTheProviderID(t *testing.T) {
	g, s := NewWithT(t), newSample(t)
	s.provisioned()
	object := s.addPooled("late", "one", labv1.HostPool{Cleanup: labv1.CleanupNone, KubeletWithoutProviderID: true, ReportAfterBootstrap: true})
	g.Eventually(get(t, object), patience).Should(WithTransform(reason, Equal(labv1.WaitingForBootstrapReason)))
	g.Expect(machines.spec("late").ProviderID).To(BeEmpty())
	machines.change("late", func(i *machine.Info) { i.Bootstrap = guest.BootstrapResult{State: guest.BootFailed, Message: "used"} })
	g.Eventually(get(t, object), patience).Should(WithTransform(bootstrapExec, Equal("False BootstrapFailed used")))
	g.Expect(object.Spec.ProviderID).To(BeEmpty())
	g.Expect(object.Status.Addresses).To(BeEmpty())
	g.Expect(object.Status.Initialization.Provisioned).To(BeNil())

	machines.change("late", func(i *machine.Info) { i.Bootstrap = guest.BootstrapResult{State: guest.BootSucceeded} })
	g.Eventually(get(t, object), patience).Should(WithTransform(state, Equal(labv1.InstanceRunning)))
	g.Expect(machines.callsOf("late")).To(BeEmpty(), "the host boots once")
	nodeAt := func(name, address string) *corev1.Node {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: address}}
		create(t, node)
		return node
	}
	other, own := nodeAt("late-a", "127.0.81.1"), nodeAt("late-b", object.Status.Addresses[0].Address)
	create(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.cluster.Namespace, Name: "c-kubeconfig"}, Data: map[string][]byte{"value": kubeconfig},
	})
	g.Eventually(get(t, own), patience).Should(HaveField("Spec.ProviderID", "lab:///pool/late"))
	g.Expect(get(t, other)().Spec.ProviderID).To(BeEmpty())
}
