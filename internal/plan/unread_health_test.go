package plan_test

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func podsUnread(s *model.Observation) {
	for i := range s.Machines {
		s.Machines[i].Components = map[string]model.Fact[bool]{"kube-apiserver": model.Unknown[bool]("the connection was closed", now)}
	}
}

func nodesUnread(s *model.Observation) {
	for i := range s.Machines {
		s.Machines[i].Node = model.Unknown[model.Node]("the connection was closed", now)
	}
}

func TestFailedReadCostsNoMachine(t *testing.T) {
	held, drained := deleting(1, model.PhaseWaitingForPreDrain), deleting(1, model.PhaseWaitingForPreTerm)
	longOutage := func(s *model.Observation) { s.Cluster.EndpointOutage = &model.EndpointOutage{For: time.Hour} }
	stuck := func(more ...change) model.Observation {
		return inPlace(3, append([]change{changed(1, 3), switching(2), overdue(2), undesired(2)}, more...)...)
	}
	networkFails := func(i int) change {
		return machine(i, func(m *model.Machine) { m.Node.Value.Ready = model.ConditionFalse })
	}
	othersAreRead := func(s *model.Observation) { s.Machines[1].Components, s.Machines[2].Components = nil, nil }
	superseded := machine(2, func(m *model.Machine) { m.Superseded = true })
	ownPodsUnread := machine(1, func(m *model.Machine) {
		m.Components = map[string]model.Fact[bool]{"kube-proxy": model.Unknown[bool]("timeout", now)}
	})
	staysUnread := machine(1, func(m *model.Machine) { m.UnreadFor = model.FailureAfter })
	oldProblem := machine(1, func(m *model.Machine) { m.UnhealthyFor = time.Hour })
	rescue := model.CreateMachine{Purpose: model.Rescue}
	run(t, []tcase{
		{name: "before the drain", given: healthy(3, surge(0), held, podsUnread), rule: plan.ReplacementBeforeDrain, blames: "cp-2"},
		{name: "after the drain", given: healthy(3, surge(0), drained, podsUnread), rule: plan.KeepQuorum, blames: "cp-2"},
		{name: "external datastore", given: healthy(3, external, surge(0), held, nodesUnread), rule: plan.ReplacementBeforeDrain, blames: "cp-2"},
		{name: "but not in a long outage", given: healthy(3, external, surge(0), held, nodesUnread, longOutage), action: rescue},
		{name: "what may be the last API server", given: healthy(3, surge(0), held, networkFails(1), podsUnread), rule: plan.ReplacementBeforeDrain},
		{
			name: "the others are not Ready, either", given: healthy(3, surge(0), held, networkFails(1), networkFails(2), networkFails(3), podsUnread),
			rule: plan.ReplacementBeforeDrain, blames: "cp-2",
		},
		{name: "a deleted server misses a request", given: healthy(3, held, excluded(1, time.Minute), silent(1)), rule: plan.ReplacementBeforeDrain, blames: "cp-1"},
		{name: "a server that may be healthy is named", given: healthy(3, surge(0), held, networkFails(2), podsUnread), blames: "cp-3"},
		{name: "a staying server is named", given: healthy(5, replicas(3), held, deleting(2, model.PhaseWaitingForPreDrain), podsUnread), blames: "cp-3"},
		{name: "a marked server does not wait for itself", given: healthy(3, marked(1), podsUnread, othersAreRead), action: remediate("1", 0)},
		{name: "a marked server misses a request", given: healthy(3, marked(1), silent(1), notReady(2))},
		{name: "a marked server beside a worse one", given: healthy(3, marked(1), podsUnread, notReady(2))},
		{name: "a reverted server may not be back", given: inPlace(3, at(2, model.StepSwitch, model.ChangeReverted), podsUnread)},
		{name: "a superseded server may not run", given: healthy(2, replicas(1), outdated(2), staysSilent(2), superseded, podsUnread)},
		{name: "an overdue restart", given: stuck(podsUnread), rule: plan.WaitForOverdueRestart},
		{name: "its member misses a request", given: stuck(silent(2)), rule: plan.WaitForOverdueRestart},
		{
			name: "its member stays unreachable", given: stuck(staysSilent(2)),
			action: model.DeleteMachine{Machine: "cp-2", Why: "the server has not come back from a change that is no longer desired"},
		},
		{
			name: "the leaving server may be unhealthy too", given: healthy(3, surge(0), held, crashing(2, "kube-scheduler"), crashing(3, "kube-scheduler"), ownPodsUnread),
			rule: plan.ReplacementBeforeDrain, blames: "cp-1",
		},
		{name: "the only server is marked", given: healthy(1, external, singleServer, marked(1), nodesUnread)},
		{name: "one of three is marked", given: healthy(3, external, singleServer, marked(1), nodesUnread)},
		{name: "the only server stays unread", given: healthy(1, external, singleServer, marked(1), nodesUnread, staysUnread), action: remediate("1", 0)},
		{
			name: "an old problem is no silence of the member", given: healthy(3, held, excluded(1, time.Minute), crashing(1, "kube-scheduler"), oldProblem, silent(1)),
			rule: plan.ReplacementBeforeDrain, blames: "cp-1",
		},
		{name: "a replacement that is needed either way", given: healthy(3, held, podsUnread), action: rescue},
		{name: "servers that are known to be unhealthy", given: healthy(3, surge(0), held, podsUnread, notReady(2), notReady(3)), action: rescue},
	})
}
