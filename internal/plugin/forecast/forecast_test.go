package forecast

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

// fleet returns an Observation with n healthy servers in two failure domains. Later
// names are older. The first member is the leader.
func fleet(n, surge int, outdated bool) model.Observation {
	now := time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)
	s := (&environment.View{}).Observation(&environment.Names{})
	s.Now = now
	s.ControlPlane.Replicas, s.ControlPlane.MaxSurge, s.ControlPlane.Initialized, s.ControlPlane.Problems = n, surge, true, nil
	s.Cluster.FailureDomains = []string{"a", "b"}
	var members []model.Member
	for i := range n {
		name := fmt.Sprintf("m%d", i+1)
		m := model.Machine{
			Name: name, UID: name, Created: now.Add(-time.Duration(i+1) * time.Hour), Version: "v1.36.3+rke2r1", FailureDomain: []string{"a", "b"}[i%2],
			PreDrainHook: true, PreTerminateHook: true, InfrastructureReady: true, InfrastructureGone: model.Known(false, now), Addresses: []string{"192.0.2.10"},
			NodeName: "n-" + name, Node: model.Known(model.Node{Exists: true, Ready: model.ConditionTrue, ReadySince: now.Add(-time.Hour)}, now),
		}
		if outdated {
			m.Outdated = []string{"version v1.35.7+rke2r1, desired v1.36.3+rke2r1"}
		}
		s.Machines = append(s.Machines, m)
		members = append(members, model.Member{
			ID: uint64(0x10 + i), Name: "n-" + name + "-ab", PeerURLs: []string{"https://192.0.2.10:2380"}, Leader: i == 0, Answers: model.Known(true, now), NodeReady: model.ConditionTrue, Machine: name,
		})
	}
	s.Etcd.Members = model.Known(members, now)
	return s
}

func foresee(t *testing.T, s model.Observation) *Forecast {
	t.Helper()
	f, err := Make(s)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// Complete forecasts. The flag -rewrite updates the expected output.
func TestForecastTexts(t *testing.T) {
	datadriven.RunTest(t, "testdata/forecasts", func(t *testing.T, d *datadriven.TestData) string {
		var n, surge, replicas int
		d.ScanArgs(t, "servers", &n)
		d.ScanArgs(t, "surge", &surge)
		s := fleet(n, surge, d.Cmd == "upgrade")
		if d.Cmd == "scale" {
			d.ScanArgs(t, "replicas", &replicas)
			s.ControlPlane.Replicas = replicas
		}
		f := foresee(t, s)
		var b strings.Builder
		for i, e := range f.Events {
			fmt.Fprintf(&b, "%d. %s: %s", i+1, e.Server, e.Text)
			if e.Rule != "" {
				fmt.Fprintf(&b, " (%s)", e.Rule)
			}
			b.WriteString("\n")
		}
		fmt.Fprintf(&b, "%+v settled=%v\n", f.Totals, f.Settled)
		return b.String()
	})
}

// A rollout ends with as many servers as before. Each server is replaced once.
func TestForecastOfRollouts(t *testing.T) {
	for _, c := range []struct{ servers, surge int }{{1, 1}, {2, 1}, {3, 0}, {3, 1}, {4, 1}, {5, 0}, {5, 1}, {7, 1}} {
		f := foresee(t, fleet(c.servers, c.surge, true))
		got := f.Totals
		if !f.Settled || got.Replaced != c.servers || got.Created != c.servers || got.Deleted != c.servers || got.LeaderMoves > 2 {
			t.Errorf("%d servers, maxSurge %d: %+v, settled %v", c.servers, c.surge, got, f.Settled)
		}
		if got.RemovedByRKE2+got.RemovedByCall < c.servers {
			t.Errorf("%d servers, maxSurge %d: only %d members are removed", c.servers, c.surge, got.RemovedByRKE2+got.RemovedByCall)
		}
		if c.servers == 1 && got.RemovedByCall == 0 {
			t.Error("from two servers to one the member must be removed by a call")
		}
	}
}

// The snapshot before a rollout is part of the Forecast, and is taken once.
func TestForecastOfTheSnapshotBeforeARollout(t *testing.T) {
	s := fleet(3, 1, true)
	s.RolloutSnapshot = &model.RolloutSnapshot{Name: "before-upgrade", Available: model.Known(false, s.Now)}
	f := foresee(t, s)
	if !f.Settled || f.Totals.Replaced != 3 || f.Events[0].Text != "take snapshot before-upgrade" || f.Events[1].Text != "the snapshot is available" {
		t.Errorf("%+v", f.Events[:2])
	}
	if n := len(foresee(t, fleet(3, 1, true)).Events); len(f.Events) != n+2 {
		t.Errorf("%d steps, %d without a snapshot", len(f.Events), n)
	}
}

// A leaving server is drained, loses its member, and is released, in this
// order.
func TestForecastKeepsTheOrder(t *testing.T) {
	f := foresee(t, fleet(3, 1, true))
	at := map[string]int{}
	for i, e := range f.Events {
		switch {
		case e.Server == "m1" && strings.HasPrefix(e.Text, "the Machine controller has drained"):
			at["drained"] = i
		case e.Server == "m1" && (strings.HasPrefix(e.Text, "ask RKE2") || strings.HasPrefix(e.Text, "remove etcd member")):
			at["removed"] = i
		case e.Server == "m1" && e.Text == "release the pre-terminate hook of Machine m1":
			at["released"] = i
		}
	}
	if len(at) != 3 || at["drained"] > at["removed"] || at["removed"] > at["released"] {
		t.Errorf("%v", at)
	}
}

// Failure domains and ages come from the Observation: the oldest server of the
// largest domain is replaced first.
func TestForecastKnowsDomainsAndAges(t *testing.T) {
	f := foresee(t, fleet(3, 1, true))
	var gone []string
	for _, e := range f.Events {
		if strings.HasPrefix(e.Text, "delete Machine") {
			gone = append(gone, e.Server)
		}
		if strings.HasPrefix(e.Text, "create a Machine") && !strings.Contains(e.Text, "in failure domain") {
			t.Errorf("no failure domain: %s", e.Text)
		}
	}
	if len(gone) != 3 || gone[0] != "m3" {
		t.Errorf("deleted in the order %v", gone)
	}
}

// A Forecast that needs an operator ends with the wait.
func TestForecastEndsWithAWait(t *testing.T) {
	for name, c := range map[string]struct {
		change func(s *model.Observation)
		rule   string
	}{
		"template missing":       {func(s *model.Observation) { s.Cluster.Template = model.Known(false, s.Now) }, "replace_outdated_server"},
		"registration refused":   {func(s *model.Observation) { s.Cluster.Registration = model.Known(false, s.Now) }, "replace_outdated_server"},
		"spec can't be followed": {func(s *model.Observation) { s.ControlPlane.Problems = []string{"no"} }, "hold_rollout"},
		"a static pod does not work": {func(s *model.Observation) {
			s.Machines[1].Components = map[string]model.Fact[bool]{"kube-scheduler": model.Known(false, s.Now)}
		}, "require_healthy_control_plane"},
		"two hosts are silent": {func(s *model.Observation) {
			for i := range 2 {
				s.Machines[i].Node.Value.Ready, s.Machines[i].Node.Value.ReadySince = model.ConditionUnknown, s.Now.Add(-time.Hour)
				s.Etcd.Members.Value[i].Answers, s.Etcd.Members.Value[i].Leader = model.Unknown[bool]("silent", s.Now), false
			}
		}, "join_one_server_at_a_time"},
	} {
		s := fleet(3, 1, true)
		c.change(&s)
		f, err := Make(s)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if f.Settled || len(f.Waits) == 0 || f.Waits[0].Rule != c.rule {
			t.Errorf("%s: settled %v, waits %+v", name, f.Settled, f.Waits)
		}
	}
}

// A rollout waits for an unhealthy server, because no replacement was
// requested.
func TestForecastWaitsForTheUnhealthy(t *testing.T) {
	s := fleet(3, 1, true)
	s.Etcd.Members.Value[1].Answers = model.Known(false, s.Now)
	f := foresee(t, s)
	if f.Settled || f.Totals.Deleted > 0 || len(f.Waits) != 1 || f.Waits[0].Rule != plan.RequireHealthyControlPlane || f.Waits[0].Blockers[0].Name != "m2" {
		t.Errorf("%+v", f)
	}
}

func TestForecastOfDeletion(t *testing.T) {
	s := fleet(3, 1, false)
	s.ControlPlane.Deleting = true
	if f := foresee(t, s); !f.Gone || f.Totals.Deleted != 3 {
		t.Errorf("%+v", f)
	}
	s.Cluster.Workers = 2
	if f := foresee(t, s); f.Gone || len(f.Waits) != 1 {
		t.Errorf("%+v", f)
	}
}

// Before the first server starts, no member list is needed.
func TestForecastOfTheFirstServers(t *testing.T) {
	s := fleet(0, 1, false)
	s.ControlPlane.Replicas, s.ControlPlane.Initialized = 3, false
	s.Etcd.Members = model.Unknown[[]model.Member]("no connection", s.Now)
	if f := foresee(t, s); !f.Settled || f.Totals.Created != 3 {
		t.Errorf("%+v", f)
	}
}

// With an external datastore, no step concerns etcd members.
func TestForecastWithExternalDatastore(t *testing.T) {
	s := fleet(3, 1, true)
	s.ControlPlane.Datastore = model.External
	s.Etcd.Members = model.Unknown[[]model.Member]("the control plane keeps no etcd members of its own", s.Now)
	f := foresee(t, s)
	if !f.Settled || f.Totals != (Totals{Created: 3, Deleted: 3, Replaced: 3}) {
		t.Errorf("%+v", f.Totals)
	}
	for _, e := range f.Events {
		if strings.Contains(e.Text, "member") || strings.Contains(e.Text, "learner") {
			t.Errorf("%s", e.Text)
		}
	}
}

// The reason of a health check and the record of a remediation come from the
// Observation.
func TestForecastKnowsUnhealthyServers(t *testing.T) {
	s := fleet(3, 1, false)
	s.Machines[1].Unhealthy = &model.RemediationRequest{Since: s.Now.Add(-time.Minute), Why: "the disk is full"}
	s.ControlPlane.Remediation = model.RemediationPolicy{MinHealthyPeriod: time.Hour}
	f := foresee(t, s)
	reported := func(e Event) bool { return e.Server == "m2" && strings.Contains(e.Text, "the disk is full") }
	if !f.Settled || f.Totals.Replaced != 1 || !slices.ContainsFunc(f.Events, reported) {
		t.Errorf("%+v", f)
	}

	most := 1
	s.ControlPlane.Remediation.MaxRetry = &most
	s.Machines[1].RemediationFor = &model.Remediation{Machine: "m0", At: s.Now.Add(-time.Minute), Retry: 1}
	if f := foresee(t, s); f.Settled || len(f.Events) > 0 || len(f.Waits) != 1 || !strings.Contains(f.Waits[0].Message, "the Machine replaces m0, and 1 replacements in a row are the limit") {
		t.Errorf("%+v", f)
	}
	s.Machines[1].RemediationFor.At = s.Now.Add(-2 * time.Hour)
	if f := foresee(t, s); !f.Settled || f.Totals.Replaced != 1 {
		t.Errorf("%+v", f)
	}
}

func TestForecastNeedsToSee(t *testing.T) {
	s := fleet(3, 1, true)
	s.Etcd.Members = model.Unknown[[]model.Member]("no voter answered", s.Now)
	if _, err := Make(s); !errors.Is(err, ErrMembersUnknown) || !strings.Contains(err.Error(), "no voter answered") {
		t.Errorf("%v", err)
	}
}

// A Forecast that begins in the middle of a rollout reaches the end.
func TestForecastFromTheMiddle(t *testing.T) {
	for _, o := range []environment.Start{{Servers: 3, Surge: 1}, {Servers: 3}, {Servers: 2, Surge: 1}, {Servers: 1, Surge: 1}} {
		stage := storytest.NewStage(o)
		for limit := 500; !stage.Reached(); limit-- {
			s := stage.Observation()
			if limit == 0 {
				t.Fatalf("%+v: nothing settles", o)
			}
			if f, err := Make(s); (err == nil && !f.Settled) || (err != nil && !errors.Is(err, ErrMembersUnknown)) {
				t.Fatalf("%+v: %v, %+v from\n%s", o, err, f, strings.Join(stage.Servers(), "\n"))
			}
			if err := stage.Run("", 1, func(string) {}); err != nil && !strings.Contains(err.Error(), "nothing is settled") {
				t.Fatal(err)
			}
		}
	}
}

// The forecast of a restore lists all steps, the confirmation of the user included, even if
// etcd has lost quorum.
func TestForecastOfARestore(t *testing.T) {
	s := fleet(3, 1, false)
	s.Etcd.Members = model.Unknown[[]model.Member]("no quorum", s.Now)
	s.Restore = &model.Restore{Name: "back", Source: "snapshot nightly", TakenAt: s.Now.Add(-time.Hour), Copy: model.Known(true, s.Now)}
	f := foresee(t, s)
	if !f.Settled || f.Totals != (Totals{Created: 3, Deleted: 3, Replaced: 3}) {
		t.Errorf("%+v", f)
	}
	asks := slices.IndexFunc(f.Events, func(e Event) bool { return e.Text == "a user accepts the loss of newer data" })
	starts := slices.IndexFunc(f.Events, func(e Event) bool { return e.Text == "start restore back" })
	if asks < 0 || starts < asks {
		t.Errorf("%+v", f.Events)
	}
	s.Restore.Copy = model.Known(false, s.Now)
	if f := foresee(t, s); f.Settled || len(f.Waits) != 1 || f.Waits[0].Rule != "verify_data_before_restore" {
		t.Errorf("a failed verification: %+v", f)
	}
}
