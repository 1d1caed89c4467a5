package replay

import (
	"slices"
	"testing"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/sim/environment"
	"github.com/drover-project/drover/test/support/storytest"
)

func rotationOf(subject environment.Subject, servers int) environment.Start {
	return environment.Start{
		Servers: servers, Surge: 1, AtRest: true, Budget: everyFault(),
		Rotation: environment.Rotation{Subject: subject, Snapshot: environment.SnapshotMissing, OutageAccepted: true, Workers: 2},
	}
}

// A trace may begin before the request, or in any step.
func TestReplayFollowsRotations(t *testing.T) {
	before := record(t, environment.Start{Servers: 3, Surge: 1, AtRest: true}, 1)
	for subject := environment.Certificates; subject < environment.NumSubjects; subject++ {
		if err := replay(slices.Concat(before, record(t, rotationOf(subject, 3), 5))); err != nil {
			t.Errorf("%s: %v", subject, err)
		}
		all := record(t, rotationOf(subject, 1), 1)
		for from := range all {
			if err := replay(all[from:]); err != nil {
				t.Errorf("%s, one server, from observation %d: %v", subject, from, err)
			}
		}
	}
}

func TestReplayFollowsTheEndsOfARotation(t *testing.T) {
	for _, tc := range []struct {
		step    model.RotationStep
		happens string
	}{
		{model.RotationPrepare, "a user deletes the RKE2Rotation"},
		{model.RotationPrepare, "a user requests a restore"},
		{model.RotationRestart, "a user requests a restore"},
		{model.RotationRestart, "a user deletes Machine cp-1"},
	} {
		s := storytest.NewStage(rotationOf(environment.Token, 3))
		var all []observed
		for happened := false; len(all) < 400 && !s.Reached(); {
			now := observe(t, s)
			all = append(all, now)
			steps, texts := s.Steps()
			at := slices.IndexFunc(steps, environment.Step.Progress)
			if r := now.seen.Rotation; !happened && r != nil && r.Step == tc.step {
				at, happened = slices.Index(texts, tc.happens), true
			}
			if at >= 0 {
				if err := s.Apply(steps[at]); err != nil {
					t.Fatal(err)
				}
			}
		}
		if err := replayWith(everyFault(), append(all, observe(t, s))); err != nil || !s.Reached() {
			t.Errorf("%s in the step %s: %v; the goal is reached: %t", tc.happens, tc.step, err, s.Reached())
		}
	}
}

func TestReplayFindsARoundThatIsLeftOut(t *testing.T) {
	all := slices.DeleteFunc(record(t, rotationOf(environment.AESKeys, 1), 1), func(x observed) bool {
		return x.seen.Rotation != nil && x.seen.Rotation.Round == 1
	})
	if err := replay(all); !IsGap(err) {
		t.Errorf("got %v, want a gap", err)
	}
}
