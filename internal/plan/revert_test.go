package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func crashes(i int, component string, since time.Duration) change {
	return machine(i, func(m *model.Machine) {
		m.Components, m.UnhealthyFor = map[string]model.Fact[bool]{component: model.Known(false, now)}, since
	})
}

// withoutNode makes a server a voter whose Node has never registered.
func withoutNode(i int, since time.Duration) change {
	return machine(i, func(m *model.Machine) {
		m.NodeName, m.NodeAbsent, m.Node, m.SeenFor, m.UnhealthyFor = "", true, model.Fact[model.Node]{}, since, since
	})
}

func datastore(d model.Datastore) change {
	return func(s *model.Observation) {
		s.ControlPlane.Datastore = d
		membersUnknown(s)
	}
}

func TestRevert(t *testing.T) {
	deletes := func(name string) model.Action { return model.DeleteMachine{Machine: name, Why: whyOutdated} }
	unjoined := model.DeleteMachine{Machine: "cp-2", Why: "the server has not joined and differs from the spec: version v1.36.3+rke2r1, desired v1.36.3+rke2r2"}
	failed := model.DeleteMachine{Machine: "cp-3", Why: "neither its Node nor its etcd member has responded for 5m0s, and " + whyOutdated}
	const waits = plan.RequireHealthyControlPlane
	run(t, []tcase{
		{name: "before the revert", given: healthy(4, replicas(3), outdated(1, 2, 3), crashes(4, "kube-scheduler", time.Hour)), rule: waits, blames: "cp-4"},
		{name: "with surge", given: healthy(4, replicas(3), outdated(4), crashes(4, "kube-scheduler", 0)), action: deletes("cp-4")},
		{name: "without surge", given: healthy(3, surge(0), outdated(3), crashes(3, "kube-controller-manager", 0)), action: deletes("cp-3")},
		{name: "a correction instead", given: healthy(4, replicas(3), outdated(1, 2, 3, 4), crashes(4, "kube-scheduler", time.Hour)), action: deletes("cp-4")},
		{name: "a component that restarts", given: healthy(3, surge(0), outdated(1, 2, 3), crashes(3, "kube-scheduler", time.Minute)), rule: waits},
		{name: "the only server has the bad spec", given: healthy(1, outdated(1), crashes(1, "kube-scheduler", time.Hour)), action: model.CreateMachine{Purpose: model.Surge}},
		{name: "no replacement may join", given: healthy(3, surge(0), outdated(1, 2, 3), crashes(3, "kube-scheduler", time.Hour), func(s *model.Observation) { s.Cluster.Registration = model.Known(false, now) }), blames: "10.0.0.1:9345"},
		{name: "an alarm deletes no server", given: healthy(3, outdated(3), crashes(3, "etcd", time.Hour), member(3, func(m *model.Member) { m.Alarms = []string{"NOSPACE"} })), rule: waits},
		{name: "a voter without a Node", given: healthy(2, replicas(1), outdated(2), withoutNode(2, 0), silent(2)), action: unjoined},
		{name: "beside a deleted server", given: healthy(2, replicas(1), deleting(1, model.PhaseWaitingForPreDrain), outdated(2), withoutNode(2, 0)), action: unjoined},
		{name: "replicas are set back", given: healthy(1, joining(2)), action: model.DeleteMachine{Machine: "cp-2", Why: "there are more servers than desired"}},
		{name: "the new host stops", given: healthy(3, surge(0), outdated(3), dead(3), machine(3, func(m *model.Machine) { m.Superseded = true })), action: failed},
		{name: "delete-machine", given: healthy(3, surge(0), outdated(3), dead(3), machine(3, func(m *model.Machine) { m.DeletionPriority = true })), action: failed},
		{name: "no path to the new member", given: healthy(2, replicas(1), outdated(2), silent(2), machine(2, func(m *model.Machine) { m.Superseded, m.UnhealthyFor = true, time.Hour })), action: deletes("cp-2")},
		{name: "the worse server leaves", given: healthy(2, replicas(1), outdated(1, 2), crashes(1, "kube-scheduler", time.Hour), crashes(2, "kube-apiserver", time.Hour)), action: deletes("cp-2")},
		{name: "a hold applies beside a deleted server", blames: "cp", given: healthy(2, replicas(1), deleting(1, model.PhaseWaitingForPreDrain), outdated(2), crashes(2, "kube-scheduler", time.Hour),
			func(s *model.Observation) { s.ControlPlane.RolloutHeld = "look first" })},
		{name: "an old host reboots", given: healthy(3, surge(0), outdated(3), dead(3)), rule: waits},
	})
}

// Without a cloud-controller-manager, a server works although its Machine has no Node.
func TestNodeWithoutProviderID(t *testing.T) {
	lacksID := func(i int) change {
		return func(s *model.Observation) {
			outdated(i)(s)
			withoutNode(i, time.Hour)(s)
			s.Etcd.Members.Value[i-1].Node = "h1"
		}
	}
	held := func(s *model.Observation) { s.ControlPlane.RolloutHeld = "look first" }
	noTemplate := func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) }
	deletes := model.DeleteMachine{Machine: "cp-3", Why: "the server has not joined and differs from the spec: version v1.36.3+rke2r1, desired v1.36.3+rke2r2"}
	const waits = "join_one_server_at_a_time"
	run(t, []tcase{
		{name: "the only server", given: healthy(1, lacksID(1)), rule: waits, blames: "cp-1"},
		{name: "the only server without any Node", given: healthy(1, outdated(1), withoutNode(1, time.Hour)), rule: waits, blames: "cp-1"},
		{name: "the only server of a legacy cluster", given: healthy(1, outdated(1), withoutNode(1, time.Hour), datastore(model.Inaccessible)), rule: waits, blames: "cp-1"},
		{name: "a hold", given: healthy(3, surge(0), lacksID(3), held), rule: waits, blames: "cp"},
		{name: "no replacement", given: healthy(3, surge(0), lacksID(3), noTemplate), rule: waits},
		{name: "a revert", given: healthy(3, surge(0), lacksID(3)), action: deletes},
		{name: "a surplus server", given: healthy(3, replicas(2), lacksID(3), held), action: deletes},
	})
}

func TestNoSpareHost(t *testing.T) {
	leaves := func(i int) change { return deleting(i, model.PhaseWaitingForPreDrain) }
	noHost := func(i int, since time.Duration) change {
		return func(s *model.Observation) {
			joining(i)(s)
			machine(i, func(m *model.Machine) { m.InfrastructureReady, m.SeenFor = false, since })(s)
		}
	}
	run(t, []tcase{
		{name: "the bad server frees its host", given: healthy(2, replicas(1), leaves(1), leaves(2), crashes(2, "kube-scheduler", time.Hour), excluded(2, time.Hour), noHost(3, 0)), action: model.ReleasePreDrainHook{Machine: "cp-2"}},
		{name: "one replacement for the first of two", given: healthy(4, replicas(3), leaves(1), leaves(2), excluded(1, time.Hour)), action: model.ReleasePreDrainHook{Machine: "cp-1"}},
		{name: "no replacement for the first of two", given: healthy(3, leaves(1), leaves(2), noHost(4, 0)), rule: "replacement_before_drain", blames: "cp-4"},
	})
	drained, create := deleting(1, model.PhaseWaitingForPreTerm), model.CreateMachine{Purpose: model.Rescue}
	hostGone := machine(2, func(m *model.Machine) { m.InfrastructureGone = model.Known(true, now) })
	run(t, []tcase{
		{name: "a Node is deleted only beside a Machine that stays", given: healthy(4, replicas(3), drained, leaves(2), leaves(3), leaves(4)), action: create},
		{name: "also without access to etcd", given: healthy(4, replicas(3), drained, leaves(2), leaves(3), leaves(4), datastore(model.Inaccessible)), action: create},
		{name: "also with an external datastore", given: healthy(4, replicas(3), drained, leaves(2), leaves(3), leaves(4), datastore(model.External)), action: create},
		{name: "also the Node of a failed server", given: healthy(3, drained, dead(1), removed(1), leaves(2), leaves(3)), action: create},
		{name: "unless no Machine can be created", action: model.ReleasePreTerminateHook{Machine: "cp-1"},
			given: healthy(3, drained, dead(1), removed(1), leaves(2), leaves(3), func(s *model.Observation) { s.Cluster.Template = model.Known(false, now) })},
		{name: "a deleted server without a host does not remain", given: healthy(3, surge(0), drained, leaves(2), hostGone), action: create},
	})
	for since, needsOperator := range map[time.Duration]bool{model.JoinTime - time.Minute: false, model.JoinTime: true} {
		w := plan.Decide(healthy(1, outdated(1), noHost(2, since))).Waits[0]
		if w.NeedsOperator != needsOperator || !strings.Contains(w.Blockers[0].Unblock, "InfrastructureReady") {
			t.Errorf("without a host for %s: %+v", since, w)
		}
	}
}

func TestBadServerIsNoReplacement(t *testing.T) {
	leaves := deleting(1, model.PhaseWaitingForPreDrain)
	run(t, []tcase{
		{name: "no Node", given: healthy(2, replicas(1), leaves, withoutNode(2, 0)), rule: "replacement_before_drain", blames: "cp-2"},
		{name: "no API server, beside a smaller problem", given: healthy(2, replicas(1), leaves, crashes(1, "kube-scheduler", 0), crashes(2, "kube-apiserver", time.Hour)), rule: "replacement_before_drain", blames: "cp-2"},
		{name: "no scheduler", given: healthy(2, replicas(1), leaves, crashes(2, "kube-scheduler", 0)), rule: "replacement_before_drain", blames: "cp-2"},
	})
}

func TestDeletedServerWithoutANode(t *testing.T) {
	deleted := func(since time.Duration, more ...change) model.Observation {
		return healthy(2, append([]change{replicas(1), withoutNode(2, since), silent(2), deleting(2, model.PhaseWaitingForPreTerm)}, more...)...)
	}
	placeholder := func(s *model.Observation) { s.Etcd.Placeholder = 9 }
	firstIsUnmanaged := func(s *model.Observation) {
		s.Machines, s.Etcd.Members.Value[0].Machine = s.Machines[1:], ""
		unmanaged(s)
	}
	released := machine(2, func(m *model.Machine) { m.PreTerminateHook, m.Phase = false, model.PhaseDeletingInfra })
	remove := model.RemoveMember{Member: 2, Precondition: model.Drained, Name: "node-cp-2-0000000a", Machine: "cp-2"}
	late := remove
	late.Why = "the server has joined after its release"
	run(t, []tcase{
		{name: "the list proves the quorum", given: deleted(0), action: remove},
		{name: "the server may join soon", given: deleted(time.Minute, removed(2)), rule: "wait_for_join_before_release"},
		{name: "the server is kept out", given: deleted(2*time.Minute, removed(2)), action: model.BlockJoins{Machine: "cp-2"}},
		{name: "also beside an unmanaged server", given: deleted(2*time.Minute, removed(2), firstIsUnmanaged), action: model.BlockJoins{Machine: "cp-2"}},
		{name: "and released", given: deleted(2*time.Minute, removed(2), placeholder), action: model.ReleasePreTerminateHook{Machine: "cp-2"}},
		{name: "the host still runs", given: deleted(3*time.Minute, removed(2), placeholder, released), rule: "wait_for_host_deletion"},
		{name: "the placeholder has expired", given: deleted(8*time.Minute, removed(2), released), action: model.BlockJoins{Machine: "cp-2"}},
		{name: "the server was faster", given: deleted(8*time.Minute, released), action: late},
		{name: "the host is gone", given: healthy(1, placeholder), action: model.AllowJoins{}},
	})
}

func TestMissingServerIsCreated(t *testing.T) {
	create := model.CreateMachine{Purpose: model.ScaleUp}
	run(t, []tcase{
		{name: "a scheduler crashes", given: healthy(2, replicas(3), crashes(1, "kube-scheduler", 0)), action: create},
		{name: "a firewall refuses", given: healthy(2, replicas(3), func(s *model.Observation) { s.Cluster.Registration = model.Known(false, now) }), action: create},
		{name: "a Node was deleted", given: healthy(2, replicas(3), removed(2), machine(2, func(m *model.Machine) { m.Node.Value = model.Node{} })), action: create},
		{name: "a joining server has the Node of a previous one", given: healthy(2, replicas(3), dead(2), removed(2)), rule: "join_one_server_at_a_time"},
		{name: "etcd accepts no join", given: healthy(4, replicas(5), silent(2)), blames: "cp-2"},
	})
}

func TestWaitNamesTheComponent(t *testing.T) {
	for want, given := range map[string]func(time.Duration) []change{
		"kube-scheduler of Machine cp-2": func(d time.Duration) []change { return []change{crashes(2, "kube-scheduler", d)} },
		"kube-apiserver or the kubelet":  func(d time.Duration) []change { return []change{withoutNode(2, d)} },
		"rke2-server":                    func(d time.Duration) []change { return []change{withoutNode(2, d), removed(2)} },
		"etcd member to start": func(d time.Duration) []change {
			return []change{withoutNode(2, d), member(2, func(m *model.Member) { m.Name, m.Learner = "", true })}
		},
	} {
		after := func(d time.Duration) model.Wait {
			return plan.Decide(healthy(2, append(given(d), replicas(1), outdated(1))...)).Waits[0]
		}
		if w := after(time.Minute); w.NeedsOperator || strings.Contains(w.Message, "does not work") {
			t.Errorf("%s: a server that starts is reported as a fault: %+v", want, w)
		}
		if w := after(5 * time.Minute); !w.NeedsOperator || !strings.Contains(w.Message, want) || !strings.Contains(w.Blockers[0].Unblock, "set the spec back") {
			t.Errorf("%s: %+v", want, w)
		} else if strings.Contains(w.Message, "votes") != strings.Contains(w.Blockers[0].Unblock, "do not stop the host") {
			t.Errorf("%s: the warning is for voters: %+v", want, w)
		}
	}
}

// The drain needs a new Machine, whose server can join only after the drain.
func TestAllDeletedBesideAnUnreachableMember(t *testing.T) {
	all := func(p model.Phase) change {
		return func(s *model.Observation) {
			for i := range s.Machines {
				s.Machines[i].Deleting, s.Machines[i].Phase = true, p
			}
			s.Machines[1].UnhealthyFor = time.Hour
			s.Etcd.Members.Value[1].SilentFor = time.Hour
		}
	}
	run(t, []tcase{
		{name: "the Machine", given: healthy(3, all(model.PhaseWaitingForPreTerm), silent(2)), action: model.CreateMachine{Purpose: model.Rescue}},
		{name: "the drain", given: healthy(3, all(model.PhaseWaitingForPreDrain), silent(2), excluded(2, time.Hour), joining(4)), action: model.ReleasePreDrainHook{Machine: "cp-2"}},
	})
}
