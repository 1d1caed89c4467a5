package observe_test

import (
	"net/url"
	"testing"
	"time"

	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/input/address"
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

// newAddress is the address of a server after its move.
const newAddress = "127.63.1.7"

func TestMemberOnAHostWithAnotherAddress(t *testing.T) {
	const stopped, ready = corev1.ConditionUnknown, corev1.ConditionTrue
	for name, c := range map[string]struct {
		kubelet corev1.ConditionStatus
		// What happens: the host moves, or a user sets the client URL, or neither.
		moves, advertises bool
		// What the Machine shows: the previous address among those of the provider, or in the annotation.
		listed, recorded      bool
		deleted, direct, down bool
	}{
		"another address":                       {kubelet: stopped, moves: true, down: true},
		"the Machine is being deleted":          {kubelet: stopped, moves: true, deleted: true, down: true},
		"the provider reports the previous one": {kubelet: stopped, moves: true, listed: true, down: true},
		"the annotation has the previous one":   {kubelet: stopped, moves: true, recorded: true, down: true},
		"the Node is still Ready":               {kubelet: ready, moves: true, direct: true, down: true},
		"the same with the annotation":          {kubelet: ready, moves: true, direct: true, recorded: true, down: true},
		"a NAT without port-forwards":           {kubelet: ready, direct: true},
		"a NAT and a stopped kubelet":           {kubelet: stopped, direct: true},
		"a user's client URL":                   {kubelet: corev1.ConditionFalse, advertises: true},
		"the same without port-forwards":        {kubelet: ready, advertises: true, direct: true, listed: true},
	} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			w := clustertest.New(t, 3)
			w.AddServer(0)
			w.AddServer(1)
			m := w.AddServer(2)
			previous := peerAddress(t, look(t, w, observer(w, &network{})), m.Name)
			if c.moves {
				w.Etcd.Readdress(w.Etcd.Members[2], newAddress)
			}
			if c.advertises {
				w.Etcd.Advertise(w.Etcd.Members[2], newAddress)
			}
			connector := w.Connector()
			if c.direct {
				connector.Routes[0].Path = model.ClientPort
			}
			o := observe.New(observe.Options{Client: w.Management, Live: w.Management, Connector: connector, Dial: (&network{}).dial})
			if c.recorded {
				metav1.SetMetaDataAnnotation(&m.ObjectMeta, address.NodeAddressesAnnotation, "InternalIP="+previous)
				g.Expect(w.Management.Update(t.Context(), m)).To(Succeed())
			}
			m.Status.Addresses = clusterv1.MachineAddresses{{Type: clusterv1.MachineInternalIP, Address: "192.0.2.7"}}
			if c.listed {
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

			// The connection from before the restart has to end first.
			g.Eventually(func(g Gomega) {
				observed := look(t, w, o)

				member, listed := observed.MemberOf(m.Name)
				g.Expect(listed).To(BeTrue())
				g.Expect(member.Responds().IsUnread()).To(Equal(c.down))
				g.Expect(quorum.Join(observed.Etcd.Members.Value).OK).To(Equal(!c.down), "a server can join")
				server, _ := observed.MachineByName(m.Name)
				if !c.down {
					g.Expect(server.Drift).To(BeZero())
					return
				}
				g.Expect(server.Drift).To(Equal(model.Drift{PreviousAddress: previous, Address: newAddress}))
				reason, _ := member.UnhealthyReason()
				g.Expect(reason).To(Equal("is unreachable: its peers dial the previous address " + previous))
				g.Expect(server.Silence(time.Hour)).To(Equal("its host has another address, and its Node and its etcd member have been unreachable for 1h0m0s"))
			}, time.Minute, 200*time.Millisecond).Should(Succeed())
		})
	}
}

// A server that has never had a kubelet gives no second sign.
func TestServerWithoutANodeHasNotMoved(t *testing.T) {
	g, w := NewWithT(t), withDeletedVoter(t)
	w.Etcd.Advertise(w.Etcd.Members[1], newAddress)
	o := observer(w, &network{})

	var observed model.Observation
	g.Eventually(func() []string {
		observed = look(t, w, o)
		member, _ := observed.MemberOf("m1")
		return member.ClientURLs
	}, time.Minute, 200*time.Millisecond).Should(ConsistOf(ContainSubstring(newAddress)))

	server, _ := observed.MachineByName("m1")
	g.Expect(server.Drift).To(BeZero())
}

func TestOnlyServerWithAnotherAddress(t *testing.T) {
	g, w := NewWithT(t), clustertest.New(t, 1)
	m := w.AddServer(0)
	previous := peerAddress(t, look(t, w, observer(w, &network{})), m.Name)
	m.Status.Addresses = clusterv1.MachineAddresses{{Type: clusterv1.MachineInternalIP, Address: "192.0.2.7"}}
	g.Expect(w.Management.Status().Update(t.Context(), m)).To(Succeed())
	w.Etcd.AddSilentLearner("n1-00000001")
	w.Connected = false
	o, s := observer(w, &network{}), w.Scope()
	o.AskSurvivors, s.ControlPlane.Status.Initialization.ControlPlaneInitialized = true, new(true)
	drift := func() (model.Drift, error) {
		observed, err := o.Observe(t.Context(), s)
		server, _ := observed.MachineByName(m.Name)
		return server.Drift, err
	}
	g.Expect(drift()).To(BeZero(), "the provider only reports another network")

	w.Etcd.Advertise(w.Etcd.Members[0], "127.0.0.1")
	g.Consistently(drift, 3*time.Second, 200*time.Millisecond).Should(BeZero(), "etcd is being reset")

	w.Etcd.Readdress(w.Etcd.Members[0], newAddress)
	g.Eventually(drift, time.Minute, 200*time.Millisecond).Should(Equal(model.Drift{PreviousAddress: previous, Address: newAddress, IsOnlyVoter: true}))
}
