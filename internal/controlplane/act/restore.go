package act

import (
	"context"
	"errors"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation/progress"
	"github.com/drover-project/drover/internal/restore"
)

func (a *Actor) restores() restore.Writer { return restore.Writer{Client: a.Client, Live: a.Live} }

// recordRestore writes the next phase of the restore with a name.
func (a *Actor) recordRestore(ctx context.Context, s *scope.Scope, name string, phase record.Phase, why string) error {
	op := s.Operation
	isCurrent := op.Is(record.Restores) && op.Name == name
	needsRecord := phase != record.Refused
	if !isCurrent || (needsRecord && op.Record == nil) {
		return refuse("restore %s is not ready", name)
	}
	var err error
	switch phase {
	case record.Started:
		err = a.restores().Start(ctx, s)
	case record.Completed:
		err = a.restores().SetVersion(ctx, s)
	default:
	}
	if err == nil && phase != record.Started {
		err = progress.Writer{Client: a.Client}.End(ctx, s, op, phase, why)
	}
	if apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || errors.Is(err, restore.ErrChanged) {
		return refuse("the control plane or restore %s has changed since the decision", name)
	}
	return err
}

// deletePreviousNodes deletes the Nodes of previous servers. RKE2 deletes their
// passwords.
func (a *Actor) deletePreviousNodes(ctx context.Context, s *scope.Scope, observed model.Observation) error {
	session, err := a.open(ctx, s)
	if err != nil {
		return err
	}
	for _, name := range observed.Restore.PreviousNodes {
		if err := session.Workload.DeleteNode(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
