package operate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

func rotationReason(r *controlplanev1.RKE2Rotation) string {
	return conditions.GetReason(r, controlplanev1.RotationCompletedCondition)
}

func rotationCompleted(r *controlplanev1.RKE2Rotation) bool {
	return conditions.IsTrue(r, controlplanev1.RotationCompletedCondition)
}

func rotationEnded(r *controlplanev1.RKE2Rotation) bool {
	return rotationCompleted(r) || rotationReason(r) == controlplanev1.RotationRefusedReason || rotationReason(r) == controlplanev1.RotationSupersededReason
}

// cannotStart reports whether a rotation needs an operator before its first step.
func (o *Operator) cannotStart(ctx context.Context, r *controlplanev1.RKE2Rotation) bool {
	if r.Status.Step != string(model.RotationPending) || rotationReason(r) != controlplanev1.RotationPendingReason {
		return false
	}
	cp, err := o.controlPlane(ctx)
	return err == nil && slices.ContainsFunc(cp.Status.Waits, func(w controlplanev1.Wait) bool {
		return w.Rule == plan.StartRotationWhenSettled && w.NeedsOperator
	})
}

// rotationProgress returns what a rotation does or waits for, with the flags for its remedies.
func (o *Operator) rotationProgress(ctx context.Context, r *controlplanev1.RKE2Rotation) string {
	message := conditions.GetMessage(r, controlplanev1.RotationCompletedCondition)
	cp, err := o.controlPlane(ctx)
	if err != nil || message == "" || rotationEnded(r) {
		return message
	}
	offers := func(remedy model.WaitRemedy) bool {
		if cp.Status.Verdict == nil {
			return offersWithoutRemedies(message, remedy)
		}
		return slices.ContainsFunc(cp.Status.Waits, func(w controlplanev1.Wait) bool {
			ofRollout := plan.Of(w.Rule).Activity == plan.RollingOut
			return w.NeedsOperator && !ofRollout && slices.Contains(w.Remedies, controlplanev1.WaitRemedy(remedy))
		})
	}
	if !r.Spec.AcceptOutage && offers(model.RemedyAcceptOutage) {
		message += " (or run the command again with --accept-outage)"
	}
	if !r.Spec.SkipSnapshot && offers(model.RemedySkipSnapshot) {
		message += " (or run the command again with --skip-snapshot)"
	}
	return message
}

// origin is how the command got its RKE2Rotation.
type origin int

const (
	existing origin = iota
	requested
	// recreated is the object of a started rotation. Only the manager's first status shows whether the subject is right.
	recreated
)

func (o *Operator) otherSubject(r *controlplanev1.RKE2Rotation) error {
	return fmt.Errorf("another operation is in progress: %s has another subject, which %s shows", title(r), o.explainCommand())
}

// rotationState is what a command makes of the status of a rotation. Every state but stateWaiting ends the wait.
type rotationState int

const (
	// stateWaiting means that the rotation runs, or may still start.
	stateWaiting rotationState = iota
	// stateCompleted, stateRefused and stateSuperseded are the ends that the manager reports.
	stateCompleted
	stateRefused
	stateSuperseded
	// stateUnobserved means that no manager has written a status for the command's object in time.
	stateUnobserved
	// stateAccepted means that the manager has not refused the object, and that the user does not wait for the end.
	stateAccepted
	// stateBlocked means that the command's rotation needs an operator before its first step.
	stateBlocked
)

// rotationWatch finds the state of a rotation that a command follows.
type rotationWatch struct {
	operator *Operator
	// created is true if the command has created the object, and waitsForEnd if the user waits for the end.
	created, waitsForEnd bool
	// began is the start of the wait, and lastUnblocked the last time at which nothing blocked the rotation.
	began, lastUnblocked time.Time
}

// state returns the state after a read of the object. A block counts only after it has lasted, because the status of
// the control plane may be behind the cluster.
func (w *rotationWatch) state(ctx context.Context, r *controlplanev1.RKE2Rotation) rotationState {
	isObserved := rotationReason(r) != ""
	switch {
	case rotationCompleted(r):
		return stateCompleted
	case rotationReason(r) == controlplanev1.RotationRefusedReason:
		return stateRefused
	case rotationReason(r) == controlplanev1.RotationSupersededReason:
		return stateSuperseded
	case !isObserved && w.created && time.Since(w.began) > w.operator.patience:
		return stateUnobserved
	case isObserved && !w.waitsForEnd:
		return stateAccepted
	}
	isBlocked := w.created && w.operator.cannotStart(ctx, r)
	if !isBlocked {
		w.lastUnblocked = time.Now()
		return stateWaiting
	}
	if time.Since(w.lastUnblocked) < w.operator.lag {
		return stateWaiting
	}
	return stateBlocked
}

// followRotation follows a rotation to its end. If the command has created the object, and the rotation can't start,
// followRotation deletes the object. Otherwise the rotation would start at a time that the user does not expect.
func (o *Operator) followRotation(ctx context.Context, r *controlplanev1.RKE2Rotation, options RotateOptions, from origin) error {
	if !options.Wait && from != recreated {
		o.printWatchCommand(r)
		return nil
	}
	created := from != existing
	watch := rotationWatch{operator: o, created: created, waitsForEnd: options.Wait, began: time.Now(), lastUnblocked: time.Now()}
	message := func(r *controlplanev1.RKE2Rotation) string { return o.rotationProgress(ctx, r) }
	var state rotationState
	r, err := follow(ctx, o, r, options.Timeout, silentIf(rotationEnded, message), func(r *controlplanev1.RKE2Rotation) bool {
		state = watch.state(ctx, r)
		return state != stateWaiting
	})
	if err != nil {
		return o.afterFailedWait(ctx, r, err)
	}
	ownIsRefused := state == stateRefused && created
	switch {
	case state == stateCompleted:
		if text := message(r); text != "" {
			o.console.Line("%s", text)
		}
		o.console.Line("%s is completed.", title(r))
		return nil
	case state == stateAccepted:
		o.printWatchCommand(r)
		return nil
	case state == stateUnobserved:
		return join(fmt.Errorf("no manager has observed %s for %s: check that the manager runs, and is not older than this plugin", title(r), o.patience), o.withdraw(ctx, r))
	case ownIsRefused && o.goesOn(ctx, r.Name):
		return join(fmt.Errorf("%w; wait for the end of that rotation", o.otherSubject(r)), o.withdraw(ctx, r))
	case ownIsRefused, state == stateBlocked:
		return join(fmt.Errorf("%s can't start: %s", title(r), strings.TrimSuffix(message(r), ".")), o.withdraw(ctx, r))
	default:
		return endedError(r, rotationReason(r), message(r))
	}
}

func (o *Operator) printWatchCommand(r *controlplanev1.RKE2Rotation) {
	o.console.Line("Watch the rotation: %s -w", kubectl("get", r))
}

// afterFailedWait adds to the error of a wait what becomes of the rotation.
func (o *Operator) afterFailedWait(ctx context.Context, r *controlplanev1.RKE2Rotation, err error) error {
	const again = "to follow the rotation, run the command again"
	switch {
	case errors.Is(err, errDeleted):
		return join(err, o.afterDeletion(ctx, r))
	case rotationReason(r) == controlplanev1.RotationInProgressReason:
		return fmt.Errorf("%w; the rotation has started and goes on; %s", err, again)
	default:
		return fmt.Errorf("%w; the rotation goes on; %s; to cancel the rotation before its start: %s", err, again, kubectl("delete", r))
	}
}

// goesOn reports whether the rotation of a name has started and has not ended.
func (o *Operator) goesOn(ctx context.Context, name string) bool {
	cp, err := o.controlPlane(ctx)
	return err == nil && record.Rotations.Running(cp) == name
}

// withdraw deletes an RKE2Rotation, and returns what the user has to know.
func (o *Operator) withdraw(ctx context.Context, r *controlplanev1.RKE2Rotation) error {
	if err := o.remove(ctx, r); err != nil {
		return fmt.Errorf("failed to delete %s: %w; delete the object: %s", title(r), err, kubectl("delete", r))
	}
	if rotationEnded(r) {
		return errors.New("the object is deleted, and has changed nothing")
	}
	return o.afterDeletion(ctx, r)
}

// afterDeletion returns what the deletion of the object means for a rotation. The control plane shows the start
// earlier than the status.
func (o *Operator) afterDeletion(ctx context.Context, r *controlplanev1.RKE2Rotation) error {
	switch cp, err := o.controlPlane(context.WithoutCancel(ctx)); {
	case err != nil:
		return fmt.Errorf("the rotation may have started: %w", err)
	case cp.Annotations[controlplanev1.RotationAnnotation] == r.Name:
		return o.startedError("rotation")
	default:
		return canceledError("rotation")
	}
}
