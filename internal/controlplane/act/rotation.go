package act

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/rotation"
	"github.com/drover-project/drover/internal/workload"
)

func (a *Actor) rotations() rotation.Writer {
	return rotation.Writer{
		Caller:  rotation.Caller{Client: a.Client, Live: a.Live, Connector: a.Connector, Now: a.Now},
		Workers: a.Workers,
	}
}

// rotate carries out an action of the observed rotation.
func (a *Actor) rotate(ctx context.Context, s *scope.Scope, seen *model.Rotation, action model.Action) error {
	if seen == nil || !s.Operation.Is(record.Rotations) || s.Operation.Name != seen.Name {
		return refuse("the rotation is no longer the current operation")
	}
	var err error
	switch act := action.(type) {
	case model.AdvanceRotation:
		err = a.rotations().Advance(ctx, s, act, seen.Calls)
	case model.CallSupervisor:
		var failure string
		// The record has the failure, and the planner decides about another attempt.
		failure, err = a.rotations().Call(ctx, s, act)
		if failure != "" {
			a.Recorder.Eventf(s.ControlPlane, nil, corev1.EventTypeWarning, FailedActionEvent, act.Describe(), "%s", act.Describe()+": "+failure)
		}
	case model.RestartWorker:
		err = a.rotations().RestartWorker(ctx, s, act.Node)
	case model.RefuseRotation:
		err = a.rotations().Refuse(ctx, s, act.Why)
	case model.CompleteRotation:
		err = a.rotations().Complete(ctx, s, seen.Workers.Reason)
	default:
		err = fmt.Errorf("unknown action type %T", action)
	}
	switch {
	case apierrors.IsConflict(err), apierrors.IsAlreadyExists(err), errors.Is(err, rotation.ErrOtherStep):
		return refuse("the control plane or rotation %s has changed since the decision", seen.Name)
	case errors.Is(err, workload.ErrNotConnected):
		return refuse("%v", err)
	default:
		return err
	}
}

// completeRestore first allows writes of Secrets: the restored data may come from a rotation of keys, also of another cluster.
func (a *Actor) completeRestore(ctx context.Context, s *scope.Scope, name string) error {
	if op := s.Operation; op.Is(record.Restores) && op.Name == name && op.Phase() == record.Started {
		// Until the host has reported success, the cluster may go back to its present token.
		if op.RestoresOnHost() {
			if err := a.restores().AdoptIdentity(ctx, s); err != nil {
				return err
			}
		}
		if err := a.rotations().Caller.OpenGate(ctx, s); errors.Is(err, workload.ErrNotConnected) {
			return refuse("%v", err)
		} else if err != nil {
			return err
		}
	}
	return a.recordRestore(ctx, s, name, record.Completed, "")
}
