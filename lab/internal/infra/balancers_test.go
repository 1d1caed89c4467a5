package infra

import (
	"net"
	"net/netip"
	"syscall"
	"testing"

	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/client"

	labv1 "github.com/drover-project/drover/lab/api/v1beta2"
	"github.com/drover-project/drover/lab/internal/infra/balancer"
)

func TestTheWatchOfNodesReachesAClusterWhoseServersAreAllExcluded(t *testing.T) {
	g := NewWithT(t)
	servers := []balancer.Status{
		{Address: netip.MustParseAddrPort("127.0.0.1:6443"), Healthy: true, Excluded: true},
		{Address: netip.MustParseAddrPort("127.0.0.2:9345"), Healthy: true},
		{Address: netip.MustParseAddrPort("127.0.0.2:6443")},
	}
	g.Expect(route("endpoint", servers)).To(Equal("127.0.0.1:6443"))
	servers[2].Healthy = true
	g.Expect(route("endpoint", servers)).To(Equal("endpoint"))
}

func TestOnePortCanDecideForAll(t *testing.T) {
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = listener.Close() }()
	open := netip.MustParseAddrPort(listener.Addr().String())
	closed := netip.AddrPortFrom(open.Addr(), 1)

	if err := serverCheck(labv1.LoadBalancer{}, 1)(t.Context(), closed); err == nil {
		t.Error("a closed port counts as healthy")
	}
	if err := serverCheck(labv1.LoadBalancer{HealthCheckPort: int32(open.Port())}, 1)(t.Context(), closed); err != nil {
		t.Errorf("the port that decides is open: %v", err)
	}
}

func TestVirtualAddressIsLeftToTheMachines(t *testing.T) {
	g := NewWithT(t)
	s := newSampleBehind(t, labv1.LoadBalancer{VirtualAddress: true})
	g.Eventually(get(t, s.labCluster), patience).Should(HaveField("Status.Initialization.Provisioned", HaveValue(BeTrue())))
	endpoint := s.labCluster.Spec.ControlPlaneEndpoint
	g.Expect(machines.serves(endpoint.Host)).To(BeFalse())
	_, err := net.Dial("tcp", endpoint.String())
	g.Expect(err).To(MatchError(syscall.ECONNREFUSED))
	g.Expect(provider.Blackhole(client.ObjectKeyFromObject(s.cluster), true)).To(BeFalse())

	g.Expect(api.Delete(t.Context(), s.labCluster)).To(Succeed())
	g.Eventually(gone(t, api, &labv1.LabCluster{ObjectMeta: s.labCluster.ObjectMeta}), patience).Should(BeTrue())
}

func TestDeletedMachineIsDroppedOnlyOnRequest(t *testing.T) {
	g := NewWithT(t)
	keeps, drops := newSample(t), newSampleBehind(t, labv1.LoadBalancer{DropDeletedMachines: true})
	for name, s := range map[string]*sample{"kept": keeps, "dropped": drops} {
		s.provisioned()
		owner, _ := s.addMachine(name, map[string]string{"value": "x"})
		g.Eventually(backends(s), patience).Should(HaveLen(len(ports)))
		owner.Finalizers = []string{"example.com/drain"}
		g.Expect(api.Update(t.Context(), owner)).To(Succeed())
		g.Expect(api.Delete(t.Context(), owner)).To(Succeed())
		g.Eventually(func() bool { known, _ := provider.registry.ownerOf(name); return known.deleting }, patience).Should(BeTrue())
	}
	g.Eventually(backends(drops), patience).Should(BeEmpty())
	provider.refreshAll()
	g.Expect(backends(keeps)()).To(HaveLen(len(ports)))
}

func TestCheckOnlyPortSendsNoRequestAndReadsNoLabels(t *testing.T) {
	g := NewWithT(t)
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	defer func() { _ = listener.Close() }()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			_ = conn.Close()
		}
	}()
	mute, spec := netip.MustParseAddrPort(listener.Addr().String()), labv1.LoadBalancer{CheckOnlyPort: true}
	g.Expect(serverCheck(labv1.LoadBalancer{}, 6443)(t.Context(), mute)).NotTo(Succeed())
	g.Expect(serverCheck(spec, 6443)(t.Context(), mute)).To(Succeed())

	s := newSampleBehind(t, spec)
	g.Eventually(get(t, s.labCluster), patience).Should(HaveField("Status.Initialization.Provisioned", HaveValue(BeTrue())))
	key := client.ObjectKeyFromObject(s.labCluster)
	g.Expect(provider.followNodes(key, kubeconfig)).To(Succeed())
	provider.mu.Lock()
	defer provider.mu.Unlock()
	g.Expect(provider.balancers[key].nodes).To(BeNil())
}

func TestAnInvalidKubeconfigLeavesTheWatchOfNodes(t *testing.T) {
	g, s := NewWithT(t), newSampleBehind(t, labv1.LoadBalancer{})
	g.Eventually(get(t, s.labCluster), patience).Should(HaveField("Status.Initialization.Provisioned", HaveValue(BeTrue())))
	key := client.ObjectKeyFromObject(s.labCluster)
	g.Expect(provider.followNodes(key, kubeconfig)).To(Succeed())
	for range 2 {
		g.Expect(provider.followNodes(key, []byte("invalid"))).NotTo(Succeed())
	}
	provider.mu.Lock()
	defer provider.mu.Unlock()
	g.Expect(provider.balancers[key].nodes.end).NotTo(BeClosed())
}
