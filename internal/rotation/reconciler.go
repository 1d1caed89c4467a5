// Package rotation contains the controller of RKE2Rotations, and the reads and writes of a rotation: the observation,
// the steps of the record, the calls to RKE2's supervisor, and the restarts of workers. The controller reports the
// progress, and writes the end of a rotation where it is missing. The planner of the control plane decides all steps.
package rotation

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation"
	"github.com/drover-project/drover/internal/operation/progress"
)

// Reconciler reports the progress of RKE2Rotations. All inputs are watched and come from the cache. Each write of a
// record or a control plane has a lock.
type Reconciler struct{ operation.Lifecycle }

// SetupWithManager registers the controller and its watches.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	watches := []operation.Watch{{Kind: &corev1.Secret{}, ClusterName: clusterOfRecord}}
	for _, kind := range record.Kinds() {
		watches = append(watches, operation.Watch{Kind: kind.New(), ClusterName: func(o client.Object) string { return record.RequestOf(o).Cluster }})
	}
	return operation.Register(mgr, r.Lifecycle, operation.Kind[*controlplanev1.RKE2Rotation]{
		Name: "rke2rotation", Owned: true, Concurrency: 2, Watches: watches,
		New:         func() *controlplanev1.RKE2Rotation { return &controlplanev1.RKE2Rotation{} },
		NewList:     func() client.ObjectList { return &controlplanev1.RKE2RotationList{} },
		ClusterName: func(object *controlplanev1.RKE2Rotation) string { return object.Spec.ClusterName },
		Reconcile: func(ctx context.Context, object *controlplanev1.RKE2Rotation, t operation.Target) (time.Duration, error) {
			return 0, r.reconcile(ctx, object, t)
		},
		WhilePaused: r.reportPause,
		ControlPlaneChanged: func(before, after *controlplanev1.RKE2ControlPlane) bool {
			return !equality.Semantic.DeepEqual(before.Status.Waits, after.Status.Waits) || !equality.Semantic.DeepEqual(before.Annotations, after.Annotations)
		},
	})
}

func clusterOfRecord(secret client.Object) string {
	if !record.IsRecord(secret) {
		return ""
	}
	return secret.GetLabels()[clusterv1.ClusterNameLabel]
}

func (r *Reconciler) reconcile(ctx context.Context, object *controlplanev1.RKE2Rotation, t operation.Target) error {
	if !object.DeletionTimestamp.IsZero() {
		return nil
	}
	q := record.RequestOf(object)
	s, err := t.Scope(ctx, r.Client, r.Client)
	switch {
	case err != nil:
		return err
	case s == nil && q.ShowsEnd():
		return nil
	case s == nil:
		return r.reportHalt(ctx, object, "Waiting for Cluster "+q.Cluster+" and its RKE2ControlPlane")
	}
	op, err := s.Subject().State(ctx, r.Client, object.Name, q)
	switch {
	case err != nil:
		return err
	case op.Phase().Ended():
		return r.finish(ctx, object, s, op)
	default:
		return r.report(ctx, object, current(s, op))
	}
}

// finish reports the end of a rotation in its status. It first writes the end to the control plane and to the record,
// where it is missing. Each of the three proves the end, so the rotation does not run again if a tool resets the others.
func (r *Reconciler) finish(ctx context.Context, object *controlplanev1.RKE2Rotation, s *scope.Scope, op *record.Operation) error {
	if !op.NameTaken && s.Cluster.DeletionTimestamp.IsZero() {
		if err := (progress.Writer{Client: r.Client}).End(ctx, s, op, op.Phase(), op.Record.Why); err != nil {
			return err
		}
	}
	end := ended(op.Record)
	if op.Phase() == record.Completed {
		end.message = Conclusion(object, end.message)
	}
	return r.report(ctx, object, end)
}
