package plan_test

import (
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// remains adds the Node "old" of a removed server.
func remains(n model.PreviousNode) change {
	n.Name, n.Machine = "old", "cp-0"
	return func(s *model.Observation) { s.PreviousNodes = append(s.PreviousNodes, n) }
}

func inherited(i int) change {
	return machine(i, func(m *model.Machine) { m.InheritedNode = "node-" + m.Name })
}

func TestNodeOfARemovedServer(t *testing.T) {
	const rule = plan.DeleteNodeOfRemovedServer
	silent, stuck := remains(model.PreviousNode{}), remains(model.PreviousNode{Deleting: true})
	deleteNode := model.DeleteNode{Node: "old"}
	withMember := func(s *model.Observation) {
		s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{ID: 9, Name: "old-00000000", Node: "old", Answers: model.Known(true, now)})
	}
	inaccessible := func(s *model.Observation) {
		s.ControlPlane.Datastore = model.Inaccessible
		membersUnknown(s)
	}
	marked := machine(3, func(m *model.Machine) { m.Unhealthy = &model.RemediationRequest{} })
	run(t, []tcase{
		{name: "is deleted at rest", given: healthy(3, silent), action: deleteNode, rule: rule, blames: "old"},
		{name: "is deleted before a missing server is created", given: healthy(2, replicas(3), silent), action: deleteNode, rule: rule},
		{name: "is deleted before the replacement of a deleted Machine", given: healthy(3, deleting(1, model.PhaseWaitingForPreDrain), silent), action: deleteNode, rule: rule},
		{name: "holds a rollout until it is gone", given: healthy(3, outdated(1), stuck), rule: rule, blames: "old"},
		{name: "holds a rollout without surge", given: healthy(3, outdated(1), surge(0), stuck), rule: rule, blames: "old"},
		{name: "stays while a kubelet reports", given: healthy(3, remains(model.PreviousNode{Reports: true})), rule: rule, blames: "old"},
		{name: "stays while a server may take it", given: healthy(2, replicas(3), joining(3), silent), rule: plan.JoinOneServerAtATime},
		{name: "stays while it has a member", given: healthy(3, withMember, silent, unmanaged), rule: plan.Settled},
		{name: "stays while the members are unknown", given: healthy(3, membersUnknown, silent)},
		{name: "stays without access to etcd", given: healthy(3, inaccessible, silent), rule: rule, blames: "old"},
		{
			name: "does not keep a failed server", given: healthy(3, dead(3), marked, deleting(3, model.PhaseWaitingForPreDrain), stuck),
			action: removeFailed(3),
		},
		{name: "stays with a worker", given: healthy(3, remains(model.PreviousNode{Worker: "worker-1"})), rule: plan.Settled},
		{
			name: "holds no server with a worker", given: healthy(2, replicas(3), remains(model.PreviousNode{Worker: "worker-1"})),
			action: model.CreateMachine{Purpose: model.ScaleUp},
		},
	})
}

func TestInheritedNode(t *testing.T) {
	const rule = plan.NeverAcceptInheritedNode
	run(t, []tcase{
		{name: "is never settled", given: healthy(3, inherited(3)), rule: rule, blames: "cp-3"},
		{name: "lets no outdated server go", given: healthy(4, replicas(3), outdated(1, 2, 3), inherited(4)), rule: rule, blames: "cp-4"},
		{name: "lets no outdated server go without surge", given: healthy(3, surge(0), outdated(1, 2), inherited(3)), rule: rule, blames: "cp-3"},
		{name: "is named before the server has joined", given: healthy(2, replicas(3), joining(3), inherited(3)), rule: rule, blames: "cp-3"},
		{
			name: "replaces no deleted server", given: healthy(4, replicas(3), deleting(1, model.PhaseWaitingForPreDrain), inherited(4)),
			rule: plan.ReplacementBeforeDrain, blames: "cp-4",
		},
		{name: "keeps no missing server from being created", given: healthy(2, replicas(3), inherited(2)), action: model.CreateMachine{Purpose: model.ScaleUp}},
		{
			name: "leaves with a Machine that has not joined", given: healthy(3, joining(4), inherited(4), deleting(4, model.PhaseWaitingForPreDrain)),
			action: model.ReleasePreDrainHook{Machine: "cp-4"},
		},
	})
}
