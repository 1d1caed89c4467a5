package worker

import (
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
)

func attempt(c model.RestartPurpose, step model.ChangeStep, state model.ChangeState) Facts {
	f := Facts{Purpose: c, Followed: true, Attempt: model.Change{Step: step, State: state, Desired: true}}
	if c == model.ForChange {
		f.Update.Mode = model.InPlaceRequire
	}
	return f
}

// The explorer has no clock.
func TestTimeouts(t *testing.T) {
	blockedAgain := attempt(model.ForChange, model.StepPrepare, model.ChangeBlocked)
	blockedAgain.Attempt.Retries = 2
	recovered := attempt(model.ForRotation, model.StepSwitch, model.ChangeFailed)
	recovered.Rotation.FitFor = 5 * time.Minute
	recovering := recovered
	recovering.Rotation.FitFor--
	for _, c := range []struct {
		Facts
		after time.Duration
		want  Step
	}{
		{attempt(model.ForChange, model.StepPrepare, model.ChangeBlocked), 2 * time.Minute, Prepare},
		{blockedAgain, 8 * time.Minute, Prepare},
		{attempt(model.ForChange, model.StepSwitch, model.ChangeCanceled), 2 * time.Minute, Drop},
		{attempt(model.ForChange, model.StepPrepare, model.ChangeRunning), time.Hour, Wait},
		{attempt(model.ForRotation, model.StepPrepare, model.ChangeRunning), 3 * time.Minute, GiveUp},
		{recovered, 5 * time.Minute, Repeat},
		{recovering, time.Hour, Wait},
	} {
		for lasted, want := range map[time.Duration]Step{c.after - 1: Wait, c.after: c.want} {
			c.Attempt.For = lasted
			if got := Next(c.Facts); got.Step != want {
				t.Errorf("%+v: got %+v, want %s", c.Facts, got, want)
			}
		}
	}
}

func TestUnknownStepRestartsNothing(t *testing.T) {
	want := Decision{Step: Wait, Message: `the record of the restart is invalid: step "Reboot", state "Succeeded"`}
	for _, c := range []model.RestartPurpose{model.ForChange, model.ForRotation} {
		if got := Next(attempt(c, "Reboot", model.ChangeSucceeded)); got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
