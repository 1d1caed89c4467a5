package plan_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func TestHooksAreKept(t *testing.T) {
	lost := func(i int) change {
		return machine(i, func(m *model.Machine) { m.PreTerminateHook = false })
	}
	run(t, []tcase{
		{name: "put back on a Machine that stays", given: healthy(3, lost(2)), action: model.RestoreHooks{Machine: "cp-2"}, rule: "keep_deletion_hooks"},
		{
			name:   "put back while deleting, as long as the member is listed",
			given:  healthy(4, replicas(3), deleting(2, model.PhaseDraining), lost(2)),
			action: model.RestoreHooks{Machine: "cp-2", PreTerminateOnly: true},
		},
		{
			name:  "not after our own release",
			given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), lost(2), removed(2)),
			rule:  "wait_for_host_deletion",
		},
		{
			name:  "not once the host is being destroyed",
			given: healthy(4, replicas(3), deleting(2, model.PhaseDeletingInfra), lost(2)),
			rule:  "wait_for_host_deletion",
		},
	})
}

func TestOrphanMembers(t *testing.T) {
	orphan := func(since time.Duration, f func(*model.Member)) change {
		return func(s *model.Observation) {
			m := model.Member{ID: 9, Name: "node-old-0000000b", Answers: model.Known(false, now), NodeReady: model.ConditionFalse, UnmatchedFor: since}
			if f != nil {
				f(&m)
			}
			s.Etcd.Members.Value = append(s.Etcd.Members.Value, m)
		}
	}
	gone := model.RemoveMember{Member: 9, Precondition: model.NoMachine, Name: "node-old-0000000b"}
	run(t, []tcase{
		{name: "removed after its grace", given: healthy(3, orphan(5*time.Minute, nil)), action: gone, rule: "remove_unmatched_member"},
		{name: "not while the Node of a server that an older release has named may still register", given: healthy(3, orphan(5*time.Minute-time.Second, nil)), rule: "settled"},
		{name: "although a server joins: its member would name its Machine", given: healthy(3, replicas(4), orphan(5*time.Minute, nil), joining(4)), action: gone},
		{name: "a member that answers is somebody's server", given: healthy(3, orphan(time.Hour, func(m *model.Member) { m.Answers = model.Known(true, now) }), unmanaged), rule: "settled"},
		{name: "a member with a Ready Node too", given: healthy(3, orphan(time.Hour, func(m *model.Member) { m.NodeReady = model.ConditionTrue }), unmanaged), rule: "settled"},
		{name: "nor one whose Node does not report: somebody's server may reboot", given: healthy(3, orphan(time.Hour, func(m *model.Member) { m.NodeReady = model.ConditionUnknown })), rule: "settled"},
		{name: "an unnamed learner is left to RKE2", given: healthy(3, orphan(time.Hour, func(m *model.Member) { m.Name, m.Learner = "", true })), rule: "settled"},
		{name: "never at the price of quorum", given: healthy(3, orphan(time.Hour, nil), silent(2), silent(3)), rule: "settled"},
	})
}

func TestTeardown(t *testing.T) {
	whole := func(s *model.Observation) { s.ControlPlane.Deleting = true }
	noHooks := func(s *model.Observation) {
		for i := range s.Machines {
			s.Machines[i].PreDrainHook, s.Machines[i].PreTerminateHook = false, false
		}
	}
	run(t, []tcase{
		{name: "workers first", given: healthy(3, whole, func(s *model.Observation) { s.Cluster.Workers = 2 }), rule: "delete_whole_control_plane", blames: "demo"},
		{name: "workers first, also in the middle of an upgrade", given: healthy(4, replicas(3), whole, deleting(1, model.PhaseDraining), func(s *model.Observation) { s.Cluster.Workers = 1 }),
			rule: "delete_whole_control_plane", blames: "demo"},
		{name: "hooks are dropped", given: healthy(3, whole), action: deleteAll},
		{name: "Machines are deleted together", given: healthy(3, whole, noHooks, deleting(1, model.PhaseDeletingInfra)),
			action: model.DeleteMachine{Machine: "cp-2", All: true, Why: "the control plane is being deleted"}},
		{name: "also with nothing known", given: healthy(3, whole, membersUnknown), action: deleteAll},
		{name: "also in the middle of a removal", given: healthy(3, whole, deleting(2, model.PhaseWaitingForPreTerm)), action: deleteAll},
		{name: "no server is made while the Cluster goes", given: healthy(0, external, replicas(3), func(s *model.Observation) { s.Cluster.Deleting = true }), rule: "delete_whole_control_plane", blames: "demo"},
		{name: "the Cluster's deletion counts too", given: healthy(1, func(s *model.Observation) { s.Cluster.Deleting = true }), action: deleteAll},
		{name: "the last ones are waited for", given: healthy(1, whole, noHooks, deleting(1, model.PhaseDeletingInfra)), rule: "delete_whole_control_plane", blames: "cp-1"},
		{name: "then the object is let go", given: healthy(0, whole), action: model.FinishDeletion{}},
	})
}
