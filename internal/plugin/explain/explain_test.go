package explain

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/test/support/pages"
)

// screen is the number of lines of a terminal.
const screen = 24

// TestTexts compares the text of each situation. The flag -rewrite updates the
// expected texts and the pages that show them.
func TestTexts(t *testing.T) {
	seen := map[string]bool{}
	datadriven.RunTest(t, "testdata/situations", func(t *testing.T, d *datadriven.TestData) string {
		name := strings.TrimSpace(d.Input)
		if situations[name] == nil {
			d.Fatalf(t, "there is no situation %q", name)
		}
		in := judged(name)
		seen[name] = true
		var out string
		switch d.Cmd {
		case "explain":
			out = Explain(*in).Text()
		case "members":
			out = MembersOf(in.Observation, in.Denied).Text()
		default:
			d.Fatalf(t, "unknown command %q", d.Cmd)
		}
		if lines := strings.Count(out, "\n"); lines > screen {
			t.Errorf("%s: %d lines do not fit on a screen", name, lines)
		}
		pages.Rewrite(t, "../../../docs/operate", d.Expected, out)
		return out
	})
	for name := range situations {
		if !seen[name] {
			t.Errorf("nothing is pinned for the situation %q", name)
		}
	}
}

// A wait that needs an operator differs from a wait that ends by itself.
func TestState(t *testing.T) {
	for name, want := range map[string]State{
		"settled": Settled, "draining, blocked by a PodDisruptionBudget": Blocked, "volumes left": InProgress, "foreign hook": Blocked,
		"replacement is joining": InProgress, "replacement never joins": Blocked, "quorum missing": Blocked, "RKE2 removes the member": InProgress,
		"leader moves": InProgress, "host is not deleted": Blocked, "unmatched member": InProgress, "paused": Paused,
		"control plane deleted, with workers": Blocked, "template missing": Blocked, "two Machines deleted by a user": InProgress, "server unhealthy": Blocked, "deletion has not begun": InProgress, "settled, with an unhealthy server": Blocked, "joined and starting": InProgress, "member far behind": Blocked,
		"first server": InProgress, "data lost": Blocked, "snapshot before a rollout fails": Blocked, "limited view": InProgress,
		"unhealthy, at the limit of retries": Blocked, "single server unhealthy": Blocked, "deleted, with a failed host": InProgress, "all Machines deleted": InProgress,
		"etcd 3.6 is refused": Blocked, "inaccessible etcd, with an outdated server": Blocked, "load balancers remove the server": InProgress, "control plane deleted, with a host that remains": Blocked,
	} {
		if got := explained(situations[name]()).State; got != want {
			t.Errorf("%s, with a manager that reports no verdict: %s, want %s", name, got, want)
		}
		if got := Explain(*judged(name)).State; got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

// Without a limited view and without a report, the planner's own decision
// counts.
func TestBlindWithoutReport(t *testing.T) {
	in := situations["limited view"]()
	in.Decision = plan.Decide(in.Observation)
	in.Reported = Reported{}
	if e := Explain(*in); len(e.Waits) == 0 || !strings.Contains(e.Waits[0].Message, "member list is unknown") {
		t.Errorf("waits %+v", e.Waits)
	}
	in.Reported = Reported{Settled: true}
	if e := Explain(*in); e.State != Settled {
		t.Errorf("state %s", e.State)
	}
	in.Reported.Health = []string{"EtcdClusterHealthy is False: NotHealthy"}
	if e := Explain(*in); e.State != Blocked {
		t.Errorf("state %s", e.State)
	}
}

// The JSON keys are stable for scripts.
func TestJSON(t *testing.T) {
	in := situations["draining, blocked by a PodDisruptionBudget"]()
	in.Decision = plan.Decide(in.Observation)
	text, err := json.Marshal(Explain(*in))
	if err != nil {
		t.Fatal(err)
	}
	var got struct {
		State   string
		Leaving struct {
			Machine, Phase string
			Step, Steps    int
		}
		Waits []struct {
			Rule, Message string
			Blockers      []model.Blocker
		}
		BlockingObjects []BlockingObject `json:"obstacles"`
	}
	if err := json.Unmarshal(text, &got); err != nil {
		t.Fatal(err)
	}
	if got.State != "blocked" || got.Leaving.Machine != "cp-a" || got.Leaving.Step != 4 || got.Leaving.Steps != 9 || got.Leaving.Phase != "DrainingNode" {
		t.Errorf("%s", text)
	}
	if len(got.Waits) != 1 || got.Waits[0].Rule != "drain_before_member_removal" || len(got.Waits[0].Blockers) != 1 || len(got.BlockingObjects) != 3 {
		t.Errorf("%s", text)
	}
}

// The mark, the state and the exit code agree.
func TestBlockedWaitHasAMark(t *testing.T) {
	for name := range situations {
		in := judged(name)
		e := Explain(*in)
		if text := e.Text(); len(e.Waits) > 0 && strings.Contains(text, "blocked by!") != (e.State == Blocked) {
			t.Errorf("%s:\n%s", name, text)
		}
	}
}
