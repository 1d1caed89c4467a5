package observe_test

import (
	"context"
	"net"
	"testing"
	"time"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/test/support/clustertest"
)

// network stands in for the way to the registration address.
type network struct {
	dials int
	err   error
}

func (n *network) dial(context.Context, string, string) (net.Conn, error) {
	n.dials++
	if n.err != nil {
		return nil, n.err
	}
	near, far := net.Pipe()
	_ = far.Close()
	return near, nil
}

func observer(w *clustertest.World, n *network) *observe.Observer {
	return observe.New(observe.Options{Client: w.Management, Live: w.Management, Connector: w.Connector(), Dial: n.dial})
}

func look(t *testing.T, w *clustertest.World, o *observe.Observer) model.Observation {
	t.Helper()
	observed, err := o.Observe(t.Context(), w.Scope())
	if err != nil {
		t.Fatal(err)
	}
	return observed
}

func TestHealthyControlPlane(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 3)
	for i := range 3 {
		w.AddServer(i)
	}
	n := &network{}
	observed := look(t, w, observer(w, n))

	g.Expect(observed.Now.IsZero()).To(BeFalse())
	g.Expect(observed.ControlPlane).To(Equal(model.ControlPlane{
		Namespace: "demo", Name: "cp", Replicas: 3, MaxSurge: 1, Version: clustertest.Version, UnmanagedServers: []string{},
		Initialized: true, ExcludeFromLoadBalancers: true, LoadBalancerSettle: 5 * time.Second, Remediation: model.RemediationPolicy{MinHealthyPeriod: time.Hour},
	}))
	g.Expect(observed.Cluster.Endpoint).To(Equal("10.0.0.100:6443"))
	g.Expect(observed.Cluster.FailureDomains).To(Equal([]string{"a", "b"}))
	g.Expect(observed.Cluster.Template.Known && observed.Cluster.Template.Value).To(BeTrue(), observed.Cluster.Template.Reason)
	g.Expect(observed.Cluster.TemplateName).To(Equal("LabMachineTemplate/t"))
	g.Expect(observed.Cluster.Certificates.Known && observed.Cluster.Certificates.Value).To(BeTrue(), observed.Cluster.CertificateProblem)
	g.Expect(observed.Cluster.Registration.Known).To(BeFalse())
	g.Expect(n.dials).To(BeZero(), "nobody is about to join")

	g.Expect(observed.Machines).To(HaveLen(3))
	for _, m := range observed.Machines {
		g.Expect(m.UpToDate()).To(BeTrue(), "%v", m.Outdated)
		g.Expect(m.NodeReady().IsYes()).To(BeTrue())
		g.Expect(m.PreDrainHook && m.PreTerminateHook).To(BeTrue())
		g.Expect(m.InfrastructureGone).To(And(HaveField("Known", true), HaveField("Value", false)))
		g.Expect(m.Components).To(HaveLen(4))
		for name, fact := range m.Components {
			g.Expect(fact.Known && fact.Value).To(BeTrue(), "%s: %s", name, fact.Reason)
		}
	}
	g.Expect(observed.Etcd.Members.Known).To(BeTrue(), observed.Etcd.Members.Reason)
	leaders := 0
	for _, m := range observed.Etcd.Members.Value {
		g.Expect(m.HealthyVoter()).To(BeTrue(), "%s: %s", m.Name, m.Answers.Reason)
		g.Expect(m.Machine).To(Equal("m" + m.Name[1:2]))
		g.Expect(m.NodeReady).To(Equal(model.ConditionTrue))
		g.Expect(m.Node).To(Equal("n" + m.Name[1:2]))
		if m.Leader {
			leaders++
		}
	}
	g.Expect(leaders).To(Equal(1))
}

func TestLostConnectionIsUnknownEverywhere(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 0)
	w.AddServer(0)
	w.Connected = false
	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.ControlPlane.Initialized).To(BeFalse())
	g.Expect(observed.Etcd.Members.Known).To(BeFalse())
	g.Expect(observed.Etcd.Members.Reason).To(ContainSubstring("no connection to the workload cluster"))
	g.Expect(observed.Machines[0].Node.Known).To(BeFalse())
	g.Expect(observed.Machines[0].Node.Reason).To(ContainSubstring("no connection"))
	g.Expect(observed.Machines[0].Components["etcd"].Known).To(BeFalse())
}

func TestDeadMemberAndOrphan(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 3)
	for i := range 2 {
		w.AddServer(i)
	}
	o := observer(w, &network{})
	first := look(t, w, o)
	orphan := memberNamed(first, "n2-00000002")
	g.Expect(orphan.Machine).To(BeEmpty())
	g.Expect(orphan.NodeReady).To(Equal(model.ConditionFalse), "there is no such Node")
	g.Expect(orphan.Answers.Known).To(BeFalse())

	again := memberNamed(look(t, w, o), "n2-00000002")
	g.Expect(again.UnmatchedFor).To(BeNumerically(">", 0))

	w.AddServer(2)
	w.Etcd.Kill(w.Etcd.Members[2])
	dead := memberNamed(look(t, w, o), "n2-00000002")
	g.Expect(dead.Machine).To(Equal("m2"))
	g.Expect(dead.UnmatchedFor).To(BeZero())
	g.Expect(dead.Healthy()).To(BeFalse())
	g.Expect(dead.Answers.Reason).To(ContainSubstring("etcd on node n2"))
}

// A member that etcd does not list, and that RKE2 did not remove, shows a reset of etcd.
func TestForgottenMember(t *testing.T) {
	g := NewWithT(t)
	w := clustertest.New(t, 1)
	w.AddServer(0)
	w.AddServer(1)
	observed := look(t, w, observer(w, &network{}))
	g.Expect(observed.Machines[0].MemberForgotten).To(BeFalse())
	g.Expect(observed.Machines[1].MemberForgotten).To(BeTrue())
}

func memberNamed(s model.Observation, name string) model.Member {
	for _, m := range s.Etcd.Members.Value {
		if m.Name == name {
			return m
		}
	}
	return model.Member{}
}
