package upkeep

import (
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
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
	u := &Upkeep{Client: w.Management, Nodes: oneCluster{w.Workload}, Now: time.Now}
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

// A Node stays Ready, with its previous address, while its host boots with another one.
func TestRecordFollowsTheNode(t *testing.T) {
	g, now := NewWithT(t), time.Now()
	w := clustertest.New(t, 0)
	w.AddServer(0)
	u := &Upkeep{Client: w.Management, Nodes: oneCluster{w.Workload}, Now: func() time.Time { return now }}
	addressesWith := func(ofNode string) []string {
		node := &corev1.Node{}
		g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n0"}, node)).To(Succeed())
		node.Status.Addresses = []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: ofNode}}
		g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())
		g.Expect(u.nodeAddresses(t.Context(), w.Scope())).To(Succeed())
		return scope.Addresses(w.Scope().Machines["m0"])
	}
	g.Expect(addressesWith("192.0.2.5")).To(Equal([]string{"192.0.2.5", "127.63.0.1"}))
	now = now.Add(11 * time.Minute)
	g.Expect(addressesWith("127.63.0.1")).To(Equal([]string{"127.63.0.1"}))
}
