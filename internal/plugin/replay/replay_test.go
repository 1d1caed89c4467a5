package replay

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

// observed is one observation of a story.
type observed struct {
	seen     model.Observation
	decision model.Decision
	done     bool
}

// observe lets Drover decide and act once.
func observe(t *testing.T, s *storytest.Stage) observed {
	t.Helper()
	seen := s.Observation()
	d, done, err := s.Drover()
	if err != nil {
		t.Fatal(err)
	}
	return observed{seen, d, done}
}

// record plays a story until the control plane matches the spec, with an
// observation every few steps. Actions of users come first.
func record(t *testing.T, o environment.Start, every int, users ...environment.Kind) []observed {
	t.Helper()
	s := storytest.NewStage(o)
	for _, kind := range users {
		if err := s.Apply(environment.Step{Kind: kind, Server: -1}); err != nil {
			t.Fatal(err)
		}
	}
	var out []observed
	for range 400 {
		now := observe(t, s)
		out = append(out, now)
		if d := now.decision; s.Reached() && (d.Settled() || (d.Action != nil && environment.InstructionOf(d.Action).Verb == environment.Finish)) {
			return out
		}
		for range every {
			steps, _ := s.Steps()
			for _, st := range steps {
				if st.Progress() {
					if err := s.Apply(st); err != nil {
						t.Fatal(err)
					}
					break
				}
			}
		}
	}
	t.Fatal("it does not end")
	return nil
}

func replay(all []observed) error { return replayWith(environment.Budget{}, all) }

func replayWith(may environment.Budget, all []observed) error {
	r := New(may)
	for _, x := range all {
		if err := r.Next(x.seen, x.decision, x.done, !x.done); err != nil {
			return err
		}
	}
	return nil
}

func TestReplayFollowsAnUpgrade(t *testing.T) {
	for _, o := range []environment.Start{{Servers: 1, Surge: 1}, {Servers: 3, Surge: 1}, {Servers: 3, Surge: 0}, {Servers: 3, Surge: 1, Empty: true}} {
		for every := 1; every <= 3; every++ {
			if err := replay(record(t, o, every)); err != nil {
				t.Errorf("%d servers, maxSurge %d, every %d steps: %v", o.Servers, o.Surge, every, err)
			}
		}
	}
}

// Machines of a deleted control plane disappear several at a time, and soon
// nothing can be read any more.
func TestReplayFollowsADeletion(t *testing.T) {
	o := environment.Start{Servers: 3, Surge: 1, AtRest: true}
	o.Budget[environment.WholeDelete] = 1
	for every := 1; every <= 12; every += 4 {
		if err := replayWith(o.Budget, record(t, o, every, environment.UserDeletesAll)); err != nil {
			t.Errorf("every %d steps: %v", every, err)
		}
	}
}

// A Machine of another provider lacks Drover's hooks. The planner restores the
// hooks one Machine after the other, and upkeep restores all.
func TestReplayFollowsUpkeep(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	foreign := all[0].seen
	foreign.Machines = slices.Clone(foreign.Machines)
	for i := range foreign.Machines {
		foreign.Machines[i].PreDrainHook = false
	}
	first := observed{seen: foreign, decision: plan.Decide(foreign), done: true}
	if err := replay(append([]observed{first}, all...)); err != nil {
		t.Error(err)
	}
}

// A manager that starts beside a running control plane sees the Machines first
// and the members later.
func TestReplayBeginsWithWhatCanBeSeen(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	blind := all[0].seen
	blind.Machines = slices.Clone(blind.Machines)
	for i := range blind.Machines {
		blind.Machines[i].Node = model.Unknown[model.Node]("no connection yet", environment.Now)
	}
	blind.Etcd.Members = model.Unknown[[]model.Member]("no connection yet", environment.Now)
	first := observed{seen: blind, decision: plan.Decide(blind)}
	if err := replay(append([]observed{first}, all...)); err != nil {
		t.Error(err)
	}
}

// Observations without access to etcd are skipped at the beginning. Later, such
// an observation ends the replay.
func TestReplayBeginsWhenEtcdIsOpened(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	hidden := all[0].seen
	hidden.ControlPlane.Datastore = model.Inaccessible
	hidden.Etcd.Members = model.Unknown[[]model.Member]("no Secret holds etcd's certificate authorities", environment.Now)
	closed := observed{seen: hidden, decision: plan.Decide(hidden)}
	if err := replay(append([]observed{closed, closed}, all...)); err != nil {
		t.Error(err)
	}
	if err := replay([]observed{all[0], closed}); !errors.Is(err, environment.ErrNotModelled) {
		t.Errorf("got %v", err)
	}
}

// The Machine controller may find the first Node before Drover has reached the
// API server.
func TestReplayFollowsANodeThatCoreFoundFirst(t *testing.T) {
	s := storytest.NewStage(environment.Start{Servers: 1, Surge: 1, Empty: true})
	if err := s.Run("Node cp-1 registers", 20, func(string) {}); err != nil {
		t.Fatal(err)
	}
	if w := s.World; w.Initialized || !w.Servers[0].NodeRef {
		t.Errorf("initialized %t, server %s", w.Initialized, w.Servers[0])
	}
}

// A server may join before its Machine has addresses, by which the learner is
// matched. The learner belongs to the only such Machine. With two such
// Machines, the replay ends with a Gap.
func TestReplayFollowsAServerThatJoinsEarly(t *testing.T) {
	early := func(others int) []observed {
		all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
		at := slices.IndexFunc(all, func(x observed) bool {
			return slices.ContainsFunc(x.seen.Etcd.Members.Value, func(m model.Member) bool { return !m.Started() })
		})
		members := all[at].seen.Etcd.Members.Value
		joiner := members[slices.IndexFunc(members, func(m model.Member) bool { return !m.Started() })].Machine
		for i := range all[:at+1] {
			all[i].seen = unreported(all[i].seen, joiner)
		}
		s := &all[at].seen
		for i := range others {
			m, _ := s.MachineByName(joiner)
			m.Name = []string{"x", "y"}[i]
			s.Machines = append(s.Machines, m)
		}
		all[at].decision, all[at].done = plan.Decide(*s), false
		return all
	}
	if err := replayWith(environment.BudgetOf(environment.EarlyStart), early(0)); err != nil {
		t.Error(err)
	}
	if err := replayWith(environment.BudgetOf(environment.EarlyStart), early(1)); !IsGap(err) {
		t.Errorf("two Machines that it may be of: %v", err)
	}
}

// unreported returns the Observation as long as the infrastructure provider has
// not reported a host.
func unreported(s model.Observation, machine string) model.Observation {
	s.Machines, s.Etcd.Members.Value = slices.Clone(s.Machines), slices.Clone(s.Etcd.Members.Value)
	for i := range s.Machines {
		if m := &s.Machines[i]; m.Name == machine {
			m.InfrastructureReady, m.Addresses = false, nil
		}
	}
	for i := range s.Etcd.Members.Value {
		if m := &s.Etcd.Members.Value[i]; m.Machine == machine && !m.Started() {
			m.Machine = ""
		}
	}
	return s
}

// A deleted infrastructure machine can't be compared with its template: the
// leaving server does not look outdated.
func TestReplayDoesNotAskWhetherADeletedServerIsOutdated(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	changed := 0
	for i := range all {
		s := &all[i].seen
		s.Machines = slices.Clone(s.Machines)
		for k := range s.Machines {
			if m := &s.Machines[k]; m.Phase == model.PhaseDeletingNode {
				m.Outdated = nil
				changed++
			}
		}
	}
	if err := replay(all); err != nil || changed == 0 {
		t.Errorf("%d changed: %v", changed, err)
	}
}

// An impossible change is a Gap.
func TestReplayFindsWhatTheModelCanNotDo(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	for name, tc := range map[string]struct {
		change func(s *model.Observation)
		want   string
	}{
		"a member vanishes from a server that is drained": {func(s *model.Observation) {
			for _, m := range s.Machines {
				if m.Phase == model.PhaseDraining {
					s.Etcd.Members.Value = withoutMemberOf(s.Etcd.Members.Value, m.Name)
				}
			}
		}, "the model can't get from"},
		"a Machine appears without an action": {func(s *model.Observation) {
			extra := s.Machines[0]
			extra.Name, extra.UID = "cp-99", "cp-99"
			s.Machines = append(s.Machines, extra)
		}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := New(environment.Budget{})
			for _, x := range all {
				tc.change(&x.seen)
				x.decision = plan.Decide(x.seen)
				if err := r.Next(x.seen, x.decision, x.done && x.decision.Action != nil, true); err != nil {
					if !IsGap(err) || !strings.Contains(err.Error(), tc.want) {
						t.Fatalf("%v, want %q", err, tc.want)
					}
					return
				}
			}
			t.Fatal("no Gap")
		})
	}
}

func withoutMemberOf(members []model.Member, machine string) []model.Member {
	var rest []model.Member
	for _, m := range members {
		if m.Machine != machine {
			rest = append(rest, m)
		}
	}
	return rest
}

// A decision that the planner would not make today is a Gap.
func TestReplayReportsAnotherDecision(t *testing.T) {
	x := record(t, environment.Start{Servers: 3, Surge: 1}, 1)[0]
	x.decision.Rule = "another_rule"
	if err := replay([]observed{x}); !IsGap(err) || !strings.Contains(err.Error(), "would decide otherwise today") {
		t.Errorf("error %v", err)
	}
}

// An annotation, or a condition that the model does not know, lets a MachineHealthCheck mark a server that works.
func TestReplayFollowsAMarkOnAHealthyServer(t *testing.T) {
	for _, servers := range []int{1, 3} {
		before := observe(t, storytest.NewStage(environment.Start{Servers: servers, Surge: 1, AtRest: true}))
		seen := before.seen
		seen.Machines = slices.Clone(seen.Machines)
		seen.Machines[0].Unhealthy = &model.RemediationRequest{}
		if err := replay([]observed{before, {seen: seen, decision: plan.Decide(seen)}, before}); err != nil {
			t.Errorf("%d servers: %v", servers, err)
		}
	}
}
