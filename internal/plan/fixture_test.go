package plan_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/forecasttest"
)

var now = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func ago(d time.Duration) time.Time { return now.Add(-d) }

// change alters an observation; tests are made of a healthy control plane and the
// changes that matter.
type change func(*model.Observation)

// healthy is a settled control plane with n servers cp-1 … cp-n, all up to
// date, all voters, cp-1 leading.
func healthy(n int, changes ...change) model.Observation {
	s := model.Observation{
		Now: now,
		ControlPlane: model.ControlPlane{
			Namespace: "demo", Name: "cp", Replicas: n, MaxSurge: 1, Version: "v1.36.3+rke2r2", Initialized: true,
			ExcludeFromLoadBalancers: true, LoadBalancerSettle: 10 * time.Second,
		},
		Cluster: model.Cluster{
			Name: "demo", InfrastructureReady: true, Endpoint: "10.0.0.1:6443", TemplateName: "LabMachineTemplate demo/cp",
			Template: model.Known(true, now), Certificates: model.Known(true, now), Registration: model.Known(true, now),
			BootstrapData:       model.Known(true, now),
			RegistrationAddress: "10.0.0.1:9345",
		},
		Etcd: model.Etcd{Members: model.Known([]model.Member{}, now)},
	}
	for i := 1; i <= n; i++ {
		addServer(&s, i)
	}
	if n > 0 {
		s.Etcd.Members.Value[0].Leader = true
	}
	for _, c := range changes {
		c(&s)
	}
	return s
}

func addServer(s *model.Observation, i int) {
	name := fmt.Sprintf("cp-%d", i)
	s.Machines = append(s.Machines, model.Machine{
		Name: name, Created: ago(time.Duration(100-i) * time.Hour), SeenFor: time.Hour, PreDrainHook: true, PreTerminateHook: true,
		InfrastructureReady: true, InfrastructureGone: model.Known(false, now), NodeName: "node-" + name,
		Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue}, now),
	})
	s.Etcd.Members.Value = append(s.Etcd.Members.Value, model.Member{
		ID: uint64(i), Name: "node-" + name + "-0000000a", Machine: name, Answers: model.Known(true, now), NodeReady: model.ConditionTrue,
	})
}

// machine alters one Machine.
func machine(i int, f func(*model.Machine)) change {
	return func(s *model.Observation) { f(&s.Machines[i-1]) }
}

// member alters one etcd member.
func member(i int, f func(*model.Member)) change {
	return func(s *model.Observation) { f(&s.Etcd.Members.Value[i-1]) }
}

// deleting marks a Machine as being deleted in a phase; from the drain on our
// pre-drain hook is released.
func deleting(i int, p model.Phase) change {
	return machine(i, func(m *model.Machine) {
		m.Deleting, m.DeletingSince, m.Phase, m.PhaseSince = true, ago(time.Minute), p, ago(time.Second)
		switch p {
		case model.PhaseDraining, model.PhaseWaitingForVolumes, model.PhaseWaitingForPreTerm:
			m.PreDrainHook = false
		}
	})
}

func outdated(is ...int) change {
	return func(s *model.Observation) {
		for _, i := range is {
			s.Machines[i-1].Outdated = []string{"version v1.36.3+rke2r1, desired v1.36.3+rke2r2"}
		}
	}
}

func replicas(n int) change { return func(s *model.Observation) { s.ControlPlane.Replicas = n } }
func surge(n int) change    { return func(s *model.Observation) { s.ControlPlane.MaxSurge = n } }

// dead makes a server's etcd and Node silent for a long time.
func dead(i int) change {
	return func(s *model.Observation) {
		s.Etcd.Members.Value[i-1].Answers = model.Known(false, now)
		s.Etcd.Members.Value[i-1].NodeReady = model.ConditionFalse
		s.Machines[i-1].Node.Value.Ready = model.ConditionUnknown
		s.Machines[i-1].UnreachableFor = 5 * time.Minute
	}
}

// silent makes only the etcd member unreachable; its Node is fine.
func silent(i int) change {
	return member(i, func(m *model.Member) { m.Answers = model.Unknown[bool]("no answer", now) })
}

// staysSilent is a member that has been unreachable for longer than a failed request explains.
func staysSilent(i int) change {
	return func(s *model.Observation) {
		silent(i)(s)
		machine(i, func(m *model.Machine) { m.UnhealthyFor = model.FailureAfter })(s)
		member(i, func(m *model.Member) { m.SilentFor = model.FailureAfter })(s)
	}
}

func removed(id uint64) change {
	return func(s *model.Observation) {
		var rest []model.Member
		for _, m := range s.Etcd.Members.Value {
			if m.ID != id {
				rest = append(rest, m)
			}
		}
		s.Etcd.Members.Value = rest
	}
}

func membersUnknown(s *model.Observation) {
	s.Etcd.Members = model.Unknown[[]model.Member]("no voter answered", now)
}

func excluded(i int, since time.Duration) change {
	return machine(i, func(m *model.Machine) { m.Node.Value.Excluded, m.Node.Value.ExcludedFor = true, since })
}

// joining adds a server that has not joined yet.
func joining(i int) change {
	return func(s *model.Observation) {
		s.Machines = append(s.Machines, model.Machine{
			Name: fmt.Sprintf("cp-%d", i), Created: ago(time.Minute), SeenFor: time.Minute, PreDrainHook: true, PreTerminateHook: true,
			InfrastructureGone: model.Known(false, now), NodeAbsent: true,
		})
	}
}

// tcase is one row of a rule's table: an observation and the decision it must
// give, either an action or a rule that waits.
type tcase struct {
	name   string
	given  model.Observation
	action model.Action // nil when it must wait
	rule   string       // the rule that must decide; checked when not empty
	blames string       // name of a blocker that must be among the waits
}

func run(t *testing.T, cases []tcase) {
	t.Helper()
	for _, tc := range cases {
		t.Run(tc.name, func(t *testing.T) {
			d := plan.Decide(tc.given)
			if d.Action != tc.action {
				t.Errorf("action = %#v, want %#v (rule %s, waits %+v)", d.Action, tc.action, d.Rule, d.Waits)
			}
			if tc.rule != "" && d.Rule != tc.rule {
				t.Errorf("rule = %s, want %s (%+v)", d.Rule, tc.rule, d.Waits)
			}
			if tc.action == nil && tc.rule != plan.Settled && len(d.Waits) == 0 {
				t.Errorf("neither action nor wait")
			}
			checkWaits(t, d)
			if problem := forecasttest.Disagreement(tc.given); problem != "" {
				t.Error(problem)
			}
			if tc.blames != "" && !blames(d, tc.blames) {
				t.Errorf("no wait blames %q: %+v", tc.blames, d.Waits)
			}
			if again := plan.Decide(tc.given); fmt.Sprint(again) != fmt.Sprint(d) {
				t.Errorf("second decision differs: %+v", again)
			}
		})
	}
}

// checkWaits holds every wait to invariant I10: it names rule, message and
// blocker.
func checkWaits(t *testing.T, d model.Decision) {
	t.Helper()
	for _, w := range d.Waits {
		if w.Rule == "" || w.Message == "" || len(w.Blockers) == 0 {
			t.Errorf("incomplete wait: %+v", w)
		}
		checkRemedies(t, w)
		for _, b := range w.Blockers {
			if b.Kind == "" || b.Name == "" || b.Unblock == "" {
				t.Errorf("incomplete blocker %+v of %q", b, w.Message)
			}
		}
	}
}

func blames(d model.Decision, name string) bool {
	for _, w := range d.Waits {
		for _, b := range w.Blockers {
			if b.Name == name {
				return true
			}
		}
	}
	return false
}

// removeFailed removes the member of a server that is unreachable (see dead).
func removeFailed(i int) model.Action {
	return model.RemoveMember{
		Member: uint64(i), Precondition: model.HostFailed, Why: "neither its Node nor its etcd member has responded for 5m0s",
		Name: fmt.Sprintf("node-cp-%d-0000000a", i), Machine: fmt.Sprintf("cp-%d", i),
	}
}

var deleteAll = model.DeleteMachine{Machine: "cp-1", All: true, Why: "the control plane is being deleted"}

// unmanaged declares all servers without a Machine as the user's own.
func unmanaged(s *model.Observation) {
	s.ControlPlane.UnmanagedServers = slices.Clone(s.ControlPlane.ForeignMachines)
	for _, m := range s.Etcd.Members.Value {
		if m.Machine == "" {
			s.ControlPlane.UnmanagedServers = append(s.ControlPlane.UnmanagedServers, m.Name)
		}
	}
}
