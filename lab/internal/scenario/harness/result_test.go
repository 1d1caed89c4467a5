package harness

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/drover-project/drover/lab/internal/scenario/timeline"
)

func TestResultsBecomeATable(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results")
	if none, err := ReadResults(file); err != nil || none != nil {
		t.Errorf("without a scenario: %v, %v", none, err)
	}
	for i, name := range []string{"good", "bad"} {
		r := &Run{Log: &timeline.Log{}, Started: time.Now().Add(-time.Minute)}
		if i == 0 {
			r.result.clients(1200*time.Millisecond, 300*time.Millisecond)
			r.result.clients(900*time.Millisecond, 400*time.Millisecond)
			r.Log.Append(timeline.Event{Kind: timeline.MachineCreated, Machine: "m1", Role: timeline.Server})
			r.Log.Append(timeline.Event{Kind: timeline.MachineDeleting, Machine: "m1"})
			r.Log.Append(timeline.Event{Kind: timeline.NodeRemoveAsked, Node: "m1"})
		}
		r.Check("Machine m1", "leaves in order", i == 0, "no")
		if err := r.writeResult(Scenario{Name: name}, i == 0, nil, file); err != nil {
			t.Fatal(err)
		}
	}
	results, err := ReadResults(file)
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	if err := Table(&out, results); err != nil {
		t.Fatal(err)
	}
	want := `scenario  result  duration  longest write gap  longest read gap  member calls     memory
good      PASS    1m0s      1.2s               400ms             1 for 1 servers  0.00 GiB
bad       FAIL    1m0s      -                  -                 -                0.00 GiB
FAIL  bad: Machine m1: leaves in order: no
`
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Error(diff)
	}
}

func TestResultsHaveTheKeysOfBothReleases(t *testing.T) {
	file := filepath.Join(t.TempDir(), "results")
	if err := os.WriteFile(file, []byte(`{"story":"old","ok":true}`+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := (&Run{Log: &timeline.Log{}}).writeResult(Scenario{Name: "new"}, true, nil, file); err != nil {
		t.Fatal(err)
	}
	if data, err := os.ReadFile(file); err != nil || !strings.Contains(string(data), `{"scenario":"new","story":"new",`) {
		t.Errorf("got %s, %v", data, err)
	}
	if results, err := ReadResults(file); err != nil || len(results) != 2 || results[0].Scenario != "old" {
		t.Errorf("got %+v, %v", results, err)
	}
}
