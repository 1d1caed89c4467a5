package plan_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

const (
	endpoint = "10.0.0.1:6443"
	lease    = "kube-system/plndr-cp-lock"
)

var remedy = model.CreateMachine{Purpose: model.Remedy, Replaces: "cp-1"}

// holder lets kube-vip run on all servers, and one of them hold the address for an hour.
func holder(name string, changes ...func(*model.VirtualIP)) change {
	return func(s *model.Observation) {
		vip := &model.VirtualIP{Namespace: "kube-system", Lease: "plndr-cp-lock", Holder: name, HeldFor: time.Hour, Renewed: true, Duration: 5 * time.Second}
		vip.Candidates = map[string]string{}
		for _, m := range s.Machines {
			vip.Candidates[m.Name] = m.NodeName
		}
		for _, c := range changes {
			c(vip)
		}
		s.Cluster.VirtualIP = vip
	}
}

func heldFor(d time.Duration) func(*model.VirtualIP) {
	return func(v *model.VirtualIP) { v.HeldFor = d }
}

func returned(n int) func(*model.VirtualIP) { return func(v *model.VirtualIP) { v.Returns = n } }

func onlyOn(names ...string) func(*model.VirtualIP) {
	return func(v *model.VirtualIP) {
		maps.DeleteFunc(v.Candidates, func(machine, _ string) bool { return !slices.Contains(names, machine) })
	}
}

func TestVirtualIPLeavesFirst(t *testing.T) {
	leaves := func(phase model.Phase, changes ...change) model.Observation {
		return healthy(4, append([]change{replicas(3), outdated(1, 2, 3), deleting(2, phase)}, changes...)...)
	}
	drained := func(changes ...change) model.Observation { return leaves(model.PhaseWaitingForPreTerm, changes...) }
	restarts := func(changes ...change) model.Observation {
		return inPlace(3, append([]change{announced(2), excluded(2, time.Hour)}, changes...)...)
	}
	move := func(from, to string) model.Action { return model.MoveVirtualIP{From: from, To: to} }
	apiUnread := machine(4, func(m *model.Machine) {
		m.Components = map[string]model.Fact[bool]{"kube-apiserver": model.Unknown[bool]("timeout", now)}
	})
	unrenewed := func(v *model.VirtualIP) { v.Renewed = false }
	isBarePod := func(v *model.VirtualIP) { v.Unmanaged = []string{"cp-2"} }
	stranger := func(v *model.VirtualIP) { v.Identity = "host-7" }
	undrained := func(changes ...change) model.Observation { return leaves(model.PhaseWaitingForPreDrain, changes...) }
	unread := func(s *model.Observation) {
		s.Cluster.VirtualIP = &model.VirtualIP{Problem: "timeout", HeldFor: time.Hour}
	}
	removal, restart := model.RequestMemberRemoval{Machine: "cp-2", Member: 2}, model.RestartServer{Machine: "cp-2"}
	const waits, keeps = "wait_for_virtual_ip", "keep_virtual_ip_during_drain"
	run(t, []tcase{
		{name: "to the server that stays the longest", given: leaves(model.PhaseWaitingForPreDrain, holder("cp-2")), action: move("cp-2", "cp-4")},
		{name: "not to a server without kube-vip", given: drained(holder("cp-2", onlyOn("cp-2", "cp-3"))), action: move("cp-2", "cp-3")},
		{name: "not to a server without an API", given: drained(holder("cp-2"), crashing(4, "kube-apiserver")), action: move("cp-2", "cp-1")},
		{name: "not to a server whose API server is unread", given: drained(holder("cp-2"), apiUnread), action: move("cp-2", "cp-1")},
		{name: "to another server after a return", given: drained(holder("cp-2", returned(1))), action: move("cp-2", "cp-1")},
		{name: "again after the removal", given: leaves(model.PhaseDeletingInfra, holder("cp-2"), removed(2)), action: move("cp-2", "cp-4")},
		{name: "the previous holder still has the address", given: drained(holder("cp-4", heldFor(4*time.Second))), rule: waits, blames: lease},
		{name: "the previous holder has dropped the address", given: drained(holder("cp-4", heldFor(5*time.Second))), action: removal},
		{name: "the new holder has not taken the address", given: drained(holder("cp-4", heldFor(14*time.Second), unrenewed)), rule: waits},
		{name: "no kube-vip takes the address", given: drained(holder("cp-4", heldFor(15*time.Second), unrenewed)), action: removal},
		{name: "no heir", given: drained(holder("cp-2", onlyOn("cp-2"))), rule: waits, blames: lease},
		{name: "no heir, and no API to keep", given: drained(holder("cp-2", onlyOn("cp-2")), crashing(2, "kube-apiserver")), action: removal},
		{name: "the address always returns", given: drained(holder("cp-2", returned(3))), rule: waits, blames: lease},
		{name: "the Lease is unknown", given: drained(unread), rule: waits},
		{name: "a drain would delete the only kube-vip", given: undrained(holder("cp-2", onlyOn("cp-2"), isBarePod)), rule: keeps},
		{name: "also without a holder", given: undrained(holder("", onlyOn("cp-2"), isBarePod)), rule: keeps},
		{name: "also while it restarts", given: undrained(holder("", onlyOn(), isBarePod)), rule: keeps},
		{name: "also if the pods are unknown", given: undrained(unread), rule: keeps},
		{name: "another kube-vip has taken over", given: undrained(holder("cp-4", isBarePod)), action: model.ExcludeFromLoadBalancers{Machine: "cp-2"}},
		{name: "the holder may be the leaving server", given: drained(holder("", stranger)), rule: waits, blames: lease},
		{name: "a restart needs no known holder", given: restarts(holder("", stranger)), action: restart},
		{name: "in an urgent rotation", given: rotating(3, ofToken, model.RotationRestart, announced(2), holder("cp-2")), action: move("cp-2", "cp-1")},
		{name: "an urgent rotation waits for the drop", given: rotating(3, ofToken, model.RotationRestart, announced(2), holder("cp-1", heldFor(0))), rule: waits},
		{name: "before a restart", given: restarts(holder("cp-2")), action: move("cp-2", "cp-1")},
		{name: "a restart waits for the drop", given: restarts(holder("cp-1", heldFor(time.Second))), rule: waits},
		{name: "a restart after the drop", given: restarts(holder("cp-1")), action: restart},
		{name: "a restart needs no heir", given: restarts(holder("cp-2", onlyOn("cp-2"))), action: restart},
		{name: "again during the restart", given: inPlace(3, switching(2), holder("cp-2")), action: move("cp-2", "cp-1")},
	})
	for _, s := range []model.Observation{drained(unread), drained(holder("", stranger)), drained(holder("cp-2", returned(3))), drained(holder("cp-2", onlyOn("cp-2")))} {
		if w := plan.Decide(s).Waits[0]; !w.NeedsOperator {
			t.Errorf("needs no operator: %+v", w)
		}
	}
}

func TestVirtualIPIsFollowedUntilTheHostIsGone(t *testing.T) {
	d := plan.Decide(healthy(4, replicas(3), deleting(2, model.PhaseDeletingInfra), removed(2), holder("cp-4")))
	if d.Rule != "wait_for_host_deletion" || d.Waits[0].Recheck != 2*time.Second {
		t.Errorf("%+v", d)
	}
}

func outage(o model.EndpointOutage) change {
	return func(s *model.Observation) { s.Cluster.EndpointOutage = &o }
}

// allDeleted is the state in which the Machine controller skips the drains.
func allDeleted(s *model.Observation) {
	for i := range s.Machines {
		m := &s.Machines[i]
		m.Deleting, m.DeletingSince, m.Phase, m.DrainSkipped = true, ago(time.Hour), model.PhaseWaitingForPreTerm, true
	}
}

func TestRepairsNeedNoEndpoint(t *testing.T) {
	detour := outage(model.EndpointOutage{Through: "cp-1", For: time.Hour})
	rescue := model.CreateMachine{Purpose: model.Rescue}
	run(t, []tcase{
		{name: "the only Machine is deleted", given: healthy(1, allDeleted, detour), action: rescue},
		{name: "all Machines are deleted", given: healthy(3, allDeleted, detour), action: rescue},
		{
			name: "the deleted Machine is paused", given: healthy(1, allDeleted, detour, machine(1, func(m *model.Machine) { m.Paused = true })),
			action: model.CreateMachine{Purpose: model.ScaleUp},
		},
		{
			name: "a removal is confirmed", given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreTerm), removed(2), detour),
			action: model.ReleasePreTerminateHook{Machine: "cp-2"},
		},
		{
			name: "no drain begins", given: healthy(4, replicas(3), deleting(2, model.PhaseWaitingForPreDrain), excluded(2, time.Hour), detour),
			rule: "wait_for_endpoint", blames: endpoint,
		},
		{name: "no rollout continues", given: healthy(3, outdated(1, 2, 3), detour), rule: "wait_for_endpoint", blames: endpoint},
	})
}

func TestMissingRouteNeedsAnOperator(t *testing.T) {
	noRoute := func(d time.Duration) change { return outage(model.EndpointOutage{Problem: "10.0.0.7:6443", For: d}) }
	for name, tc := range map[string]struct {
		given model.Observation
		want  bool
	}{
		"the only Machine is deleted": {healthy(1, allDeleted, apiDown, noRoute(0)), true},
		"all Machines are deleted":    {healthy(3, allDeleted, apiDown, noRoute(0)), true},
		"a replacement boots":         {healthy(1, allDeleted, apiDown, joining(2), noRoute(time.Hour)), false},
		"a short outage":              {healthy(3, deleting(2, model.PhaseWaitingForPreTerm), apiDown, noRoute(time.Minute)), false},
		"an external datastore":       {healthy(4, replicas(3), external, deleting(2, model.PhaseWaitingForPreDrain), apiDown, noRoute(time.Hour)), true},
		"a long outage":               {healthy(3, deleting(2, model.PhaseWaitingForPreTerm), apiDown, noRoute(model.FailureAfter)), true},
	} {
		d := plan.Decide(tc.given)
		if d.Action != nil || d.Waits[0].NeedsOperator != tc.want || !blames(d, endpoint) || !strings.Contains(d.Waits[0].Message, "10.0.0.7:6443") {
			t.Errorf("%s: %+v", name, d)
		}
	}
}

func TestOnlyServerIsReplacedBeforeItsDeletion(t *testing.T) {
	ill := func(s *model.Observation) {
		singleServer(s)
		marked(1)(s)
		crashing(1, "kube-scheduler")(s)
	}
	run(t, []tcase{
		{name: "the replacement is created", given: healthy(1, ill), action: remedy},
		{name: "also without surge", given: healthy(1, surge(0), ill), action: remedy},
		{name: "a rotation that allows no join goes on", given: rotating(1, ofToken, model.RotationRestart, ill), action: model.AnnounceRestart{Machine: "cp-1"}},
		{name: "an announced restart goes on", given: rotating(1, ofToken, model.RotationRestart, ill, announced(1)), action: model.RestartServer{Machine: "cp-1"}},
		{name: "the replacement is no surplus", given: healthy(1, ill, joining(2)), rule: "join_one_server_at_a_time"},
		{name: "the replacement has joined", given: healthy(2, replicas(1), ill), action: remediate("1", 0)},
		{
			name: "the server has recovered", given: healthy(1, singleServer, joining(2)),
			action: model.DeleteMachine{Machine: "cp-2", Why: "there are more servers than desired"},
		},
	})
}
