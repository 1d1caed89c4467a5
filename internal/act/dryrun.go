package act

import (
	"context"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/progress"
)

// DryRun sends the writes of an operation as dry runs, so that a refusal shows before the point of no return. The
// writes are those of the Actor.
type DryRun struct{ actor *Actor }

// NewDryRun returns a DryRun for the management cluster. live reads without a cache.
func NewDryRun(c client.Client, live client.Reader) DryRun {
	// With a fixed name, the same refusal always has the same message.
	return DryRun{New(Options{Client: client.NewDryRunClient(c), Live: live, Suffix: func() string { return "next" }})}
}

// Restore tries the writes that follow the start of the scope's verified restore, and returns the first failure.
func (d DryRun) Restore(ctx context.Context, s *scope.Scope) error {
	a, op := d.actor, s.Operation
	steps := []func(*scope.Scope) error{
		func(s *scope.Scope) error { return a.restores().AdoptIdentity(ctx, s) },
		func(s *scope.Scope) error {
			return a.createMachine(ctx, s, model.CreateMachine{Purpose: model.Restored})
		},
		func(s *scope.Scope) error {
			return progress.Writer{Client: a.Client}.End(ctx, s, s.Operation, operation.Completed, "")
		},
	}
	for _, name := range s.Names() {
		steps = append(steps,
			func(s *scope.Scope) error { return a.deleteMachine(ctx, s, model.DeleteMachine{Machine: name}) },
			func(s *scope.Scope) error {
				return a.releasePreTerminateHook(ctx, s, model.ReleasePreTerminateHook{Machine: name})
			})
	}
	for _, step := range steps {
		// A write also changes the scope and the record in memory.
		copied, copiedOp, record := *s, *op, *op.Record
		copied.Newer, copied.Operation, copiedOp.Record = slices.Clip(s.Newer), &copiedOp, &record
		// An object that exists has passed admission. The record of a drill is never read.
		if err := step(&copied); client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}
	return nil
}
