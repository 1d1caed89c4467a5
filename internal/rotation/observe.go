package rotation

import (
	"context"
	"fmt"

	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// Observer observes rotations.
type Observer struct {
	Caller  Caller
	Workers *Workers
	// ManagesItself is true if the cluster is its own management cluster.
	ManagesItself bool
	// DryRuns is a client of the management cluster, which gets only dry runs. Nil means that no write is tried.
	DryRuns client.Client
}

// Observe returns the Rotation of the scope, nil for none. The Snapshot has only its name, and Attempt.For is zero.
func (o Observer) Observe(ctx context.Context, s *scope.Scope) *model.Rotation {
	op := s.Operation
	if !op.Is(record.Rotations) {
		return nil
	}
	out := &model.Rotation{Name: op.Name, What: model.RotationSubject(op.Source()), Step: model.RotationPending, OutageAccepted: outageAccepted(op)}
	out.FollowsWindows = spec(op).FollowWindows
	r := op.Rotating()
	if r == nil {
		o.check(ctx, s, out)
		return out
	}
	out.Step = r.Step
	out.Calls = r.Calls
	out.Round = r.Round
	out.Started = op.Phase() == record.Started
	if o.ManagesItself && awaitsGate(s, r) {
		out.Possible = o.possibleUnless(gateBlocksDrover)
		out.Refusal = gateBlocksDrover
		return out
	}
	out.Possible = o.possibleUnless("")
	if !out.Started {
		out.Possible = o.canStart(ctx, s, r.What, r.Calls)
		if name := Snapshot(s, op); name != "" {
			out.Snapshot = &model.RolloutSnapshot{Name: name}
		}
	}
	switch r.Step {
	case model.RotationCall:
		out.Attempt.Machine = r.Attempt.Machine
		out.Attempt.State, out.Attempt.Message, out.Attempt.HalfDone = o.Caller.State(ctx, s, r)
	case model.RotationWorkers:
		out.Workers = o.Workers.Observe(ctx, s, r)
	default:
	}
	return out
}

// check finds out whether a pending rotation can start.
func (o Observer) check(ctx context.Context, s *scope.Scope, out *model.Rotation) {
	switch op := s.Operation; {
	case op.Lost:
		out.Possible = o.possibleUnless(Lost(op))
		out.Started = true
	case annotations.HasPaused(op.Request.Object):
		out.Possible = o.possibleUnless(fmt.Sprintf("RKE2Rotation %s is paused", op.Name))
	default:
		plan := o.Caller.Check(ctx, s, out.What)
		if o.ManagesItself && willNeedGate(s, plan.Calls) {
			plan = o.Caller.refusedPlan(gateBlocksDrover)
		}
		out.Possible = plan.Possible
		out.Refusal = plan.Refusal
		if !plan.Possible.Known || !plan.Possible.Value {
			return
		}
		out.Possible = o.canStart(ctx, s, out.What, plan.Calls)
		if out.Possible.Value {
			out.Calls = plan.Calls
		}
	}
}

// canStart checks what may change until the start, also while the hosts are prepared.
func (o Observer) canStart(ctx context.Context, s *scope.Scope, what model.RotationSubject, calls []model.Call) model.Fact[bool] {
	if problem := o.Workers.Problem(ctx, s, what); problem != "" {
		return o.possibleUnless(problem)
	}
	return o.tryLaterWrites(ctx, s, calls)
}

func (o Observer) possibleUnless(problem string) model.Fact[bool] {
	return model.Fact[bool]{Known: true, Value: problem == "", Reason: problem, At: o.Caller.Now()}
}

// Lost describes a rotation whose record is lost, with the ways out. Drover does not guess the step: only the record
// shows which servers have the new token or key.
func Lost(op *record.Operation) string {
	giveUp := fmt.Sprintf("delete the RKE2Rotation, remove the annotation %s from the RKE2ControlPlane, and rotate again with another name", controlplanev1.RotationAnnotation)
	way := "Otherwise the servers may disagree about the token or the keys: restore a snapshot from before the rotation. If you have confirmed that the servers agree, " + giveUp
	switch model.RotationSubject(op.Source()) {
	case model.Certificates:
		way = "Otherwise " + giveUp
	case model.EncryptionKeys:
		way += ". If Secrets are then still read-only, run in the workload cluster: " + openGateByHand
	default:
	}
	return fmt.Sprintf("rotation %s has started, and its record (Secret %s) is missing or invalid. To continue, create the Secret again from a backup. %s",
		op.Name, record.Rotations.SecretName(op.Name), way)
}

// Snapshot returns the name of the RKE2Snapshot that a rotation requires or has taken, empty for none.
func Snapshot(s *scope.Scope, op *record.Operation) string {
	r := op.Rotating()
	if r == nil {
		return ""
	}
	config := desired.ServerConfig(s.ControlPlane, s.ControlPlane.Spec.ServerConfig)
	hasNoPlace := config.Etcd.BackupConfig.S3 == nil && !desired.KeepsSnapshotsOnHost(s.ControlPlane)
	takesNoSnapshot := spec(op).SkipSnapshot || hasNoPlace || config.ExternalDatastoreSecret != nil
	if op.Phase() != record.Started && takesNoSnapshot {
		return ""
	}
	return r.Snapshot
}

// spec returns the spec of the RKE2Rotation, empty if the object was deleted.
func spec(op *record.Operation) controlplanev1.RKE2RotationSpec {
	if r, ok := op.Request.Object.(*controlplanev1.RKE2Rotation); ok {
		return r.Spec
	}
	return controlplanev1.RKE2RotationSpec{}
}

// outageAccepted reports whether the user has confirmed an outage. After the start, the confirmation can't be withdrawn.
func outageAccepted(op *record.Operation) bool {
	wasAccepted := op.Rotating() != nil && op.Rotating().OutageAccepted
	return spec(op).AcceptOutage || wasAccepted
}
