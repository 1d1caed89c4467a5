package plan_test

import (
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func TestBeforeTheDrain(t *testing.T) {
	run(t, []tcase{
		{
			name:  "a user's deletion gets its replacement first",
			given: healthy(3, deleting(1, model.PhaseWaitingForPreDrain)), action: model.CreateMachine{Purpose: model.Rescue},
			rule: "replacement_before_drain",
		},
		{
			name:  "the replacement is waited for",
			given: healthy(3, deleting(1, model.PhaseWaitingForPreDrain), joining(4)),
			rule:  "replacement_before_drain", blames: "cp-4",
		},
		{
			name:   "the old half of a replacement is taken out of load balancers",
			given:  healthy(4, replicas(3), outdated(1), deleting(1, model.PhaseWaitingForPreDrain)),
			action: model.ExcludeFromLoadBalancers{Machine: "cp-1"}, rule: "remove_from_load_balancers_before_drain",
		},
		{
			name:  "load balancers get time",
			given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, 3*time.Second)),
			rule:  "remove_from_load_balancers_before_drain", blames: "node-cp-1",
		},
		{
			name:   "after that time the drain is released",
			given:  healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, 10*time.Second)),
			action: model.ReleasePreDrainHook{Machine: "cp-1"}, rule: "drain_before_member_removal",
		},
		{
			name: "exclusion can be switched off",
			given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), func(s *model.Observation) {
				s.ControlPlane.ExcludeFromLoadBalancers = false
			}),
			action: model.ReleasePreDrainHook{Machine: "cp-1"},
		},
		{
			name:   "without surge one voter fewer is enough",
			given:  healthy(3, surge(0), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, time.Minute)),
			action: model.ReleasePreDrainHook{Machine: "cp-1"},
		},
		{
			name:  "without surge a second failure holds the drain",
			given: healthy(3, surge(0), silent(2), deleting(1, model.PhaseWaitingForPreDrain)),
			rule:  "replacement_before_drain", blames: "node-cp-2-0000000a",
		},
		{
			name:   "a scale down needs no replacement",
			given:  healthy(3, replicas(2), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, time.Minute)),
			action: model.ReleasePreDrainHook{Machine: "cp-1"},
		},
		{
			name:   "an unhealthy member needs no replacement",
			given:  healthy(3, staysSilent(1), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, time.Minute)),
			action: model.ReleasePreDrainHook{Machine: "cp-1"},
		},
		{
			name: "while a leader is elected nobody seems to work: the drain is held",
			given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, time.Minute), func(s *model.Observation) {
				for i := range s.Etcd.Members.Value {
					s.Etcd.Members.Value[i].Leader, s.Etcd.Members.Value[i].Answers = false, model.Known(false, now)
				}
			}),
			rule: "replacement_before_drain", blames: "node-cp-2-0000000a",
		},
		{
			name:  "unknown members hold the drain",
			given: healthy(3, deleting(1, model.PhaseWaitingForPreDrain), membersUnknown),
			rule:  "replacement_before_drain", blames: "demo",
		},
		{
			name: "a Node that can't be read holds the drain",
			given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), machine(1, func(m *model.Machine) {
				m.Node = model.Unknown[model.Node]("connection refused", now)
			})),
			rule: "remove_from_load_balancers_before_drain", blames: "node-cp-1",
		},
		{
			name: "so does one that core has found and not told of",
			given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), machine(1, func(m *model.Machine) {
				m.NodeName, m.Node = "", model.Unknown[model.Node]("no Node is known for the Machine yet", now)
			})),
			rule: "remove_from_load_balancers_before_drain", blames: "cp-1",
		},
		{
			name: "a foreign pre-drain hook is named",
			given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), excluded(1, time.Minute), machine(1, func(m *model.Machine) {
				m.PreDrainHook, m.ForeignPreDrain = false, []model.Hook{{Name: "vip", Owner: "ops"}}
			})),
			rule: "drain_before_member_removal", blames: "cp-1",
		},
		{
			name:  "the second of two deleted Machines is held",
			given: healthy(5, replicas(3), deleting(1, model.PhaseDraining), deleting(2, model.PhaseWaitingForPreDrain)),
			rule:  "drain_before_member_removal", blames: "cp-1",
		},
		{
			name:   "two deletions by a user, both past the hook: one more server than surge allows is made in need",
			given:  healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreTerm), deleting(2, model.PhaseDraining)),
			action: model.CreateMachine{Purpose: model.Rescue},
		},
		{
			name:   "but not without end: with no room left, a removal that keeps quorum makes room",
			given:  healthy(5, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), deleting(2, model.PhaseWaitingForPreDrain), deleting(3, model.PhaseWaitingForPreDrain), excluded(1, time.Minute)),
			action: model.ReleasePreDrainHook{Machine: "cp-1"},
		},
		{
			name:  "and one that would not keep quorum waits for the deleted ones to go",
			given: healthy(5, replicas(3), silent(4), silent(5), deleting(1, model.PhaseWaitingForPreDrain), deleting(2, model.PhaseWaitingForPreDrain), deleting(3, model.PhaseWaitingForPreDrain)),
			rule:  "replacement_before_drain", blames: "node-cp-4-0000000a",
		},
		{
			name:  "a single server is replaced before it goes",
			given: healthy(1, deleting(1, model.PhaseWaitingForPreDrain)), action: model.CreateMachine{Purpose: model.Rescue},
		},
		{
			name:  "no replacement without bootstrap data",
			given: healthy(3, deleting(1, model.PhaseWaitingForPreDrain), func(s *model.Observation) { s.Cluster.BootstrapData = model.Known(false, now) }),
			rule:  "replacement_before_drain", blames: "cp",
		},
	})
}

// No event tells Drover that the time of RKE2 is over.
func TestARemovalIsCheckedWhenItsTimeEnds(t *testing.T) {
	const left = 100 * time.Millisecond
	asked := machine(2, func(m *model.Machine) {
		m.Node.Value.RemovalRequested, m.Node.Value.RemovalRequestedFor = true, plan.RemovalTimeout-left
	})
	d := plan.Decide(healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), asked))
	if d.Rule != plan.RemoveMemberSafely || d.Waits[0].Recheck != left {
		t.Errorf("%+v", d)
	}
}

func TestAfterTheDrain(t *testing.T) {
	asked := func(since time.Duration) change {
		return machine(2, func(m *model.Machine) { m.Node.Value.RemovalRequested, m.Node.Value.RemovalRequestedFor = true, since })
	}
	remove := model.RemoveMember{Member: 2, Precondition: model.Drained, Name: "node-cp-2-0000000a", Machine: "cp-2"}
	run(t, []tcase{
		{
			name: "a foreign hook is waited for and named",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), machine(2, func(m *model.Machine) {
				m.ForeignPreTerminate = []model.Hook{{Name: "backup", Owner: "ops"}}
			})),
			rule: "wait_for_foreign_hooks", blames: "cp-2",
		},
		{
			name:   "the leader moves, to an up-to-date voter that stays",
			given:  healthy(4, replicas(3), outdated(1, 2, 3), deleting(1, model.PhaseWaitingForPreTerm)),
			action: model.MoveLeader{From: 1, To: 4, FromName: "node-cp-1-0000000a", ToName: "node-cp-4-0000000a"},
			rule:   "move_leader_first",
		},
		{
			name: "never to a learner, never to the sick",
			given: healthy(5, replicas(1), deleting(1, model.PhaseWaitingForPreTerm), silent(2),
				member(3, func(m *model.Member) { m.Learner = true })),
			action: model.MoveLeader{From: 1, To: 4, FromName: "node-cp-1-0000000a", ToName: "node-cp-4-0000000a"},
		},
		{
			name:  "no leader known: wait",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), member(1, func(m *model.Member) { m.Leader = false })),
			rule:  "move_leader_first",
		},
		{
			name:   "RKE2 is asked when losing the member costs nothing",
			given:  healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm)),
			action: model.RequestMemberRemoval{Machine: "cp-2", Member: 2}, rule: "remove_member_safely",
		},
		{
			name:  "RKE2 gets a second",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), silent(2), asked(time.Second/2)),
			rule:  "remove_member_safely", blames: "node-cp-2",
		},
		{
			name:  "then another voter is called",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), asked(time.Second)), action: remove,
		},
		{
			name:  "2→1 never goes by annotation",
			given: healthy(2, replicas(1), deleting(2, model.PhaseWaitingForPreTerm)), action: remove,
		},
		{
			name:  "2→1 does not wait for an annotation of others",
			given: healthy(2, replicas(1), deleting(2, model.PhaseWaitingForPreTerm), asked(time.Second/2)), action: remove,
		},
		{
			name: "Node gone: another voter is called",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), machine(2, func(m *model.Machine) {
				m.Node.Value = model.Node{}
			}), member(2, func(m *model.Member) { m.Answers = model.Known(true, now) })),
			action: remove,
		},
		{
			name: "without a network plugin no Node is Ready, and RKE2 is asked all the same",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), machine(2, func(m *model.Machine) {
				m.Node.Value.Ready = model.ConditionFalse
			})),
			action: model.RequestMemberRemoval{Machine: "cp-2", Member: 2},
		},
		{
			name: "a kubelet that does not report can't stop the server",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), machine(2, func(m *model.Machine) {
				m.Node.Value.Ready = model.ConditionUnknown
			})),
			action: remove,
		},
		{
			name:   "a learner is removed at once",
			given:  healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), member(2, func(m *model.Member) { m.Learner = true })),
			action: remove,
		},
		{
			name:   "gone from the list: released",
			given:  healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), removed(2)),
			action: model.ReleasePreTerminateHook{Machine: "cp-2"}, rule: "confirm_member_removal",
		},
		{
			name:  "unknown list: not released",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), membersUnknown),
			rule:  "confirm_member_removal", blames: "demo",
		},
		{
			name: "a first server that never answered is released without a list",
			given: healthy(1, deleting(1, model.PhaseWaitingForPreTerm), membersUnknown, func(s *model.Observation) {
				s.ControlPlane.Initialized, s.Machines[0].NodeName = false, ""
			}),
			action: model.ReleasePreTerminateHook{Machine: "cp-1"},
		},
		{
			name:  "the last voter stays and gets a successor",
			given: healthy(1, deleting(1, model.PhaseWaitingForPreTerm)), action: model.CreateMachine{Purpose: model.Rescue},
			rule: "keep_quorum",
		},
		{
			name:  "another server died during the drain: its member is named",
			given: healthy(4, replicas(3), silent(3), silent(4), deleting(2, model.PhaseWaitingForPreTerm)),
			rule:  "keep_quorum", blames: "node-cp-3-0000000a",
		},
		{
			name: "external datastore: released after the drain, no member asked for",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), membersUnknown, func(s *model.Observation) {
				s.ControlPlane.Datastore = model.External
			}),
			action: model.ReleasePreTerminateHook{Machine: "cp-2"},
		},
		{
			name: "the next one waits until the released one is gone",
			given: healthy(5, replicas(3), deleting(1, model.PhaseDeletingInfra), deleting(2, model.PhaseWaitingForPreTerm), machine(1, func(m *model.Machine) {
				m.PreTerminateHook = false
			})),
			rule: "wait_for_host_deletion", blames: "cp-1",
		},
	})
}

// Cluster API reports the hooks until it has seen that Drover released them.
func TestReleasedHookIsNotReported(t *testing.T) {
	for phase, reported := range map[model.Phase]bool{model.PhaseWaitingForPreTerm: false, model.PhaseDeletingInfra: true} {
		d := plan.Decide(healthy(4, replicas(3), deleting(2, phase), removed(2), machine(2, func(m *model.Machine) {
			m.PreTerminateHook, m.Detail = false, "waiting"
		})))
		if d.Rule != "wait_for_host_deletion" || strings.Contains(d.Waits[0].Message, "waiting") != reported {
			t.Errorf("%s: %s: %+v", phase, d.Rule, d.Waits)
		}
	}
}

func TestNoAdviceToDeleteAMachineThatIsAlreadyDeleted(t *testing.T) {
	for name, c := range map[string]struct {
		given   model.Observation
		deletes bool
	}{
		"stays":    {healthy(3, surge(0), staysSilent(2), deleting(1, model.PhaseWaitingForPreTerm)), true},
		"just now": {healthy(3, surge(0), silent(2), deleting(1, model.PhaseWaitingForPreTerm)), false},
		"deleted":  {healthy(3, surge(0), silent(2), deleting(1, model.PhaseWaitingForPreTerm), deleting(2, model.PhaseWaitingForPreDrain)), false},
	} {
		d := plan.Decide(c.given)
		if d.Rule != plan.KeepQuorum || len(d.Waits) == 0 {
			t.Fatalf("%s: %+v", name, d)
		}
		w := d.Waits[0]
		advised := strings.Contains(w.Blockers[0].Unblock, "delete its Machine")
		if advised != c.deletes || w.Offers(model.RemedyDeleteMachine) != c.deletes {
			t.Errorf("%s: %+v", name, w)
		}
	}
}
