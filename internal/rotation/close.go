package rotation

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
)

// closeRecords closes the records of rotations that do not go on. The bootstrap provider sees only the records, and an
// open record of the token keeps workers from joining. The deletion of an RKE2Rotation is no reliable trigger: the manager
// may be down, the Cluster may be paused, or another object may already have the name.
func (w Writer) closeRecords(ctx context.Context, s *scope.Scope) error {
	list := &corev1.SecretList{}
	err := w.Caller.Client.List(ctx, list, client.InNamespace(s.Cluster.Namespace), client.MatchingLabels{clusterv1.ClusterNameLabel: s.Cluster.Name}, client.UnsafeDisableDeepCopy)
	if err != nil {
		return fmt.Errorf("failed to list the Secrets of Cluster %s: %w", s.Cluster.Name, err)
	}
	for i := range list.Items {
		if name, ok := strings.CutSuffix(list.Items[i].Name, record.Rotations.SecretName("")); ok {
			// After a conflict, the change causes another reconcile.
			if err := w.closeRecord(ctx, s, name); err != nil && !apierrors.IsConflict(err) {
				return err
			}
		}
	}
	return nil
}

func (w Writer) closeRecord(ctx context.Context, s *scope.Scope, name string) (err error) {
	op := s.Operation
	if !op.Is(record.Rotations) || op.Name != name {
		if op, err = s.Subject().State(ctx, w.Caller.Client, name, record.Request{Kind: record.Rotations}); err != nil {
			return err
		}
	}
	switch {
	case op.Stored == nil, op.Stored.Cluster != s.Cluster.Name, op.Stored.Phase.Ended(), op.NameTaken:
		return nil
	case op.Phase().Ended():
		return w.records().End(ctx, s, op, op.Phase(), op.Record.Why)
	case op.Phase() == record.Requested:
		return w.cancel(ctx, s, op)
	default:
		return nil
	}
}

// cancel frees the name of a rotation that has not started. If the object still exists, the rotation later begins again
// with its checks and another snapshot. The record comes first, because its write fails if the rotation has just
// started. The annotation exists if a start was interrupted.
func (w Writer) cancel(ctx context.Context, s *scope.Scope, op *record.Operation) error {
	canceled := (&record.Record{Kind: record.Rotations, Phase: record.Canceled}).Replacing(op.Stored)
	if op.Stored.Phase != record.Canceled {
		if err := w.dropSnapshot(ctx, s, op.Stored.Rotation); err != nil {
			return err
		}
		if err := w.records().Save(ctx, s, op.Name, canceled); err != nil {
			return err
		}
		op.Stored = canceled
	}
	if s.ControlPlane.Annotations[controlplanev1.RotationAnnotation] != op.Name {
		return nil
	}
	cp := s.ControlPlane.DeepCopy()
	delete(cp.Annotations, controlplanev1.RotationAnnotation)
	return w.records().Patch(ctx, s, cp)
}

// dropSnapshot deletes the snapshot of a rotation unless the snapshot is taken. Its name says "before", and its data would be newer.
func (w Writer) dropSnapshot(ctx context.Context, s *scope.Scope, r *record.Rotation) error {
	if r == nil || r.Snapshot == "" {
		return nil
	}
	snapshot := &controlplanev1.RKE2Snapshot{}
	err := w.Caller.Live.Get(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: r.Snapshot}, snapshot)
	if err == nil && snapshot.Spec.File == "" {
		err = w.Caller.Client.Delete(ctx, snapshot, client.Preconditions{ResourceVersion: &snapshot.ResourceVersion})
	}
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("failed to delete RKE2Snapshot %s: %w", r.Snapshot, err)
	}
	return nil
}
