package restore

import (
	"context"
	"errors"
	"time"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/filename"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/progress"
	"github.com/drover-project/drover/internal/operation/transfer"
)

// endCheck is the time between two looks at a restore whose object is deleted, and whose end therefore causes no event.
const endCheck = 30 * time.Second

// end finishes a restore, in the background if a copy may have to be deleted.
func (r *Reconciler) end(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, op *record.Operation) error {
	if op.Record.Copy == "" && op.Record.Supersedes == "" {
		return r.finish(ctx, object, s, op)
	}
	operation.Continue(ctx, transfer.Check, s.Cluster.Name, func(ctx context.Context) (time.Duration, error) { return 0, r.finish(ctx, object, s, op) })
	return nil
}

// finish reports the end of a restore in its status. It first writes the end to the control plane and to the record,
// where it is missing. Each of the three proves the end, so the restore does not run again if a tool resets the others.
func (r *Reconciler) finish(ctx context.Context, object *controlplanev1.RKE2Restore, s *scope.Scope, op *record.Operation) error {
	if !op.NameTaken {
		// A record of the first format has no source. The time identifies a file.
		if name := object.Spec.Source.File; op.Record.Source == "" && name != "" && filename.TakenAt(name).Equal(op.Record.TakenAt) {
			op.Record.Source = op.Request.Source
		}
		if err := errors.Join(r.settle(ctx, s, op), r.settleDeleted(ctx, s, op.Record.Supersedes)); err != nil {
			return err
		}
	}
	return r.report(ctx, object, ended(op.Record))
}

// settle deletes the copy of a restore that has ended, and writes the end.
func (r *Reconciler) settle(ctx context.Context, s *scope.Scope, op *record.Operation) error {
	if r.deleteCopy(ctx, s, op.Record) {
		op.Record.Copy = ""
	}
	return progress.Writer{Client: r.Client}.End(ctx, s, op, op.Phase(), op.Record.Why)
}

// settleDeleted is settle for a restore that may no longer have an object.
func (r *Reconciler) settleDeleted(ctx context.Context, s *scope.Scope, name string) error {
	if name == "" {
		return nil
	}
	op, err := s.Subject().State(ctx, r.Live, name, record.Request{Kind: record.Restores})
	if err != nil {
		return err
	}
	if op.NameTaken || op.Stored == nil || !op.Phase().Ended() {
		return nil
	}
	return r.settle(ctx, s, op)
}

// gone cancels the restore of a deleted RKE2Restore, unless the restore has started. Then its copy goes after its end.
func (r *Reconciler) gone(ctx context.Context, key client.ObjectKey) error {
	r.failures.Delete(key)
	rec, err := record.Restores.Lookup(ctx, r.Live, key)
	switch {
	case errors.Is(err, record.ErrNoRecord):
		return nil
	case err != nil:
		return err
	case rec == nil:
		return nil
	}
	leavesCopy := rec.HostPath != "" && rec.Copy != "" && rec.Phase != record.Canceled
	if rec.Phase != record.Verified && !leavesCopy {
		return nil
	}
	t, admitted, err := r.Admitted(ctx, client.ObjectKey{Namespace: key.Namespace, Name: rec.Cluster})
	if !admitted {
		return err
	}
	s, err := r.load(ctx, t)
	if s == nil || s.Paused() {
		return err
	}
	operation.Continue(ctx, transfer.Check, s.Cluster.Name, func(ctx context.Context) (time.Duration, error) {
		switch {
		case rec.Phase == record.Verified:
			return 0, r.discard(ctx, s, key.Name, rec)
		case rec.Phase.Ended():
			return 0, r.settleDeleted(ctx, s, key.Name)
		default:
			return endCheck, nil
		}
	})
	return nil
}

// discard cancels the record of a restore that has not started, and deletes its copy. The
// record comes first, because its write fails if the restore has just started.
func (r *Reconciler) discard(ctx context.Context, s *scope.Scope, name string, rec *record.Record) error {
	if rec == nil || rec.Phase == record.Canceled {
		return nil
	}
	// If the record shows a start, servers may have been deleted, and the copy may be the only backup of their data.
	own := rec.Cluster == s.Cluster.Name && rec.Phase != record.Started
	rec.Phase = record.Canceled
	if _, err := rec.Save(ctx, r.Client, s.Cluster, name); err != nil {
		return err
	}
	if own {
		r.deleteCopy(ctx, s, rec)
	}
	return nil
}

// deleteCopy deletes the prepared copy of a file, and reports whether the copy was deleted. Any
// other copy stays, because there may be no other backup of its data.
func (r *Reconciler) deleteCopy(ctx context.Context, s *scope.Scope, rec *record.Record) bool {
	_, ofFile := record.FileOf(rec.Source)
	return ofFile && r.deleteFile(ctx, s, rec)
}

func (r *Reconciler) deleteFile(ctx context.Context, s *scope.Scope, rec *record.Record) bool {
	name := rec.Copy
	if name == "" {
		return false
	}
	b, err := r.Verifier.Storage.StoreAt(ctx, s.ControlPlane, rec.HostPath != "")
	if err == nil {
		err = b.Delete(ctx, name)
	}
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "The prepared copy remains", "copy", name)
	}
	return err == nil
}
