package act_test

import (
	"testing"

	. "github.com/onsi/gomega"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/workload/membership"
	"github.com/drover-project/drover/test/support/loopback"
)

// roles returns a leader and two followers, each with its Machine.
func (f *fixture) roles() (leader, a, b model.Member) {
	f.t.Helper()
	var followers []model.Member
	for _, m := range f.observe().Etcd.Members.Value {
		if m.Leader {
			leader = m
		} else {
			followers = append(followers, m)
		}
	}
	f.Expect(leader.ID).NotTo(BeZero())
	for len(followers) < 2 {
		followers = append(followers, model.Member{})
	}
	return leader, followers[0], followers[1]
}

// settled repeats an action until etcd, which wants its voters connected for a
// while, lets it through.
func (f *fixture) settled(a model.Action) {
	f.t.Helper()
	f.Eventually(func() error { return f.do(a) }, "30s", "250ms").Should(Succeed())
}

func (f *fixture) ids() []uint64 {
	f.t.Helper()
	var out []uint64
	for _, m := range f.observe().Etcd.Members.Value {
		out = append(out, m.ID)
	}
	return out
}

// What a server that leaves needs of etcd and of its Node: leadership moves, RKE2
// is asked, and the member is removed through another voter.
func TestMembers(t *testing.T) {
	f := setUp(t, 3, 3)
	leader, follower, _ := f.roles()
	node := "n" + leader.Machine[1:]
	f.Expect(f.do(model.MoveLeader{From: leader.ID, To: follower.ID, FromName: leader.Name, ToName: follower.Name})).To(Succeed())
	now, _, _ := f.roles()
	f.Expect(now.ID).To(Equal(follower.ID))

	f.Expect(f.do(model.ExcludeFromLoadBalancers{Machine: leader.Machine})).To(Succeed())
	f.Expect(f.do(model.RequestMemberRemoval{Machine: leader.Machine, Member: leader.ID})).To(Succeed())
	version := f.node(node).ResourceVersion
	f.Expect(f.do(model.ExcludeFromLoadBalancers{Machine: leader.Machine})).To(Succeed())
	f.Expect(f.do(model.RequestMemberRemoval{Machine: leader.Machine, Member: leader.ID})).To(Succeed())
	f.Expect(f.node(node).ResourceVersion).To(Equal(version), "no write when nothing changes")
	after := f.observe()
	m, _ := after.MachineByName(leader.Machine)
	f.Expect(m.Node.Value).To(And(HaveField("Excluded", true), HaveField("RemovalRequested", true)))

	remove := model.RemoveMember{Member: leader.ID, Name: leader.Name, Machine: leader.Machine, Precondition: model.Drained}
	f.settled(remove)
	f.Expect(f.ids()).NotTo(ContainElement(leader.ID))
	f.Expect(f.do(remove)).To(Succeed(), "a repetition does no harm")
}

// Nobody can be asked to remove the last voter.
func TestLastVoter(t *testing.T) {
	f := setUp(t, 1, 1)
	leader, _, _ := f.roles()
	f.Expect(f.do(model.RemoveMember{Member: leader.ID, Machine: "m0", Precondition: model.Drained})).To(beRefused("no other healthy voter"))
}

func TestNothingIsDoneWithoutAConnection(t *testing.T) {
	f := setUp(t, 1, 1)
	leader, _, _ := f.roles()
	s, observed := f.Scope(), f.observe()
	f.Connected = false
	for _, action := range []model.Action{
		model.RemoveMember{Member: leader.ID, Machine: "m0", Precondition: model.Drained},
		model.MoveLeader{From: leader.ID, To: leader.ID},
		model.RequestMemberRemoval{Machine: "m0", Member: leader.ID},
		model.ExcludeFromLoadBalancers{Machine: "m0"},
	} {
		f.Expect(f.actor.Do(t.Context(), s, observed, action)).To(beRefused("no connection"), "%T", action)
	}
	f.Expect(f.writes).To(BeEmpty())
}

// A real etcd with one voter keeps its quorum beside the placeholder.
func TestPlaceholder(t *testing.T) {
	f := setUp(t, 1, 1)
	join := func() error {
		_, err := pb.NewClusterClient(f.Etcd.Conn(f.Etcd.Members[0])).MemberAdd(t.Context(), &pb.MemberAddRequest{PeerURLs: []string{"http://" + loopback.Address().String()}, IsLearner: true})
		return err
	}
	f.settled(model.BlockJoins{Machine: "m1"})
	blocked := f.observe().Etcd
	f.Expect(blocked.Placeholder).NotTo(BeZero())
	f.Expect(blocked.Members.Value).To(ConsistOf(Satisfy(model.Member.HealthyVoter)))
	f.Expect(join()).To(MatchError(ContainSubstring("too many learner members")))
	f.Expect(f.do(model.AllowJoins{})).To(Succeed())
	f.Expect(f.observe().Etcd.Placeholder).To(BeZero())
	f.Expect(join()).To(Succeed())
}

// The Machine controller does not find a Node without the provider ID of the Machine.
func TestNodeWithoutProviderIDIsDrained(t *testing.T) {
	f := setUp(t, 3, 3)
	f.leave("m2", model.PhaseWaitingForPreDrain)
	m, node := f.machine("m2"), f.node("n2")
	m.Status.NodeRef.Name, m.Status.Conditions[0].Reason = "", string(model.PhaseWaitingForPreTerm)
	f.Expect(f.Management.Status().Update(t.Context(), m)).To(Succeed())
	node.Annotations[controlplanev1.EtcdNodeNameAnnotation] = "n2-" + membership.Suffix("m2")
	f.Expect(f.Workload.Update(t.Context(), node)).To(Succeed())

	observed := f.observe()
	observed.ControlPlane.Replicas = 2
	action := plan.Decide(observed).Action
	f.Expect(action).To(Equal(model.SetNodeRef{Machine: "m2", Node: "n2"}))
	f.Expect(f.do(action)).To(Succeed())
	f.Expect(f.machine("m2").Status.NodeRef.Name).To(Equal("n2"))
	f.Expect(f.observe().Machines[2].NodeRefMissing).To(BeFalse())
}
