package environment

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/drover-project/drover/internal/model"
)

var rotationSteps = [...]model.RotationStep{
	StepPending: model.RotationPending, StepPrepare: model.RotationPrepare, StepCall: model.RotationCall,
	StepRestart: model.RotationRestart, StepWorkers: model.RotationWorkers,
}

func stepOf(s model.RotationStep) RotationStep {
	return RotationStep(max(0, slices.Index(rotationSteps[:], s)))
}

// callStates are what Drover makes of each CallProgress.
var callStates = [...]model.CallState{
	NotCalled: model.CallDue, CallRuns: model.CallRunning, CallWrites: model.CallRunning,
	CallHasFailed: model.CallFailed, CallIsBroken: model.CallUnknown, CallIsDone: model.CallDone,
}

// lookAtRotation adds what Drover sees of the rotation. While a restore is the current operation, the rotation is hidden.
func (w *World) lookAtRotation(v *View) {
	r := w.Rotation
	if r.Subject == NoSubject {
		return
	}
	r.Stored = Previous
	r.NewKeyInUse = false
	hidden := w.Operation.active() || r.Step == StepUnrequested
	if hidden {
		r = Rotation{}
	}
	if r.Step != StepCall {
		r.Call = NotCalled
	}
	for i := range v.Servers {
		s := &v.Servers[i]
		s.Called = s.Called && r.Step == StepCall
		s.RestartDue = s.RestartDue && !hidden
	}
	v.Rotation = r
}

// rotation returns the rotation for the planner, nil for none. A retry is always due at once, because the planner only
// waits until then.
func (v *View) rotation(n *Names) *model.Rotation {
	r := v.Rotation
	if r.Subject == NoSubject {
		return nil
	}
	out := &model.Rotation{
		Name: "yearly", What: subjects[r.Subject].what, Step: rotationSteps[r.Step], Calls: subjects[r.Subject].calls, Round: int(r.Round),
		Started: r.Started, OutageAccepted: r.OutageAccepted, Snapshot: r.Snapshot.observation(), Possible: model.Known(true, Now),
	}
	switch {
	case r.Impossible && r.active():
		out.Possible = model.Known(false, Now)
		out.Refusal = "the cluster manages itself"
	case r.Impossible:
		out.Calls = nil
		out.Possible = model.Known(false, Now)
		out.Refusal = "Secrets are not encrypted"
	case r.Step == StepPending && v.WorkloadUnknown:
		out.Calls = nil
		out.Possible = model.Unknown[bool](unreadWorkload, Now)
	case r.Step == StepCall:
		out.Attempt = v.attempt(n)
	case r.Step == StepWorkers && v.WorkloadUnknown:
		out.Workers = model.Unknown[model.RotatingWorkers](unreadWorkload, Now)
	case r.Step == StepWorkers:
		out.Workers = model.Known(r.workers(), Now)
	}
	return out
}

// attempt returns the state of the call. Only Nodes show how far a call for keys is.
func (v *View) attempt(n *Names) model.CallAttempt {
	r := v.Rotation
	a := model.CallAttempt{State: callStates[r.Call], For: longAgo, Message: "the call has not succeeded"}
	if r.leftKeyFileAhead() {
		a.HalfDone = true
		a.Message = "the call has ended halfway, so delete the Machine"
	}
	if r.ofKeys() && v.WorkloadUnknown {
		a.State = model.CallUnknown
	}
	if a.State == model.CallRunning {
		a.For = momentAgo
	}
	if i := slices.IndexFunc(v.Servers[:], func(s VisibleServer) bool { return s.Called }); i >= 0 {
		a.Machine = n.Machine[i]
	} else if r.Call != NotCalled {
		a.Machine = "gone"
	}
	return a
}

func (r Rotation) workers() model.RotatingWorkers {
	out := model.RotatingWorkers{Left: int(r.Workers), Busy: r.Worker != WorkerWaits}
	if r.Workers > 0 {
		out.Node = "worker-" + strconv.Itoa(out.Left)
	}
	if r.Worker == WorkerIsBroken {
		out.Problem = "the Node is not Ready"
	}
	return out
}

// rotationOf returns what an Observation shows of a rotation. Without calls, keys count as those of aescbc.
func rotationOf(r *model.Rotation) Rotation {
	if r == nil {
		return Rotation{}
	}
	out := Rotation{
		Step: stepOf(r.Step), Round: uint8(r.Round), Started: r.Started && r.Active(), OutageAccepted: r.OutageAccepted, Impossible: r.Refusal != "",
		Snapshot: snapshotStateOf(r.Snapshot), Call: CallProgress(max(0, slices.Index(callStates[:], r.Attempt.State))),
		Workers: uint8(min(r.Workers.Value.Left, math.MaxUint8)),
	}
	for s := NoSubject + 1; s < NumSubjects; s++ {
		if subjects[s].what == r.What && (out.Subject == NoSubject || slices.Equal(subjects[s].calls, r.Calls)) {
			out.Subject = s
		}
	}
	switch workers := r.Workers.Value; {
	case workers.Problem != "":
		out.Worker = WorkerIsBroken
	case workers.Busy:
		out.Worker = WorkerRestarts
	}
	if out.Worker != WorkerWaits {
		out.Workers = max(out.Workers, 1)
	}
	return out
}

// AssumeRotation sets the rotation of an ObservedState, with the keys and tokens that fit its step. The World must have
// the servers of the ObservedState.
func (w *World) AssumeRotation(r Rotation) {
	w.Rotation = r
	if !r.active() {
		return
	}
	w.Rotation.Stored = r.before()
	if r.Step >= StepRestart || r.Call == CallIsDone {
		w.Rotation.Stored = r.after()
	}
	for i := range w.Servers {
		s := &w.Servers[i]
		if !s.Exists() {
			continue
		}
		s.Generation = w.Rotation.Stored
		if s.RestartDue && s.Task < TaskChecking {
			s.Generation = r.before()
		}
		if r.Subject == Token && (r.Started || s.Record == Prepared) {
			s.HasNewToken = true
		}
	}
}

// Request gives a World the pending rotation of the ObservedState. A replay does not compare pending rotations, because
// they restrict nothing.
func (o *ObservedState) Request(w *World) {
	if r := o.View.Rotation; !w.Rotation.active() && !r.active() {
		w.Rotation = r
	}
}

// recorded returns the part of a rotation that a replay compares.
func (r Rotation) recorded() Rotation {
	if !r.active() {
		return Rotation{}
	}
	return Rotation{Subject: r.Subject, Step: r.Step, Round: r.Round, Started: r.Started}
}

// String describes a rotation in one line.
func (r Rotation) String() string {
	if r.Step == StepUnrequested {
		return "rotation (" + r.Subject.String() + "): not requested yet"
	}
	out := "rotation (" + r.Subject.String() + "): round " + strconv.Itoa(int(r.Round)+1) + ", step " + string(rotationSteps[r.Step])
	if r.Call != NotCalled {
		out += ", call " + strings.ToLower(string(callStates[r.Call]))
	}
	if r.OutageAccepted {
		out += ", outage accepted"
	}
	return out
}

// generationWords describe the Generation of a server.
var generationWords = [...]string{KeyAdded: "reads with the new key", KeyUsed: "writes with the new key", Rotated: "rotated"}
