package upkeep

import (
	"context"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/test/support/clustertest"
)

func TestAddressOfTheNodeIsRecorded(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	w.AddServer(1)
	writes := 0
	w.Calls = func(string, client.Object) error { writes++; return nil }
	u := &Upkeep{Client: w.Management, Nodes: oneCluster{w.Workload}, Servers: validForAYear{}, Now: time.Now}
	g.Expect(u.nodeAddresses(t.Context(), w.Scope())).To(Succeed(), "no Node has an address yet")

	for name, address := range map[string]string{"n0": "192.0.2.5", "n1": "127.63.0.2"} {
		node := &corev1.Node{}
		g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: name}, node)).To(Succeed())
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeHostName, Address: name}, {Type: corev1.NodeInternalIP, Address: address}}
		g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
	}
	for range 2 { // the second time as after a restart
		g.Expect(u.nodeAddresses(t.Context(), w.Scope())).To(Succeed())
		u.addressReads.next = nil
	}
	s := w.Scope()
	g.Expect(writes).To(Equal(1))
	g.Expect(scope.Addresses(s.Machines["m0"])).To(Equal([]string{"192.0.2.5", "127.63.0.1"}))
	g.Expect(desired.Differences(s.ControlPlane, s.Machines["m0"], s.Configs["m0"], s.Infrastructure["m0"].Object, time.Now())).To(BeEmpty())
}

// withoutAPIServer are servers on which no API server runs.
type withoutAPIServer struct {
	validForAYear
	askedAt []clusterv1.MachineAddress
}

func (w *withoutAPIServer) ServesAPI(_ context.Context, _ *scope.Scope, _ string, addresses []clusterv1.MachineAddress) bool {
	w.askedAt = addresses
	return false
}

// A Node stays Ready, with its previous address, while its host boots with another one.
func TestPreviousAddressOfAMovedServerIsNotRecorded(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	node := &corev1.Node{}
	g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, node)).To(Succeed())
	node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: "192.0.2.5"}, {Type: corev1.NodeExternalIP, Address: "127.0.0.1"}}
	g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
	servers := &withoutAPIServer{}
	u := &Upkeep{Client: w.Management, Nodes: oneCluster{w.Workload}, Servers: servers, Now: time.Now}

	g.Expect(u.nodeAddresses(t.Context(), w.Scope())).To(Succeed())
	g.Expect(scope.Addresses(w.Scope().Machines["m0"])).To(Equal([]string{"127.63.0.1"}))
	g.Expect(servers.askedAt).To(Equal([]clusterv1.MachineAddress{{Type: clusterv1.MachineInternalIP, Address: "192.0.2.5"}}),
		"neither at an address of the provider, which may be a virtual IP, nor at the manager's own host")

	u.Servers = validForAYear{}
	g.Expect(u.nodeAddresses(t.Context(), w.Scope())).To(Succeed())
	g.Expect(scope.Addresses(w.Scope().Machines["m0"])).To(Equal([]string{"192.0.2.5", "127.63.0.1"}), "the provider only leaves out a network")
}
