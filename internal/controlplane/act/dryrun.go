package act

import (
	"context"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secretwrite"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/operation/progress"
	"github.com/drover-project/drover/internal/restore"
)

// dryRunSuffix is fixed, so that the same refusal always has the same message.
const dryRunSuffix = "next"

// DryRun sends the writes of an operation as dry runs, so that a refusal shows before the point of no return. The
// writes are those of the Actor.
type DryRun struct {
	actor    *Actor
	renderer bootstrapdata.Renderer
}

// NewDryRun returns a DryRun for the management cluster. live reads without a cache.
func NewDryRun(c client.Client, live client.Reader, settings bootstrapdata.Settings) DryRun {
	return DryRun{
		actor:    New(Options{Client: client.NewDryRunClient(c), Live: live, Suffix: func() string { return dryRunSuffix }}),
		renderer: bootstrapdata.Renderer{Reader: live, Settings: settings},
	}
}

// Restore tries the writes that follow the start of the scope's verified restore, and returns the first failure.
func (d DryRun) Restore(ctx context.Context, s *scope.Scope) error {
	a, op := d.actor, s.Operation
	ctx = logr.NewContext(ctx, logr.Discard()) // each attempt would log the warnings of admission
	steps := []func(*scope.Scope) error{
		func(s *scope.Scope) error { return a.restores().AdoptIdentity(ctx, s) },
	}
	var replaced []string
	if !op.RestoresOnHost() {
		replaced = s.Names()
		steps = append(steps,
			func(s *scope.Scope) error { return d.bootstrapData(ctx, s) },
			func(s *scope.Scope) error {
				return a.createMachine(ctx, s, model.Observation{}, model.CreateMachine{Purpose: model.Restored})
			})
	}
	steps = append(steps, func(s *scope.Scope) error {
		return progress.Writer{Client: a.Client}.End(ctx, s, s.Operation, record.Completed, "")
	})
	for _, name := range replaced {
		steps = append(steps,
			func(s *scope.Scope) error { return a.deleteMachine(ctx, s, model.DeleteMachine{Machine: name}) },
			func(s *scope.Scope) error {
				return a.releasePreTerminateHook(ctx, s, model.ReleasePreTerminateHook{Machine: name})
			})
	}
	for _, step := range steps {
		// A write also changes the scope and the record in memory.
		copied, copiedOp, rec := *s, *op, *op.Record
		copied.Newer = slices.Clip(s.Newer)
		copied.Operation = &copiedOp
		copiedOp.Record = &rec
		// An object that exists has passed admission. The record of a dry run is never read.
		if err := step(&copied); client.IgnoreAlreadyExists(err) != nil {
			return err
		}
	}
	return nil
}

// bootstrapData tries the Secret that the bootstrap provider creates for the restored server.
func (d DryRun) bootstrapData(ctx context.Context, s *scope.Scope) error {
	s.ControlPlane = restore.ControlPlane(s)
	out, err := d.renderer.NextServer(ctx, s)
	if err != nil {
		return err
	}
	key := client.ObjectKey{Namespace: s.ControlPlane.Namespace, Name: desired.Name(s.ControlPlane, dryRunSuffix)}
	if err := secretwrite.Create(ctx, d.actor.Client, bootstrapdata.Secret(key, s.Cluster.Name, &out)); err != nil {
		return fmt.Errorf("failed to create Secret %s with %d bytes of bootstrap data: %w", key, len(out.Data), err)
	}
	return nil
}
