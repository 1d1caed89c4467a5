package replay

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/internal/trace"
	"github.com/drover-project/drover/test/support/storytest"
)

// The file has the format and the decisions of release f8f0bc6, in its model: the restore of a
// member waits beside a quorum and is canceled, then a snapshot is restored.
func TestReplayFollowsARestoreOfAnEarlierRelease(t *testing.T) {
	file, err := os.Open("testdata/restore-without-survivors.ndjson")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = file.Close() }()
	r := New(environment.BudgetOf(environment.RestoreRequest, environment.RestoreRequest, environment.RestoreCancel))
	for reader := trace.NewReader(file); ; {
		record, err := reader.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		done := record.Result.State == trace.Done
		if err := r.NextAsRecorded(record.Observation, record.Decision, done, !done); err != nil {
			t.Fatalf("line %d: %v", reader.Line(), err)
		}
	}
	if r.Followed() < 10 {
		t.Errorf("%d records", r.Followed())
	}
}

func TestReplayFollowsRestores(t *testing.T) {
	const (
		requests = "a user requests a restore"
		starts   = requests + ";the data to restore are verified;a user accepts the loss of newer data;until the host of cp-3 starts;"
	)
	for name, story := range map[string]string{
		"a refusal":       requests + " of the newest member",
		"a cancel":        requests + ";the data to restore are verified;a user cancels the restore",
		"another cluster": requests + ";the data to restore are verified;the data belong to another cluster",
		"superseded":      starts + "RKE2 fails to restore the data on cp-3;" + requests,
		"not superseded":  starts + requests + ";a user cancels the restore",
	} {
		t.Run(name, func(t *testing.T) {
			may := environment.BudgetOf(environment.RestoreRequest, environment.RestoreRequest, environment.RestoreCancel, environment.RestoreFailure, environment.DoubtfulData)
			s := storytest.NewStage(environment.Start{Servers: 2, Surge: 1, AtRest: true, Budget: may})
			var all []observed
			for step := range strings.SplitSeq(story, ";") {
				if until, runs := strings.CutPrefix(step, "until "); runs {
					all = append(all, observeUntil(t, s, until)...)
					continue
				}
				peek := *s // Drover decides, and the step comes before the action
				all = append(all, observe(t, &peek))
				all[len(all)-1].done = false
				if err := s.Happens(step); err != nil {
					t.Fatal(err)
				}
			}
			if err := replayWith(may, append(all, observeUntil(t, s, "")...)); err != nil {
				t.Error(err)
			}
		})
	}
}

// observeUntil lets Drover and its surroundings act alternately, up to a step or to the goal.
func observeUntil(t *testing.T, s *storytest.Stage, until string) (all []observed) {
	t.Helper()
	for range 200 {
		all = append(all, observe(t, s))
		if all[len(all)-1].decision.Settled() {
			return all
		}
		steps, texts := s.Steps()
		if i := slices.IndexFunc(steps, environment.Step.Progress); i >= 0 && !all[len(all)-1].done {
			if err := s.Apply(steps[i]); err != nil {
				t.Fatal(err)
			}
			if texts[i] == until {
				return all
			}
		}
	}
	t.Fatal("the story does not end")
	return nil
}
