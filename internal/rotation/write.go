package rotation

import (
	"context"
	"errors"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation/progress"
	"github.com/drover-project/drover/internal/workload"
)

// ErrOtherStep means that an action does not follow from the step in the record.
var ErrOtherStep = errors.New("the rotation is in another step")

const (
	// idLength is the length of a rotation's ID.
	idLength = 10
	// resultTimeout is the timeout for the write of a call's result.
	resultTimeout = 10 * time.Second
)

// Writer writes the progress of the rotation that is the current operation of a scope. A write fails with a conflict if
// its object has changed since the scope was loaded. After a successful write, the scope contains what was written.
type Writer struct {
	Caller  Caller
	Workers *Workers
}

func (w Writer) records() progress.Writer { return progress.Writer{Client: w.Caller.Client} }

// Advance records the next step. calls are the Calls of the observation.
func (w Writer) Advance(ctx context.Context, s *scope.Scope, to model.AdvanceRotation, calls []model.Call) error {
	op := s.Operation
	isPending := op.Phase() == record.Requested && !op.Lost
	isFirstStep := to.Step == model.RotationPrepare && to.Round == 0
	if isPending && isFirstStep && len(calls) > 0 {
		return w.begin(ctx, s, calls)
	}
	if op.Rotating() == nil || !follows(op.Rotating(), to) {
		return ErrOtherStep
	}
	r := *op.Rotating()
	if op.Phase() != record.Started {
		// The annotation comes first: a rotation without its object is found only through the annotation.
		if err := w.announce(ctx, s); err != nil {
			return err
		}
		if Snapshot(s, op) == "" {
			if err := w.dropSnapshot(ctx, s, &r); err != nil {
				return err
			}
			r.Snapshot = ""
		}
	}
	if r.Step == model.RotationCall && to.Step == model.RotationRestart {
		if err := w.Caller.Finish(ctx, s, &r); err != nil {
			return err
		}
		if err := w.records().SetPreviousToken(ctx, s, r.FromToken, true); err != nil {
			return err
		}
	}
	if r.Step == model.RotationRestart && r.What == model.EncryptionKeys {
		if repeats, err := w.repeatRestarts(ctx, s, r); repeats || err != nil {
			return err
		}
	}
	if r.Step == model.RotationRestart && r.Call() == model.ReplaceKey {
		if err := w.Caller.OpenGate(ctx, s); err != nil {
			return err
		}
	}
	if r.Step == model.RotationRestart {
		r.Attempt = record.Attempt{}
		r.Repeated = nil
	}
	r.Step = to.Step
	r.Servers = nil
	switch to.Step {
	case model.RotationRestart:
		r.Servers = s.Names()
	case model.RotationPrepare:
		r.Round = to.Round
	default:
	}
	return w.save(ctx, s, r)
}

// follows reports whether a step is a successor of the recorded one.
func follows(r *record.Rotation, to model.AdvanceRotation) bool {
	switch r.Step {
	case model.RotationPrepare:
		if r.Call() == model.NoCall {
			return to.Round == r.Round && to.Step == model.RotationRestart
		}
		return to.Round == r.Round && to.Step == model.RotationCall
	case model.RotationCall:
		return to.Round == r.Round && (to.Step == model.RotationRestart || to.Step == model.RotationPrepare)
	case model.RotationRestart:
		if isLastRound := r.Round == len(r.Calls)-1; isLastRound {
			return to.Step == model.RotationWorkers
		}
		return to.Step == model.RotationPrepare && to.Round == r.Round+1
	default:
		return false
	}
}

// begin creates the record, in place of the record of a canceled rotation.
func (w Writer) begin(ctx context.Context, s *scope.Scope, calls []model.Call) error {
	op := s.Operation
	r := &record.Rotation{
		ID: rand.String(idLength), What: model.RotationSubject(op.Source()), Calls: calls, Step: model.RotationPrepare,
		AfterRestore: s.ControlPlane.Annotations[controlplanev1.RestoreAnnotation],
	}
	r.Snapshot = snapshotName(op.Name, r.ID)
	if err := w.Caller.Begin(ctx, s, r); err != nil {
		return err
	}
	return w.store(ctx, s, &record.Record{Phase: record.Verified, Rotation: r})
}

// snapshotName returns a name of at most 63 characters, because the name becomes part of the name of a file.
func snapshotName(rotation, id string) string {
	const longest = 63 - len("before--") - idLength
	return "before-" + strings.TrimRight(rotation[:min(len(rotation), longest)], "-.") + "-" + id
}

// announce names the rotation on the control plane.
func (w Writer) announce(ctx context.Context, s *scope.Scope) error {
	if s.ControlPlane.Annotations[controlplanev1.RotationAnnotation] == s.Operation.Name {
		return nil
	}
	cp := s.ControlPlane.DeepCopy()
	metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.RotationAnnotation, s.Operation.Name)
	return w.records().Patch(ctx, s, cp)
}

// save writes the progress of a rotation that has started.
func (w Writer) save(ctx context.Context, s *scope.Scope, r record.Rotation) error {
	r.OutageAccepted = outageAccepted(s.Operation)
	return w.store(ctx, s, &record.Record{Phase: record.Started, Rotation: &r})
}

// store writes the record. The scope changes only after a successful write.
func (w Writer) store(ctx context.Context, s *scope.Scope, rec *record.Record) error {
	op := *s.Operation
	rec.Kind = record.Rotations
	rec.Source = op.Source()
	if op.Request.Object != nil {
		rec.Request = op.Request.Object.GetUID()
	}
	if err := w.records().Save(ctx, s, op.Name, rec.Replacing(op.Stored)); err != nil {
		return err
	}
	op.Record = rec
	op.Stored = rec
	s.Operation = &op
	return nil
}

// Call makes the call of the current round. failure is why the call has failed, empty if it has not.
func (w Writer) Call(ctx context.Context, s *scope.Scope, call model.CallSupervisor) (failure string, err error) {
	if r := s.Operation.Rotating(); r == nil || r.Step != model.RotationCall || r.Call() != call.Call {
		return "", ErrOtherStep
	}
	r := *s.Operation.Rotating()
	// Without an attempt in the record, the planner may still step back and repair a server.
	if err := w.Caller.guardCall(ctx, s, &r); err != nil {
		return "", err
	}
	r.Attempt = record.Attempt{Machine: call.Machine, Number: r.Attempt.Number + 1}
	if err := w.save(ctx, s, r); err != nil {
		if needsGate(s, &r) {
			err = errors.Join(err, w.Caller.openUnusedGate(context.WithoutCancel(ctx), s))
		}
		return "", err
	}
	// The attempt was recorded in time. An interruption would only leave its result unknown.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), workload.TimeoutsOf(ctx).Total()+resultTimeout)
	defer cancel()
	r.Attempt.Answered, r.Attempt.Failure = w.Caller.Call(ctx, s, &r, call.Machine)
	return r.Attempt.Failure, w.save(ctx, s, r)
}

// RestartWorker begins the restart of a worker.
func (w Writer) RestartWorker(ctx context.Context, s *scope.Scope, node string) error {
	if !inWorkers(s.Operation) {
		return ErrOtherStep
	}
	r := *s.Operation.Rotating()
	return w.Workers.Restart(ctx, s, &r, node, func() error { return w.save(ctx, s, r) })
}

func inWorkers(op *record.Operation) bool {
	return op.Rotating() != nil && op.Rotating().Step == model.RotationWorkers
}

// Continue does what a started rotation needs without the planner: it writes a lost annotation again, records the
// confirmation of an outage, and drives the restart of a worker. Continue also closes the records of other rotations.
// The current operation may be of any kind, or nil.
func (w Writer) Continue(ctx context.Context, s *scope.Scope) error {
	if s.Paused() {
		return nil
	}
	return errors.Join(w.closeRecords(ctx, s), w.continueStarted(ctx, s))
}

func (w Writer) continueStarted(ctx context.Context, s *scope.Scope) error {
	op := s.Operation
	switch {
	case op != nil && op.Supersedes != nil: // the rotation continues if the restore is canceled
		return nil
	case op.Rotating() == nil || op.Phase() != record.Started:
		return w.Workers.Drive(ctx, s, nil, nil)
	}
	r := *op.Rotating()
	err := w.announce(ctx, s)
	if err == nil && r.OutageAccepted != outageAccepted(op) {
		err = w.save(ctx, s, r)
	}
	if err == nil && r.Step == model.RotationPrepare && r.Call() == model.ReplaceKey {
		err = w.Caller.openUnusedGate(ctx, s) // the planner has stepped back
	}
	if err != nil {
		return err
	}
	return w.Workers.Drive(ctx, s, &r, func() error { return w.save(ctx, s, r) })
}

// Refuse ends a rotation that has changed nothing. It writes the record first, because only the record contains the cause.
// The controller of rotations then writes the end to the control plane and the status. A started rotation may have no
// RKE2Rotation any more, so for that one Refuse writes the control plane itself.
func (w Writer) Refuse(ctx context.Context, s *scope.Scope, why string) error {
	op := s.Operation
	r, started := op.Rotating(), op.Phase() == record.Started
	if op.Lost || op.Phase().Ended() {
		return ErrOtherStep
	}
	// After the start, a rotation can only be refused while it waits for the gate and has changed nothing.
	if started && !awaitsGate(s, r) {
		return ErrOtherStep
	}
	if started {
		// The gate refuses the write of the record, also for a moment after its deletion.
		if err := w.Caller.openUnusedGate(ctx, s); err != nil {
			return err
		}
	}
	if err := w.dropSnapshot(ctx, s, r); err != nil {
		return err
	}
	if err := w.store(ctx, s, &record.Record{Phase: record.Refused, Why: why}); err != nil || !started {
		return err
	}
	return w.records().End(ctx, s, s.Operation, record.Refused, why)
}

// Complete ends a rotation after its last step. leftOut describes the Nodes that have not restarted.
func (w Writer) Complete(ctx context.Context, s *scope.Scope, leftOut string) error {
	if !inWorkers(s.Operation) {
		return ErrOtherStep
	}
	if r := *s.Operation.Rotating(); r.LeftOut != leftOut {
		r.LeftOut = leftOut
		if err := w.save(ctx, s, r); err != nil {
			return err
		}
	}
	before := s.ControlPlane
	err := w.records().End(ctx, s, s.Operation, record.Completed, "")
	if apierrors.IsConflict(err) && s.ControlPlane != before {
		return nil // the controller of rotations has seen the end, and was faster with the record
	}
	return err
}
