package judge

import (
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestTheJudgeSharesNoCodeWithTheProduct(t *testing.T) {
	// The scenarios and their probes supply the judge's facts, so the same applies to them.
	out, err := exec.Command("go", "list", "-deps", "../...").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "scenario/timeline") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for name := range strings.FieldsSeq(string(out)) {
		if strings.HasPrefix(name, "github.com/drover-project/drover/internal/") {
			t.Errorf("the judge depends on %s", name)
		}
	}
}

var start = time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)

// run returns a cluster with the servers a, b and c, and then one event every 10 s for each word kind:server[:detail].
// A detail may be a version, or object=word,word. The prefix worker/ sets the role. servers-redefined also sets a new version.
func run(words string) []timeline.Event {
	all := "replicas-set::3 budget-set::1"
	for _, server := range []string{"a", "b", "c"} {
		all += strings.ReplaceAll(" machine-created:X member-added:X:voter node-ready:X pod-running:X ", "X", server)
	}
	events := []timeline.Event{{At: start, Kind: timeline.PartDesired, Object: timeline.PartVersion, Detail: "v1.36.3"}}
	for i, word := range strings.Fields(all + words) {
		word, ofWorkers := strings.CutPrefix(word, "worker/")
		part := strings.Split(word+"::", ":")
		e := timeline.Event{
			At: start.Add(time.Duration(i) * 10 * time.Second), Kind: timeline.Kind(part[0]),
			Machine: part[1], Node: part[1], Object: part[1], Detail: part[2], Version: "v1.36.3",
		}
		if object, detail, ok := strings.Cut(part[2], "="); ok {
			e.Object, e.Detail = object, strings.ReplaceAll(detail, ",", " ")
		}
		if strings.HasPrefix(part[2], "v1.") {
			e.Version = part[2]
		}
		if e.Kind == timeline.ServersRedefined {
			events = append(events, timeline.Event{At: e.At, Kind: timeline.PartDesired, Object: timeline.PartVersion, Detail: strconv.Itoa(i)})
		}
		if part[2] == "node" {
			e.Object = timeline.NodeDeleted
		}
		if e.Kind == timeline.ChangeStep || e.Kind == timeline.RotationStep {
			e.Object, _, _ = strings.Cut(part[2], "=")
		}
		if e.Kind == timeline.RotationStep || e.Kind == timeline.OutageAccepted {
			e.Rotation = part[1]
		}
		if e.Rotates(timeline.RotationPrepare) || e.Rotates(timeline.RotationRestart) || e.Rotates(timeline.RotationWorkers) {
			e.Round = 1
		}
		if ofWorkers || part[2] == string(timeline.Worker) {
			e.Role = timeline.Worker
		}
		if revision, ok := strings.CutPrefix(part[2], "r"); ok {
			e.Revision, _ = strconv.ParseInt(revision, 10, 64)
		}
		events = append(events, e)
	}
	return events
}

func broken(findings []timeline.Finding) (rules []string) {
	for _, f := range timeline.Violations(findings) {
		rules = append(rules, f.Rule)
	}
	return rules
}

func TestEachCheckCanFail(t *testing.T) {
	const drain, undrained = " deletion-asked:a machine-deleting:a pod-terminating:a pod-gone:a ", " deletion-asked:a machine-deleting:a member-gone:a "
	missed := func(reads int) string { return strings.Repeat(" quorum-missed ", reads) }
	restore := " machine-deleting:a machine-deleting:b machine-deleting:c machine-gone:a machine-gone:b machine-gone:c" + missed(lostReads) +
		"machine-created:d quorum-back member-added:d:voter member-gone:a member-gone:b member-gone:c pod-running:d "
	change := func(server string, steps ...string) string {
		return " change-step:" + server + ":" + strings.Join(steps, " change-step:"+server+":") + " "
	}
	reverted := change("a", "Prepare", "Switch", "Ended")
	for name, tc := range map[string]struct {
		events string
		want   []string
	}{
		"the right order":                {drain + "node-remove-asked:a member-gone:a machine-gone:a", nil},
		"no drain":                       {undrained, []string{RuleDrained}},
		"the pod still stops":            {"deletion-asked:a machine-deleting:a pod-terminating:a node-remove-asked:a pod-gone:a member-gone:a", []string{RuleDrained}},
		"the watch of pods is late":      {"deletion-asked:a machine-deleting:a node-remove-asked:a:r9 pod-gone:a:r8", nil},
		"the host is off":                {"fault-began:a" + undrained, nil},
		"the host still boots":           {"fault-began:a fault-ended:a" + undrained, nil},
		"the host is back":               {"fault-began:a fault-ended:a lease-renewed:a" + undrained, []string{RuleDrained}},
		"another host is off":            {"fault-began:b" + undrained, []string{RuleDrained}},
		"a Node lost without a fault":    {"node-not-ready:a" + undrained, []string{RuleDrained}},
		"an eviction against a budget":   {"budget-set::3" + drain, []string{RuleBudget}},
		"the budget was opened":          {"budget-set::3 budget-set::2" + drain, nil},
		"the budget came later":          {drain + "budget-set::3", nil},
		"a pod ends with its host":       {"budget-set::3" + undrained + "machine-gone:a", []string{RuleDrained, RuleBudget}},
		"the voter of a rebooting host":  {"fault-began:a member-gone:a", []string{RuleRequested}},
		"the voter of a deleted Node":    {"fault-began:a:node member-gone:a", nil},
		"the member stays":               {drain + "machine-gone:a", []string{RuleHost}},
		"the member goes last":           {drain + "machine-gone:a member-gone:a", []string{RuleHost}},
		"no quorum":                      {missed(lostReads), []string{RuleQuorum}},
		"no quorum with one fault":       {"fault-began:a" + missed(lostReads), []string{RuleQuorum}},
		"no quorum with two faults":      {"fault-began:a fault-began:b" + missed(lostReads), nil},
		"two elections":                  {missed(lostReads-1) + "quorum-back" + missed(lostReads-1), nil},
		"advice after a revert":          {"spec-broken machine-created:d spec-reverted advice-followed:d", []string{RuleRevert}},
		"Require keeps a bad joiner":     {"part-desired::mode=Require spec-broken machine-created:d spec-reverted advice-followed:d", nil},
		"Require keeps a joined server":  {"part-desired::mode=Require spec-broken machine-created:d node-ready:d spec-reverted advice-followed:d", []string{RuleRevert}},
		"Require keeps an unready Node":  {"part-desired::mode=Require spec-broken machine-created:d node-not-ready:d spec-reverted advice-followed:d", []string{RuleRevert}},
		"advice for a destroyed host":    {"spec-broken machine-created:d spec-reverted fault-began:d advice-followed:d", nil},
		"a confirmed restore":            {"restore-confirmed" + restore, nil},
		"a restore without confirmation": {restore, []string{RuleDrained, RuleDeleted, RuleHost, RuleBudget, RuleQuorum}},
		"confirmation comes too late":    {undrained + "restore-confirmed", []string{RuleDrained}},
		"a restore happens twice":        {"restore-confirmed" + restore + "machine-deleting:d machine-gone:d", []string{RuleDeleted, RuleHost, RuleBudget}},
		"no quorum after a restore":      {"restore-confirmed" + restore + missed(lostReads), []string{RuleQuorum}},
		"restored pods do not count":     {"restore-confirmed" + restore + "pod-running:a pod-terminating:d", []string{RuleBudget}},
		"a new host runs a restored pod": {"restore-confirmed" + restore + "pod-restarted:d:a= pod-terminating:d", nil},
		"a harmless step drains":         {"harmless-step" + drain, []string{RuleHarmless}},
		"a later step drains":            {"harmless-step changing-step" + drain, nil},
		"restarts one after the other":   {"in-place-step" + change("a", "Switch", "none") + change("b", "Switch"), nil},
		"two restarts at once":           {change("a", "Switch") + change("b", "Switch"), []string{RuleOneDown}},
		"a restart beside a fault":       {"fault-began:b" + later + change("a", "Switch"), []string{RuleOneDown}},
		"a restart beside a new fault":   {"fault-began:b" + change("a", "Switch"), nil},
		"a restart beside an outage":     {"program-down:b" + later + change("a", "Switch"), []string{RuleOneDown}},
		"a restart after an outage":      {"program-down:b" + later + "program-up:b" + change("a", "Switch"), nil},
		"no quorum during a restart":     {change("a", "Switch") + missed(lostReads), []string{RuleQuorum}},
		"a fault during a restart":       {change("a", "Switch") + "fault-began:b" + missed(lostReads), nil},
		"a fault after a restart":        {change("a", "Switch", "none") + "fault-began:b" + missed(lostReads), []string{RuleQuorum}},
		"a second try":                   {reverted + change("a", "Prepare", "Switch"), []string{RuleNotAgain}},
		"a try on the next server":       {reverted + change("b", "Prepare", "Switch"), []string{RuleNotAgain}},
		"a try with another spec":        {reverted + "spec-changed" + change("a", "Prepare", "Switch"), nil},
		"a change in place replaces":     {"in-place-step machine-created:d", []string{RuleInPlace}},
		"a change in place evicts":       {"in-place-step pod-terminating:a", []string{RuleInPlace}},
		"a replacement after a change":   {"in-place-step changing-step" + drain, nil},
	} {
		if got := broken(Final(run(tc.events))); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
}

func TestSoFarWaitsForLateWatches(t *testing.T) {
	const early = "deletion-asked:a machine-deleting:a member-gone:a lease-renewed:b"
	if got := SoFar(run(early)); len(got) > 0 {
		t.Errorf("judged too early: %v", got)
	}
	if got := broken(SoFar(run(early + " lease-renewed:b"))); !slices.Equal(got, []string{RuleDrained}) {
		t.Errorf("got %q", got)
	}
}

func TestWrites(t *testing.T) {
	if !Writes(5, nil).OK || Writes(5, []int{3}).OK || Writes(0, nil).OK {
		t.Error("only acknowledged writes of which none is lost may pass")
	}
}

func TestOnlyWritesBetweenTheSnapshotAndTheRestoreMayBeLost(t *testing.T) {
	// Each note is a write. Its detail tells whether the write may be lost.
	events := run(`note::no snapshot-asked:old note::no snapshot-asked:x note::yes machine-created:d snapshot-asked:unused note::yes
		restore-confirmed:x note::yes machine-created:e note::no machine-created:f note::no snapshot-asked:y note::no machine-created:g`)
	for i, e := range events {
		if e.Kind == timeline.Note && MayBeLost(events, e.At) != (e.Detail == "yes") {
			t.Errorf("event %d: want %s", i, e.Detail)
		}
	}
}

func TestConverges(t *testing.T) {
	goal := Goal{Since: start.Add(2 * time.Minute), Servers: 1, Stall: time.Minute}
	talk := strings.Repeat(" control-plane lease-renewed:a ", 2)
	for name, tc := range map[string]struct {
		events  string
		missing []string
		ok      bool
	}{
		"slow progress":          {talk + "machine-created:d" + talk + "member-added:d" + talk, []string{"d"}, true},
		"only conditions change": {talk + talk, []string{"d"}, false},
		"idle":                   {talk + talk, nil, true},
		"endless restarts":       {strings.Repeat(" change-step:a:Switch", 4), []string{"a"}, false},
		"endless preparations":   {strings.Repeat(" change-step:a:Prepare", 8), []string{"a"}, false},
		"endless replacements":   {strings.Repeat(" machine-created:d", 4), []string{"d"}, false},
	} {
		events := run(tc.events)
		if got := goal.Converges(events, tc.missing, events[len(events)-1].At); got.OK != tc.ok {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
