package plan_test

import (
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/drover-project/drover/internal/model"
)

// newServers returns an observation for each kind of new server. The last Machine is the new one, and has a host.
func newServers() map[string]model.Observation {
	all := map[string]model.Observation{
		"joining": healthy(1, replicas(3), joining(2)),
		"first":   healthy(0, replicas(1), joining(1), membersUnknown, func(s *model.Observation) { s.ControlPlane.Initialized = false }),
		"restored": healthy(0, replicas(1), joining(1), membersUnknown, func(s *model.Observation) {
			s.Restore, s.Machines[0].Restored = &model.Restore{Name: "r", Source: "snapshot s", Started: true}, true
		}),
	}
	for _, s := range all {
		s.Machines[len(s.Machines)-1].InfrastructureReady = true
	}
	return all
}

// textOf returns all that a user reads of a wait. The status has 512 bytes for the advice.
func textOf(t *testing.T, w model.Wait) string {
	t.Helper()
	NewWithT(t).Expect(len(w.Blockers[0].Unblock)).To(BeNumerically("<=", 512))
	return w.Message + "\n" + w.Blockers[0].Unblock
}

func TestEachNewServerNamesItsProblem(t *testing.T) {
	for name, c := range map[string]struct {
		provisioned, needsOperator bool
		host                       model.HostReport
		node                       *model.UnlinkedNode
		want                       []string
	}{
		"no host":   {host: model.HostReport{Text: "the pool is empty"}, want: []string{"provisioned; RemoteMachine x reports: the pool is empty"}},
		"no reason": {want: []string{"RemoteMachine x reports no reason", "only after its bootstrap"}},
		"a failed bootstrap": {
			needsOperator: true, host: model.HostReport{Text: "exit 1", BootstrapFailed: true, Address: "192.0.2.7"},
			want: []string{"has failed on host 192.0.2.7; RemoteMachine x reports: exit 1", "/run/cluster-api/bootstrap-failure", "may get the same host"},
		},
		"a failed bootstrap on a provisioned host": {
			provisioned: true, needsOperator: true, host: model.HostReport{BootstrapFailed: true}, want: []string{"has failed on the host"},
		},
		"a stopped host": {provisioned: true, host: model.HostReport{Text: "Stopped"}, want: []string{"RemoteMachine x reports: Stopped"}},
		"RKE2's provider ID": {
			provisioned: true, needsOperator: true, node: &model.UnlinkedNode{Name: "b1", ProviderID: "rke2://b1", MachineProviderID: "host://1", FromRKE2: true},
			want: []string{"host://1", "rke2://b1", "disableComponents", "delete the Machine"},
		},
		"RKE2's provider ID before the Machine has one": {
			node: &model.UnlinkedNode{Name: "b1", ProviderID: "rke2://b1", FromRKE2: true}, want: []string{"rke2://b1", "if the provider refuses"},
		},
		"no provider ID": {
			provisioned: true, node: &model.UnlinkedNode{Name: "b1", MachineProviderID: "host://1"}, want: []string{"host://1: the Node has none", "set spec.providerID"},
		},
		"no cloud controller": {
			provisioned: true, node: &model.UnlinkedNode{Name: "b1", MachineProviderID: "host://1", Uninitialized: true}, want: []string{"no cloud controller has"},
		},
	} {
		for kind, s := range newServers() {
			t.Run(name+"/"+kind, func(t *testing.T) {
				g := NewWithT(t)
				m := &s.Machines[len(s.Machines)-1]
				c.host.Object = "RemoteMachine x"
				m.InfrastructureReady, m.Host, m.UnlinkedNode = c.provisioned, &c.host, c.node
				d := decideChecked(t, s)
				g.Expect(d.Waits).To(HaveLen(1))
				g.Expect(d.Waits[0]).To(And(HaveField("NeedsOperator", c.needsOperator), HaveField("Recheck", Not(BeZero()))))
				for _, want := range c.want {
					g.Expect(textOf(t, d.Waits[0])).To(ContainSubstring(want))
				}
			})
		}
	}
}

func TestRestoredServerWithoutHostNamesTheWorkerThatKeepsOne(t *testing.T) {
	s := newServers()["restored"]
	s.Machines[0].InfrastructureReady, s.Machines[0].Host = false, &model.HostReport{Object: "RemoteMachine x", Text: "the pool is empty"}
	s.Workers.KeptHost = "w"
	NewWithT(t).Expect(decideChecked(t, s).Waits[0].Message).To(And(
		ContainSubstring("the pool is empty; the deleted worker w keeps its host"), ContainSubstring("host-not-deleted.md#a-worker-waits-for-a-server")))
}

func TestWaitForAFirstServerNamesTheLogs(t *testing.T) {
	dir := "/" + strings.Repeat("d", 63)
	for name, change := range map[string]func(*model.Machine){
		"provisioned":         func(*model.Machine) {},
		"late":                func(m *model.Machine) { m.UnhealthyFor = model.SlowJoin },
		"a failed bootstrap":  func(m *model.Machine) { m.Host.BootstrapFailed = true },
		"not reported so far": func(m *model.Machine) { m.InfrastructureReady = false },
	} {
		for _, kind := range []string{"first", "restored"} {
			s := newServers()[kind]
			s.Machines[0].Host = &model.HostReport{Object: "RemoteMachine x", Address: "2001:db8:1111:2222:3333:4444:5555:6666", DataDir: dir}
			change(&s.Machines[0])
			NewWithT(t).Expect(textOf(t, decideChecked(t, s).Waits[0])).To(And(
				ContainSubstring("on host 2001:db8:"), ContainSubstring("journalctl -u rke2-server"), ContainSubstring("/run/cluster-api/bootstrap.log"),
				ContainSubstring(dir+"/agent/logs/kubelet.log"), ContainSubstring(dir+"/agent/containerd/containerd.log")), name+"/"+kind)
		}
	}
}

// waitOfVoter returns the text of the wait for the last server, whose member votes and which has no Node.
func waitOfVoter(t *testing.T, servers int, f func(*model.Machine)) string {
	t.Helper()
	return textOf(t, decideChecked(t, healthy(servers, machine(servers, func(m *model.Machine) {
		m.NodeName, m.NodeAbsent, m.Node = "", true, model.Fact[model.Node]{}
		f(m)
	}))).Waits[0])
}

func TestAdviceOnAnotherProviderID(t *testing.T) {
	for name, c := range map[string]struct {
		servers     int
		node        model.UnlinkedNode
		want, never string
	}{
		"only a new cluster can disable the controller": {1, model.UnlinkedNode{FromRKE2: true}, "create the cluster again", "correct the"},
		"the only voter has the data":                   {1, model.UnlinkedNode{}, "takes over the data", "disableComponents"},
		"a cluster with other servers stays":            {3, model.UnlinkedNode{FromRKE2: true}, "add provider-id", "create the cluster again"},
		"the argument is set":                           {3, model.UnlinkedNode{FromRKE2: true, KubeletArgument: true}, "correct the kubelet argument", "add provider-id"},
		"another cloud controller":                      {3, model.UnlinkedNode{}, "correct the cloud controller", "disableComponents"},
	} {
		c.node.Name, c.node.ProviderID, c.node.MachineProviderID = "b1", "other://b1", "host://1"
		text := waitOfVoter(t, c.servers, func(m *model.Machine) { m.UnlinkedNode = &c.node })
		if !strings.Contains(text, c.want) || strings.Contains(text, c.never) {
			t.Errorf("%s: %s", name, text)
		}
	}
}

// A command after the start of RKE2 can fail, too.
func TestHostOfAMemberIsNotToBeCleaned(t *testing.T) {
	text := waitOfVoter(t, 2, func(m *model.Machine) { m.Host = &model.HostReport{BootstrapFailed: true} })
	NewWithT(t).Expect(text).To(And(ContainSubstring("bootstrap-failure"), ContainSubstring("do not stop the host"), Not(ContainSubstring("clean"))))
}

func TestDeletionShowsTheReportOfTheProvider(t *testing.T) {
	hangs := func(s *model.Observation) {
		deleting(1, model.PhaseDeletingInfra)(s)
		s.Machines[0].PreDrainHook, s.Machines[0].PreTerminateHook = false, false
		s.Machines[0].Host = &model.HostReport{Object: "RemoteMachine x", Text: "unreadable data"}
	}
	for _, s := range []model.Observation{
		healthy(4, replicas(3), hangs, removed(1)),
		healthy(1, hangs, func(s *model.Observation) { s.ControlPlane.Deleting = true }),
	} {
		NewWithT(t).Expect(decideChecked(t, s).Waits[0]).To(And(
			HaveField("Message", HaveSuffix("; RemoteMachine x reports: unreadable data")), HaveField("Recheck", Not(BeZero()))))
	}
}
