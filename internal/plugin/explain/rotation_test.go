package explain

import (
	"slices"
	"testing"
	"time"

	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// rotates returns servers that have prepared the current round of a rotation.
func rotates(n int, what model.RotationSubject, step model.RotationStep, calls ...model.Call) *Input {
	in := healthy(n)
	in.Observation.Rotation = &model.Rotation{
		Name: "audit", What: what, Step: step, Calls: calls, Possible: model.Known(true, now), Started: step != model.RotationPending && step != model.RotationPrepare,
	}
	for i := range in.Observation.Machines {
		m := &in.Observation.Machines[i]
		if step != model.RotationPending && step != model.RotationWorkers {
			m.Due = []model.RestartPurpose{model.ForRotation}
			in.at(m.Name, model.StepPrepare, model.ChangeSucceeded, time.Minute, "")
		}
	}
	return in
}

var rotationSituations = map[string]func() *Input{
	"a rotation needs consent": func() *Input { return rotates(3, model.EncryptionKeys, model.RotationPending, model.ReplaceKey) },
	"a rotation waits for an unhealthy server": func() *Input {
		in := rotates(3, model.Token, model.RotationPending, model.ReplaceToken)
		in.silent("cp-b")
		return in
	},
	"a server restarts for a rotation, and a rollout waits": func() *Input {
		in := rotates(3, model.EncryptionKeys, model.RotationRestart, model.AddKey, model.UseKey, model.Reencrypt).at("cp-c", model.StepSwitch, model.ChangeRunning, 20*time.Second, "")
		in.Observation.Rotation.Round = 1
		m := in.machine("cp-b")
		m.Due, m.Change = nil, nil
		in.outdate("cp-a", "cp-b", "cp-c")
		return in
	},
	"RKE2 encrypts all Secrets": func() *Input {
		in := rotates(1, model.EncryptionKeys, model.RotationCall, model.ReplaceKey)
		in.Observation.Rotation.Attempt = model.CallAttempt{State: model.CallRunning, Machine: "cp-a"}
		return in
	},
	"a worker stops a rotation": func() *Input {
		in := rotates(3, model.Certificates, model.RotationWorkers, model.NoCall)
		in.Observation.Rotation.Workers = model.Known(model.RotatingWorkers{Left: 4, Node: "w-1", Problem: "the Node is not Ready"}, now)
		return in
	},
}

func TestStatesOfRotations(t *testing.T) {
	for name, want := range map[string]State{
		"a rotation needs consent": Blocked, "a rotation waits for an unhealthy server": Blocked, "a worker stops a rotation": Blocked,
		"a server restarts for a rotation, and a rollout waits": InProgress, "RKE2 encrypts all Secrets": InProgress,
	} {
		if got := explained(situations[name]()).State; got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

// Without the record, all servers look due, and a status from before the rotation looks settled.
func TestLimitedViewOfARotation(t *testing.T) {
	in := rotates(3, model.Token, model.RotationRestart, model.ReplaceToken)
	if e := explained(in); !slices.Equal(e.Rotation.Due, []string{"cp-a", "cp-b", "cp-c"}) {
		t.Errorf("%+v", e.Rotation)
	}
	for i := range in.Observation.Machines {
		in.Observation.Machines[i].Change = nil
	}
	in.Limited, in.Reported.Settled = "forbidden", true
	if e := explained(in); len(e.Rotation.Due) > 0 || e.State != InProgress {
		t.Errorf("%+v", e)
	}
}

func TestServerLeavesDuringARotation(t *testing.T) {
	in := rotates(3, model.Certificates, model.RotationRestart, model.NoCall)
	in.deleted("cp-b", model.PhaseDraining, ago(time.Minute), "")
	if e := explained(in); e.Leaving == nil || e.Leaving.Machine != "cp-b" {
		t.Errorf("%+v", e)
	}
}

// The plugin sees a restart for the first time, and the manager has seen the restart for hours.
func TestOnlyTheManagerKnowsThatAWorkerIsStuck(t *testing.T) {
	for _, stuck := range []bool{false, true} {
		in := rotates(3, model.Certificates, model.RotationWorkers, model.NoCall)
		in.Observation.Rotation.Workers = model.Known(model.RotatingWorkers{Left: 1, Node: "w-1", Busy: true}, now)
		in.Reported.Waits = []Wait{{Wait: model.Wait{Rule: plan.RestartWorkersOneAtATime, NeedsOperator: stuck, Message: "the restart does not end"}}}
		if e := explained(in); (e.State == Blocked) != stuck || (e.Waits[0].Message == "the restart does not end") != stuck {
			t.Errorf("stuck %t: %+v", stuck, e)
		}
	}
}
