package rotation

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/plan"
)

// state is what the status reports.
type state struct {
	reason, message string
	// stalled is true if the rotation does not continue without the user.
	stalled bool
	// progress contains no conditions. Nil keeps the fields as they are.
	progress *controlplanev1.RKE2RotationStatus
}

// report updates the status if it has changed.
func (r *Reconciler) report(ctx context.Context, object *controlplanev1.RKE2Rotation, s state) error {
	completed := metav1.Condition{Type: controlplanev1.RotationCompletedCondition, Status: metav1.ConditionFalse, Reason: s.reason, Message: s.message}
	if s.reason == controlplanev1.RotationCompletedReason {
		completed.Status = metav1.ConditionTrue
	}
	return operation.Report(ctx, r.Client, object, func(o *controlplanev1.RKE2Rotation) {
		operation.SetVerdict(o, completed, s.stalled, model.SeeRunbook(model.RunbookRotationStuck))
		if p := s.progress; p != nil {
			o.Status.Step = p.Step
			o.Status.Round = p.Round
			o.Status.Rounds = p.Rounds
			o.Status.Snapshot = p.Snapshot
		}
	}, completed)
}

// reportHalt reports why the record is not read. The reason stays, because it shows whether the rotation has started.
func (r *Reconciler) reportHalt(ctx context.Context, object *controlplanev1.RKE2Rotation, message string) error {
	reason := conditions.GetReason(object, controlplanev1.RotationCompletedCondition)
	return r.report(ctx, object, state{reason: cmp.Or(reason, controlplanev1.WaitingForClusterReason), message: message})
}

// reportPause reports which object is paused.
func (r *Reconciler) reportPause(ctx context.Context, object *controlplanev1.RKE2Rotation, paused string) error {
	if record.RequestOf(object).ShowsEnd() {
		return nil
	}
	message := "Waiting, because " + paused + " is paused"
	if paused == operation.ThisObject {
		message = "The RKE2Rotation is paused: the rotation does not start, and the status is not updated. A started rotation continues unless the Cluster is paused"
	}
	return r.reportHalt(ctx, object, message)
}

// current returns the state of a rotation that has not ended.
func current(s *scope.Scope, op *record.Operation) state {
	if op.Lost {
		return state{reason: controlplanev1.RotationInProgressReason, message: "Drover can't continue: " + Lost(op), stalled: true}
	}
	out := state{
		reason: controlplanev1.RotationPendingReason, message: "Nothing is rotated yet",
		progress: &controlplanev1.RKE2RotationStatus{Step: string(model.RotationPending)},
	}
	if r := op.Rotating(); r != nil {
		out.message = describe(r)
		out.progress = progressOf(r)
		out.progress.Step = string(r.Step)
		out.progress.Snapshot = Snapshot(s, op)
	}
	started := op.Phase() == record.Started
	if started {
		out.reason = controlplanev1.RotationInProgressReason
	}
	switch current := s.Operation; {
	case current == nil: // the cache does not have the object yet
	case current.Kind == op.Kind && current.Name == op.Name:
		out.message += waitOf(s.ControlPlane, op)
	case started && current.Is(record.Restores):
		out.message = fmt.Sprintf("Waiting for RKE2Restore %s, which supersedes this rotation. To continue this rotation, delete RKE2Restore %[1]s", current.Name)
	case current.Lost:
		out.message = "Waiting, because " + Lost(current)
	case current.Phase() == record.Started:
		out.message = fmt.Sprintf("Waiting for %s %s of the same Cluster", current.Kind, current.Name)
	default:
		out.message = fmt.Sprintf("Waiting for %s %s of the same Cluster, which has not started: see its status, or delete %[1]s %[2]s", current.Kind, current.Name)
	}
	return out
}

func progressOf(r *record.Rotation) *controlplanev1.RKE2RotationStatus {
	return &controlplanev1.RKE2RotationStatus{Round: int32(r.Round + 1), Rounds: int32(len(r.Calls)), Snapshot: r.Snapshot}
}

// describe returns what happens in the current step.
func describe(r *record.Rotation) string {
	var round string
	if len(r.Calls) > 1 {
		round = fmt.Sprintf(" (round %d of %d)", r.Round+1, len(r.Calls))
	}
	switch r.Step {
	case model.RotationPrepare:
		return "Preparing the servers" + round
	case model.RotationCall:
		return "Asking RKE2 to " + r.Call().Task() + round
	case model.RotationRestart:
		return "Restarting the servers" + round
	default:
		return "The servers have restarted"
	}
}

// stepsOfRule lists the rules that wait only in some steps. The status of the control plane shows a wait some seconds
// longer than the record shows its step.
var stepsOfRule = map[string][]model.RotationStep{
	plan.PrepareChangeBeforeRestart:           {model.RotationPrepare, model.RotationRestart},
	plan.TakeSnapshotBeforeRotation:           {model.RotationPrepare},
	plan.PrepareRotationOnAllServers:          {model.RotationPrepare},
	plan.ChangeSharedSecretAlone:              {model.RotationCall},
	plan.RemoveFromLoadBalancersBeforeRestart: {model.RotationRestart},
	plan.WaitForRestart:                       {model.RotationRestart},
	plan.WaitForRestartedServer:               {model.RotationRestart},
	plan.RestartAllServersForRotation:         {model.RotationRestart},
}

// waitOf returns what the rotation waits for, as the end of a message. A pending rotation has a wait of its own, behind
// the waits of other work.
func waitOf(cp *controlplanev1.RKE2ControlPlane, op *record.Operation) string {
	for _, w := range cp.Status.Waits {
		text := w.Message
		pending := w.Rule == plan.StartRotationWhenSettled
		steps, bound := stepsOfRule[w.Rule]
		r := op.Rotating()
		isOfOtherStep := r != nil && bound && !slices.Contains(steps, r.Step)
		if pending != (r == nil) || isOfOtherStep {
			continue
		}
		if w.NeedsOperator && len(w.Blockers) > 0 && w.Blockers[0].Unblock != "" {
			text += "; " + w.Blockers[0].Unblock
		}
		if w.Runbook != "" {
			text += model.SeeRunbook(w.Runbook)
		}
		return ": " + text
	}
	return ""
}

// ended returns the state of a rotation in a final phase.
func ended(rec *record.Record) state {
	out := state{stalled: true, progress: &controlplanev1.RKE2RotationStatus{}}
	if rec.Rotation != nil {
		out.progress = progressOf(rec.Rotation)
	}
	switch rec.Phase {
	case record.Completed:
		out.reason = controlplanev1.RotationCompletedReason
		out.stalled = false
		if rec.Rotation != nil {
			out.message = rec.Rotation.LeftOut
		}
	case record.Superseded:
		out.reason = controlplanev1.RotationSupersededReason
		out.message = "A restore has replaced this rotation. To rotate, create an RKE2Rotation with another name"
	default:
		out.reason = controlplanev1.RotationRefusedReason
		out.message = cmp.Or(rec.Why, "A rotation of this name was refused before. To rotate, create an RKE2Rotation with another name")
	}
	return out
}
