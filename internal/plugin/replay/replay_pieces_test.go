package replay

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

// Nodes and members are read one after the other. A step in between shows in
// one of the two sources.
func TestReplayFollowsWhatWasReadInPieces(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	members := func(x observed) int { return len(x.seen.Etcd.Members.Value) }
	tried := 0
	for i := 1; i < len(all); i++ {
		before, after := all[i-1], all[i]
		if before.done || members(before) == members(after) {
			continue
		}
		tried++
		mixed := before
		mixed.seen.Etcd = after.seen.Etcd
		mixed.decision = plan.Decide(mixed.seen)
		if err := replay(slices.Concat(all[:i], []observed{mixed}, all[i:])); err != nil {
			t.Errorf("before observation %d: %v", i, err)
		}
	}
	if tried == 0 {
		t.Error("no member came or went")
	}
}

// lookAgain returns an observation without an action, and the next observation
// with other members.
func lookAgain(first observed, change func(*model.Member)) (quiet, after observed) {
	quiet, after = first, first
	quiet.done = false
	after.seen.Etcd.Members.Value = slices.Clone(first.seen.Etcd.Members.Value)
	for i := range after.seen.Etcd.Members.Value {
		change(&after.seen.Etcd.Members.Value[i])
	}
	after.decision, after.done = plan.Decide(after.seen), false
	return quiet, after
}

// A busy etcd may elect a new leader without a failure.
func TestReplayFollowsAnElection(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	quiet, leaderless := lookAgain(all[0], func(m *model.Member) { m.Leader, m.Answers = false, model.Known(false, environment.Now) })
	if err := replay(append([]observed{quiet, leaderless}, all...)); err != nil {
		t.Error(err)
	}
}

// A member on a busy host may miss a deadline.
func TestReplayFollowsAMemberThatIsLateOnce(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	i := slices.IndexFunc(all[0].seen.Etcd.Members.Value, func(m model.Member) bool { return !m.Leader })
	id := all[0].seen.Etcd.Members.Value[i].ID
	quiet, late := lookAgain(all[0], func(m *model.Member) {
		if m.ID == id {
			m.Answers = model.Known(false, environment.Now)
		}
	})
	if err := replay(append([]observed{quiet, late}, all...)); err != nil {
		t.Error(err)
	}
}

// RKE2's supervisor lists members without leader and status. That is no sign of
// a failure.
func TestReplayFollowsAListOfTheSupervisor(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	first, listed := lookAgain(all[0], func(m *model.Member) {
		m.Leader, m.Answers = false, model.Unknown[bool]("there is no way to it", environment.Now)
	})
	r := New(environment.BudgetOf(environment.HostFailure))
	for _, x := range []observed{first, listed} {
		if err := r.Next(x.seen, x.decision, x.done, !x.done); err != nil {
			t.Fatal(err)
		}
	}
	if !slices.ContainsFunc(r.worlds, func(w environment.World) bool { return w.Leader() >= 0 && w.FaultsLeft[environment.HostFailure] == 1 }) {
		t.Errorf("every one of %d Worlds has a failed host or no leader", len(r.worlds))
	}
}

// The Machine controller deletes a Node some time before its Machine is gone.
func TestReplayFollowsANodeThatGoesBeforeItsMachine(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1}, 1)
	for i, o := range all {
		m := slices.IndexFunc(o.seen.Machines, func(m model.Machine) bool { return m.Phase == model.PhaseDeletingNode })
		if m < 0 {
			continue
		}
		gone := o
		gone.seen.Machines = slices.Clone(o.seen.Machines)
		gone.seen.Machines[m].Node = model.Known(model.Node{}, environment.Now)
		gone.decision = plan.Decide(gone.seen)
		if err := replay(slices.Insert(slices.Clone(all), i+1, gone, gone)); err != nil {
			t.Error(err)
		}
		return
	}
	t.Fatal("no server left")
}

// The Machine controller stops at the first hook of a Machine whose Node was
// just found, and sets status.nodeRef a moment later.
func TestReplayFollowsANodeThatIsToldOfLater(t *testing.T) {
	s := storytest.NewStage(environment.Start{Servers: 3, Surge: 1, Budget: environment.BudgetOf(environment.UserDelete)})
	all := []observed{observe(t, s)}
	for _, happens := range []string{
		"the host of cp-4 starts", "a user deletes Machine cp-4", "cp-4 joins etcd as a learner", "the etcd member of cp-4 starts",
		"the etcd member of cp-4 becomes a voter", "the Machine controller finds Node cp-4 and waits for the pre-drain hook",
	} {
		if err := s.Happens(happens); err != nil {
			t.Fatal(err)
		}
		all = append(all, observe(t, s))
	}
	last := all[len(all)-1]
	if m, _ := last.seen.MachineByName("cp-4"); m.Phase != model.PhaseWaitingForPreDrain || m.NodeName != "" || last.decision.Rule != "remove_from_load_balancers_before_drain" {
		t.Errorf("%s at %q: %s", m.Phase, m.NodeName, last.decision.Rule)
	}
	if err := replayWith(environment.BudgetOf(environment.UserDelete), all); err != nil {
		t.Error(err)
	}

	// The Node is found by the Machine's spec, which is written before the status
	// reports the host.
	if err := s.Happens("the Machine controller reports Node cp-4"); err != nil {
		t.Fatal(err)
	}
	half := observe(t, s)
	half.seen = unreported(half.seen, "cp-4")
	for i := range half.seen.Etcd.Members.Value {
		if m := &half.seen.Etcd.Members.Value[i]; m.Machine == "" {
			m.Machine, m.UnmatchedFor = "cp-4", 0
		}
	}
	if err := replayWith(environment.BudgetOf(environment.UserDelete), append(all, half)); err != nil {
		t.Error(err)
	}
}

// A kubelet without its API server leaves an Unknown Node beside a healthy
// member, and recovers.
func TestReplayFollowsANodeThatComesBack(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1, AtRest: true}, 1)
	well := all[0]
	away := well
	away.seen.Machines = slices.Clone(well.seen.Machines)
	away.seen.Machines[1].Node.Value.Ready = model.ConditionUnknown
	away.decision, away.done = plan.Decide(away.seen), false
	var once environment.Budget
	for i := range once {
		once[i] = 1
	}
	if err := replayWith(once, []observed{well, away, well}); err != nil {
		t.Error(err)
	}
}

// Cluster API names the Node of the first server before Drover has reached the server.
func TestReplayBeginsWithTheFirstContact(t *testing.T) {
	all := record(t, environment.Start{Servers: 1, Surge: 1}, 1)
	unread := all[0]
	unread.done = false
	unread.seen.ControlPlane.Initialized = false
	unread.seen.Etcd.Members = model.Unknown[[]model.Member]("no connection", environment.Now)
	unread.seen.Machines = slices.Clone(unread.seen.Machines)
	unread.seen.Machines[0].Node = model.Unknown[model.Node]("no connection", environment.Now)
	unread.decision = plan.Decide(unread.seen)
	if err := replay(append([]observed{unread}, all...)); err != nil {
		t.Error(err)
	}
}

// Drover measures the silence of a new server from its creation, and a member that has not started gives no sign of life.
func TestReplayFollowsAServerThatStartsSlowly(t *testing.T) {
	s := storytest.NewStage(environment.Start{Servers: 3, Surge: 1})
	all := []observed{observe(t, s), observe(t, s)}
	for _, happens := range []string{"the host of cp-4 starts", "cp-4 joins etcd as a learner", "the etcd member of cp-4 starts"} {
		if err := s.Happens(happens); err != nil {
			t.Fatal(err)
		}
		slow := observe(t, s)
		slow.seen.Machines[slices.IndexFunc(slow.seen.Machines, func(m model.Machine) bool { return m.Name == "cp-4" })].UnreachableFor = model.FailureAfter
		all = append(all, slow)
	}
	// An outage also explains the silence, but with a learner that RKE2 has removed, and that never joins again.
	if err := replayWith(environment.BudgetOf(environment.HostOutage), all); err != nil {
		t.Error(err)
	}
}

func TestReplayFollowsWindowsAndSlots(t *testing.T) {
	all := record(t, environment.Start{Servers: 3, Surge: 1, Limited: true}, 1, environment.WindowCloses)
	for _, rule := range []string{plan.WaitForMaintenanceWindow, plan.WaitForRolloutSlot, "release_rollout_place"} {
		if !slices.ContainsFunc(all, func(o observed) bool { return o.decision.Rule == rule }) {
			t.Errorf("rule %s never decides", rule)
		}
	}
	if err := replay(all); err != nil {
		t.Error(err)
	}
}
