package judge

import (
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

// onOneHost returns the events of run, in which the server d has the host of the server a.
func onOneHost(words string) []timeline.Event {
	events := run(words)
	for i, e := range events {
		if e.Node == "a" || e.Node == "d" {
			events[i].Node = "host"
		}
		if !strings.HasPrefix(string(e.Kind), "machine-") && !is(timeline.DeletionAsked, timeline.FaultBegan)(e) {
			events[i].Machine = ""
		}
	}
	return events
}

func TestAMachineIsNotJudgedByThePreviousOneOnItsHost(t *testing.T) {
	const (
		leaves = " machine-joined:a deletion-asked:a machine-deleting:a pod-terminating:a pod-gone:a member-gone:a machine-gone:a "
		comes  = " machine-created:d member-added:d:voter machine-joined:d node-ready:d pod-running:d "
		asked  = " deletion-asked:d machine-deleting:d "
	)
	for name, tc := range map[string]struct {
		events string
		want   []string
	}{
		"the second stays":          {leaves + comes, nil},
		"both leave in order":       {leaves + comes + asked + "pod-gone:d member-gone:d machine-gone:d", nil},
		"the second is not drained": {leaves + comes + asked + "member-gone:d", []string{RuleDrained}},
		"the second voter goes":     {leaves + comes + "pod-gone:d member-gone:d", []string{RuleRequested}},
		"the first host was off":    {"fault-began:a" + leaves + comes + asked + "member-gone:d", []string{RuleDrained}},
		"the first member stays": {
			strings.Replace(leaves, "member-gone:a", "", 1) + comes + asked + "pod-gone:d member-gone:d machine-gone:d", []string{RuleHost},
		},
		"the second has no Node": {leaves + "machine-created:d machine-hosted:d member-added:d:voter" + asked + "member-gone:d machine-gone:d", nil},
	} {
		if got := broken(Final(onOneHost(tc.events))); !slices.Equal(got, tc.want) {
			t.Errorf("%s: got %q, want %q", name, got, tc.want)
		}
	}
	events := onOneHost(leaves + comes + asked + "member-gone:d")
	for i := range events {
		events[i].Role = timeline.Server
	}
	if got := timeline.Departures(events); len(got) != 2 || len(got[0].Calls) != 1 || len(got[1].Calls) != 1 {
		t.Errorf("got %v, want two departures with one call each", got)
	}
}
