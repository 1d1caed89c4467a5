package observe_test

import (
	"net/url"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
	"github.com/drover-project/drover/test/support/clustertest"
)

// peerAddress returns the address at which the other members dial the member of a Machine.
func peerAddress(t *testing.T, observed model.Observation, machine string) string {
	t.Helper()
	member, _ := observed.MemberOf(machine)
	peer, err := url.Parse(member.PeerURLs[0])
	NewWithT(t).Expect(err).NotTo(HaveOccurred())
	return peer.Hostname()
}

func TestMemberOnAHostWithAnotherAddress(t *testing.T) {
	for name, c := range map[string]struct {
		kubelet                     corev1.ConditionStatus
		keepsAddress, deleted, down bool
		direct                      bool
	}{
		"another address":                   {kubelet: corev1.ConditionUnknown, down: true},
		"the Machine is being deleted":      {kubelet: corev1.ConditionUnknown, deleted: true, down: true},
		"only the kubelet has stopped":      {kubelet: corev1.ConditionUnknown, keepsAddress: true},
		"the provider leaves out a network": {kubelet: corev1.ConditionFalse},
		"the Node is still Ready":           {kubelet: corev1.ConditionTrue, direct: true, down: true},
		"port 2379 is faster":               {kubelet: corev1.ConditionTrue, direct: true, keepsAddress: true},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 3)
			w.AddServer(0)
			w.AddServer(1)
			m := w.AddServer(2)
			connector := w.Connector()
			if c.direct {
				connector.Routes[0].Path = model.ClientPort
			}
			o := observe.New(observe.Options{Client: w.Management, Live: w.Management, Connector: connector, Dial: (&network{}).dial})
			previous := peerAddress(t, look(t, w, o), m.Name)
			m.Status.Addresses = clusterv1.MachineAddresses{{Type: clusterv1.MachineInternalIP, Address: "192.0.2.7"}}
			if c.keepsAddress {
				m.Status.Addresses = append(m.Status.Addresses, clusterv1.MachineAddress{Type: clusterv1.MachineInternalIP, Address: previous})
			}
			g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
			if c.deleted {
				g.Expect(w.Management.Delete(t.Context(), m)).To(Succeed())
			}
			node := &corev1.Node{}
			g.Expect(w.Workload.Get(t.Context(), client.ObjectKey{Name: "n2"}, node)).To(Succeed())
			node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: c.kubelet}}
			g.Expect(w.Workload.Status().Update(t.Context(), node)).To(Succeed())

			observed := look(t, w, o)

			member, listed := observed.MemberOf(m.Name)
			g.Expect(listed).To(BeTrue())
			g.Expect(member.Responds().IsUnread()).To(Equal(c.down))
			server, _ := observed.MachineByName(m.Name)
			g.Expect(server.Drift.Disrupts()).To(Equal(c.down), "the report agrees")
			g.Expect(quorum.Join(observed.Etcd.Members.Value).OK).To(Equal(!c.down), "a server can join")
			if c.down {
				reason, _ := member.UnhealthyReason()
				g.Expect(reason).To(Equal("is unreachable: its peers dial the previous address " + previous))
				g.Expect(server.Silence(time.Hour)).To(Equal("its host has another address, and its Node and its etcd member have been unreachable for 1h0m0s"))
			}
		})
	}
}

// Before a kubelet has registered, its silence does not show that the host lacks an API server.
func TestServerWithoutANodeHasNotMoved(t *testing.T) {
	g, w := NewWithT(t), withDeletedVoter(t)
	m := w.Scope().Machines["m1"]
	m.Status.Addresses = clusterv1.MachineAddresses{{Type: clusterv1.MachineInternalIP, Address: "192.0.2.7"}}
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())

	observed := look(t, w, observer(w, &network{}))

	_, listed := observed.MemberOf(m.Name)
	g.Expect(listed).To(BeTrue())
	server, _ := observed.MachineByName(m.Name)
	g.Expect(server.Drift).To(BeZero())
}
