package plan_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// A host that was deleted while it joins can become a voter between its release
// and its end.
func TestJoinerIsLetInFirst(t *testing.T) {
	joiner := func(n int, age time.Duration, changes ...change) model.Observation {
		s := healthy(n, append([]change{joining(n + 1)}, changes...)...)
		m := &s.Machines[n]
		m.InfrastructureReady, m.SeenFor = true, age
		deleting(n+1, model.PhaseWaitingForPreTerm)(&s)
		return s
	}
	release := func(name string) model.Action { return model.ReleasePreTerminateHook{Machine: name} }
	run(t, []tcase{
		{name: "beside a single voter it is held", given: joiner(1, time.Minute), rule: "wait_for_join_before_release", blames: "cp-2"},
		{name: "but not for ever", given: joiner(1, model.JoinTime), action: release("cp-2")},
		{name: "two voters could lose it again", given: joiner(2, time.Minute, replicas(2)), action: release("cp-3")},
		{name: "not if one of three can't be asked", given: joiner(3, time.Minute, silent(2)), rule: "wait_for_join_before_release"},
		{
			name: "nor can one that is gone",
			given: joiner(1, time.Minute, machine(2, func(m *model.Machine) {
				m.InfrastructureGone = model.Known(true, now)
			})),
			action: release("cp-2"),
		},
		{
			name: "not while RKE2 removes another member, which would be lost, too",
			given: joiner(3, time.Minute, machine(2, func(m *model.Machine) {
				m.Node.Value.RemovalRequested, m.Node.Value.RemovalRequestedFor = true, time.Second/2
			})),
			rule: "wait_for_join_before_release", blames: "node-cp-2",
		},
		{name: "a host may run before anybody reports it", given: joiner(1, time.Minute, machine(2, unreported)), rule: "wait_for_join_before_release", blames: "cp-2"},
		{name: "but not join for ever", given: joiner(1, model.JoinTime, machine(2, unreported)), action: release("cp-2")},
	})
}

func unreported(m *model.Machine) { m.InfrastructureReady, m.Addresses = false, nil }

// A member has no name until it has started. A Machine that is deleted in these
// moments may own the member.
func TestUnstartedMemberHoldsJoiner(t *testing.T) {
	deleted := func(seen time.Duration, name string) model.Observation {
		return healthy(3, joining(4), machine(4, func(m *model.Machine) { m.SeenFor = seen }), deleting(4, model.PhaseWaitingForPreTerm), func(s *model.Observation) {
			s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{
				ID: 9, Name: name, Learner: true, PeerURLs: []string{"https://10.0.0.4:2380"}, Answers: model.Unknown[bool]("not started", now),
			})
		})
	}
	release := model.ReleasePreTerminateHook{Machine: "cp-4"}
	run(t, []tcase{
		{name: "held", given: deleted(time.Minute, ""), rule: "wait_for_join_before_release", blames: "unnamed member at https://10.0.0.4:2380"},
		{name: "but not for ever", given: deleted(model.JoinTime, ""), action: release},
		{name: "a member with a name would be known", given: deleted(time.Minute, "stranger-0000000a"), action: release},
	})
}
