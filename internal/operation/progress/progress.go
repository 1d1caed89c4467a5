// Package progress contains the writes that all kinds of operations share.
package progress

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
)

// Writer writes the record of an operation, and the annotations of the control plane that also show its start and end.
// A write fails with a conflict if its object has changed since the scope was loaded. After a successful write, the
// scope contains what was written.
type Writer struct{ Client client.Client }

// End records the final phase of an operation, first in the control plane and then in the record.
func (w Writer) End(ctx context.Context, s *scope.Scope, op *record.Operation, phase record.Phase, why string) error {
	rec := (&record.Record{Kind: op.Kind, Source: op.Request.Source}).Replacing(op.Stored)
	if op.Record != nil {
		rec = op.Record
	}
	// The control plane lists a limited number of ended operations. An operation that has ended earlier is only added
	// if there is room, so that it does not displace a newer one.
	if cp := s.ControlPlane.DeepCopy(); (!op.Phase().Ended() || record.CanList(cp)) && op.Kind.ListEnd(cp, op.Name, rec.Source, phase) {
		if err := w.Patch(ctx, s, cp); err != nil {
			return err
		}
	}
	rec.Phase = phase
	rec.Why = why
	return w.Save(ctx, s, op.Name, rec)
}

// Save writes the record of the operation with a name.
func (w Writer) Save(ctx context.Context, s *scope.Scope, name string, rec *record.Record) error {
	secret, err := rec.Save(ctx, w.Client, s.Cluster, name)
	if err == nil {
		s.Newer = append(s.Newer, secret)
	}
	return err
}

// SetPreviousToken records whether the servers refuse the token with a hash.
func (w Writer) SetPreviousToken(ctx context.Context, s *scope.Scope, hash string, previous bool) error {
	if cp := s.ControlPlane.DeepCopy(); record.SetPreviousToken(cp, hash, previous) {
		return w.Patch(ctx, s, cp)
	}
	return nil
}

// Patch writes a changed copy of the scope's control plane.
func (w Writer) Patch(ctx context.Context, s *scope.Scope, cp *controlplanev1.RKE2ControlPlane) error {
	if err := w.Client.Patch(ctx, cp, optimistic.From(s.ControlPlane)); err != nil {
		return fmt.Errorf("failed to patch control plane %s: %w", cp.Name, err)
	}
	s.ControlPlane = cp
	s.Newer = append(s.Newer, cp)
	return nil
}
