package rotation

import (
	"context"
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/restart"
)

// restartsMark is the value of cluster.x-k8s.io/skip-remediation that a rotation sets and removes.
const restartsMark = "drover: the worker restarts for a rotation"

// claim keeps changes in place and MachineHealthChecks away from a Machine, which may be nil.
func (v *visit) claim(ctx context.Context, m *clusterv1.Machine) error {
	return v.annotate(ctx, m, func(meta *metav1.ObjectMeta) {
		metav1.SetMetaDataAnnotation(meta, controlplanev1.RotationAnnotation, v.s.Operation.Name)
		if !metav1.HasAnnotation(*meta, clusterv1.MachineSkipRemediationAnnotation) {
			metav1.SetMetaDataAnnotation(meta, clusterv1.MachineSkipRemediationAnnotation, restartsMark)
		}
	})
}

func (w *Workers) unclaim(ctx context.Context, m *clusterv1.Machine) error {
	return w.annotate(ctx, m, func(meta *metav1.ObjectMeta) {
		delete(meta.Annotations, controlplanev1.RotationAnnotation)
		if meta.Annotations[clusterv1.MachineSkipRemediationAnnotation] == restartsMark {
			delete(meta.Annotations, clusterv1.MachineSkipRemediationAnnotation)
		}
	})
}

func (w *Workers) annotate(ctx context.Context, m *clusterv1.Machine, change func(*metav1.ObjectMeta)) error {
	if m == nil {
		return nil
	}
	updated := m.DeepCopy()
	if change(&updated.ObjectMeta); maps.Equal(updated.Annotations, m.Annotations) {
		return nil
	}
	if err := w.Changer.Client.Patch(ctx, updated, client.MergeFromWithOptions(m, client.MergeFromWithOptimisticLock{})); err != nil {
		return fmt.Errorf("failed to patch Machine %s: %w", m.Name, err)
	}
	return nil
}

// sweep removes the claim of a rotation that was superseded, or has lost its record, during the restart of a worker.
func (w *Workers) sweep(ctx context.Context, s *scope.Scope) error {
	last := s.ControlPlane.Annotations[controlplanev1.RotationAnnotation]
	if swept, _ := w.swept.Load(s.ClusterKey()); last == "" || swept == last {
		return nil
	}
	all, err := w.owners(ctx, s)
	if err != nil {
		return err
	}
	paused := false
	for _, m := range all.machines {
		if restart.Claimant(m) != "" && annotations.HasPaused(m) {
			paused = true
		} else if restart.Claimant(m) != "" {
			if err := w.unclaim(ctx, m); err != nil {
				return err
			}
		}
	}
	if !paused {
		w.swept.Store(s.ClusterKey(), last)
	}
	return nil
}
