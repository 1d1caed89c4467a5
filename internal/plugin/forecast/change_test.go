package forecast

import (
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

const previous, patch, minor = "v1.35.7+rke2r1", "v1.35.8+rke2r1", "v1.36.3+rke2r1"

// upgrade returns n servers with the previous release that are to get another release.
func upgrade(n int, mode model.InPlaceMode, to string) model.Observation {
	s := fleet(n, 1, true)
	s.ControlPlane.InPlace, s.ControlPlane.Version = mode, to
	for i := range s.Machines {
		s.Machines[i].Version = previous
	}
	return s
}

// steps returns the servers of Drover's events whose text begins with a prefix.
func (f *Forecast) steps(prefix string) []string {
	var out []string
	for _, e := range f.Events {
		if e.By == ByDrover && strings.HasPrefix(e.Text, prefix) {
			out = append(out, e.Server)
		}
	}
	return out
}

// The description of each server agrees with the steps.
func TestServersInPlace(t *testing.T) {
	for _, n := range []int{1, 3, 5, 7} {
		for to, want := range map[string]Restart{patch: {Reversible: true}, minor: {Drained: true}} {
			want.APIUnreachable = n == 1
			f := foresee(t, upgrade(n, model.InPlaceRequire, to))
			restarts, drains := f.steps("apply the change"), f.steps("drain the Node")
			if !f.Settled || f.Totals != (Totals{ChangedInPlace: n, LeaderMoves: min(n-1, 1)}) || len(f.Servers) != n || len(restarts) != n || restarts[n-1] != "m1" {
				t.Errorf("%d servers, %s: %+v, restarts %v", n, to, f.Totals, restarts)
			}
			for _, s := range f.Servers {
				if s.Method != InPlace || *s.Restart != want || slices.Contains(drains, s.Machine) != want.Drained {
					t.Errorf("%d servers, %s: %+v with %+v, drains %v", n, to, s, s.Restart, drains)
				}
			}
		}
	}
}

// Without its drain, a minor upgrade has the steps of a patch upgrade.
func TestSkipDrain(t *testing.T) {
	f := foresee(t, upgrade(1, model.InPlacePrefer, minor))
	f.SkipDrain("m1", "no other Node")
	if want := foresee(t, upgrade(1, model.InPlacePrefer, patch)); !slices.Equal(f.Events, want.Events) || *f.Servers[0].Restart != (Restart{DrainSkipped: "no other Node", APIUnreachable: true}) {
		t.Errorf("%+v, %+v", f.Events, f.Servers[0].Restart)
	}
}

func TestMethods(t *testing.T) {
	problem := func(s *model.Observation) { s.Machines[1].ReplacementReasons = []string{"spec.x needs a replacement"} }
	for name, c := range map[string]struct {
		mode    model.InPlaceMode
		change  func(*model.Observation)
		methods []Method
		reason  string
		settled bool
	}{
		"Never":       {model.InPlaceNever, func(*model.Observation) {}, []Method{Replacement, Replacement, Replacement}, "mode is Never", true},
		"Prefer":      {model.InPlacePrefer, problem, []Method{InPlace, Replacement, InPlace}, "spec.x needs", true},
		"Require":     {model.InPlaceRequire, problem, []Method{InPlace, None, InPlace}, "spec.x needs", false},
		"held":        {model.InPlacePrefer, func(s *model.Observation) { problem(s); s.ControlPlane.RolloutHeld = "yes" }, []Method{InPlace, Replacement, InPlace}, "spec.x needs", false},
		"two servers": {model.InPlaceRequire, func(s *model.Observation) { *s = upgrade(2, model.InPlaceRequire, patch) }, []Method{None, None}, "spec.replicas is 2", false},
		"scale down": {model.InPlacePrefer, func(s *model.Observation) {
			*s = upgrade(4, model.InPlacePrefer, patch)
			s.ControlPlane.Replicas, s.Machines[1].DeletionPriority = 3, true
		}, []Method{InPlace, Removal, InPlace, InPlace}, "", true},
		"external datastore": {model.InPlacePrefer, func(s *model.Observation) {
			problem(s)
			s.ControlPlane.Datastore, s.Etcd.Members = model.External, model.Unknown[[]model.Member]("none", s.Now)
		}, []Method{InPlace, Replacement, InPlace}, "spec.x needs", true},
	} {
		s := upgrade(3, c.mode, patch)
		c.change(&s)
		f := foresee(t, s)
		var methods []Method
		for _, server := range f.Servers {
			methods = append(methods, server.Method)
			deleted, restarted := slices.Contains(f.steps("delete Machine"), server.Machine), slices.Contains(f.steps("apply the change"), server.Machine)
			if f.Settled && (deleted == (server.Method == InPlace) || restarted == deleted) {
				t.Errorf("%s: %+v is deleted: %v, restarted: %v", name, server, deleted, restarted)
			}
		}
		if !slices.Equal(methods, c.methods) || f.Settled != c.settled || !strings.Contains(f.Servers[1].Reasons[0], c.reason) {
			t.Errorf("%s: %+v, waits %+v", name, f.Servers, f.Waits)
		}
	}
}

// A Forecast from every moment of a rollout in place reaches the end, also while a server is down.
func TestForecastFromTheMiddleOfAChange(t *testing.T) {
	for _, o := range []environment.Start{{Servers: 3, Surge: 1}, {Servers: 1}, {Servers: 1, External: true}, {Servers: 2, External: true}} {
		stage := storytest.NewStage(o)
		stage.World.InPlace = environment.Require
		for limit := 500; !stage.Reached(); limit-- {
			s := stage.Observation()
			outdated := len(slices.DeleteFunc(slices.Clone(s.Machines), model.Machine.UpToDate))
			f, err := Make(s)
			if limit == 0 || err != nil || !f.Settled || f.Totals.ChangedInPlace != outdated || f.Totals.Deleted > 0 || len(f.Servers) != outdated {
				t.Fatalf("%+v: %v, %+v from\n%s", o, err, f, strings.Join(stage.Servers(), "\n"))
			}
			if err := stage.Run("", 1, func(string) {}); err != nil && !strings.Contains(err.Error(), "nothing is settled") {
				t.Fatal(err)
			}
		}
	}
}

func TestForecastWithAChange(t *testing.T) {
	down := func(s *model.Observation) {
		s.Machines[1].Node.Value.Ready, s.Etcd.Members.Value[1].Answers = model.ConditionUnknown, model.Known(false, s.Now)
		s.Machines[1].Components = map[string]model.Fact[bool]{"etcd": model.Known(false, s.Now)}
	}
	undesired := func(s *model.Observation) { s.Machines[1].Change.Desired = false }
	for name, c := range map[string]struct {
		step   model.ChangeStep
		state  model.ChangeState
		change func(*model.Observation)
		// wait is the rule at the end. restarts and deletions are those of m2.
		wait                string
		restarts, deletions int
	}{
		"down for the restart": {model.StepSwitch, model.ChangeRunning, down, "", 0, 0},
		"not healthy yet":      {model.StepSwitch, model.ChangeSucceeded, down, "", 0, 0},
		"overdue":              {model.StepSwitch, model.ChangeRunning, func(s *model.Observation) { down(s); s.Machines[1].Change.Overdue = true }, "wait_for_overdue_restart", 0, 0},
		"failed":               {model.StepSwitch, model.ChangeFailed, down, "wait_for_restarted_server", 0, 0},
		"canceled":             {model.StepSwitch, model.ChangeCanceled, nil, "", 1, 0},
		"blocked":              {model.StepPrepare, model.ChangeBlocked, nil, "prepare_change_before_restart", 0, 0},
		"blocked, new spec":    {model.StepPrepare, model.ChangeBlocked, undesired, "", 1, 0},
		"reverting":            {model.StepSwitch, model.ChangeReverted, down, "never_repeat_reverted_change", 0, 0},
		"reverted":             {model.StepEnded, model.ChangeReverted, nil, "never_repeat_reverted_change", 0, 0},
		"reverted, new spec":   {model.StepEnded, model.ChangeReverted, undesired, "", 1, 0},
		"the mode is Never":    {model.StepAnnounce, model.ChangeSucceeded, func(s *model.Observation) { s.ControlPlane.InPlace = model.InPlaceNever }, "", 0, 1},
		"a replacement is needed late": {model.StepSwitch, model.ChangeRunning, func(s *model.Observation) {
			undesired(s)
			s.Machines[1].ReplacementReasons = []string{"spec.x needs a replacement"}
		}, "", 0, 1},
		"taken back too late": {model.StepSwitch, model.ChangeRunning, func(s *model.Observation) {
			undesired(s)
			s.ControlPlane.Version = previous
			for i := range s.Machines {
				s.Machines[i].Outdated = nil
			}
		}, "", 1, 0},
	} {
		s := upgrade(3, model.InPlacePrefer, patch)
		s.Machines[1].Change = &model.Change{Step: c.step, State: c.state, Version: patch, Desired: true, Message: "the cause"}
		if c.change != nil {
			c.change(&s)
		}
		f, err := Make(s)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		count := func(prefix string) int {
			return len(slices.DeleteFunc(f.steps(prefix), func(m string) bool { return m != "m2" }))
		}
		ends := f.Settled == (c.wait == "") && (f.Settled || (f.Waits[0].Rule == c.wait && strings.HasSuffix(f.Waits[0].Message, ": the cause")))
		described := slices.ContainsFunc(f.Servers, func(s Server) bool { return s.Machine == "m2" && (s.Method == InPlace) == (c.deletions == 0) })
		if !ends || !described || count("apply the change") != c.restarts || count("delete Machine") != c.deletions {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

// The plugin does not know how long a server has been unhealthy. The manager needs no operator for the repair.
func TestChangeRepairsAnUnhealthyServer(t *testing.T) {
	s := upgrade(1, model.InPlaceRequire, patch)
	s.Machines[0].Components = map[string]model.Fact[bool]{"kube-scheduler": {Known: true, Reason: "not ready"}}
	if f := foresee(t, s); !f.Settled || f.Totals != (Totals{ChangedInPlace: 1}) {
		t.Errorf("the plan ends with %+v and %+v", f.Totals, f.Waits)
	}
}

func TestRebootWithWorkers(t *testing.T) {
	s := fleet(3, 1, false)
	for i := range s.Machines {
		s.Machines[i].Due = []model.RestartPurpose{model.ForReboot}
	}
	s.WorkerRestarts.Reboots = model.WorkerQueue{Left: 2, Next: "worker"}
	f, err := Make(s)
	if err != nil || f.Totals.Rebooted != 3 || f.Totals.WorkersRebooted != 2 {
		t.Fatalf("got %+v, %v", f, err)
	}
}
