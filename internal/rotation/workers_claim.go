package rotation

import (
	"context"
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
	engine "github.com/drover-project/drover/internal/plan/worker"
	"github.com/drover-project/drover/internal/restart"
)

// restartsMark is the value of cluster.x-k8s.io/skip-remediation that a rotation sets and removes.
const restartsMark = "drover: the worker restarts for a rotation"

// claim keeps changes in place and MachineHealthChecks away from a Machine, which may be nil.
func (v *visit) claim(ctx context.Context, m *clusterv1.Machine) error {
	return v.annotate(ctx, m, func(meta *metav1.ObjectMeta) {
		metav1.SetMetaDataAnnotation(meta, controlplanev1.RotationAnnotation, v.s.Operation.Name)
		workers.SkipRemediation(meta, restartsMark)
	})
}

func (w *Workers) unclaim(ctx context.Context, m *clusterv1.Machine) error {
	return w.annotate(ctx, m, func(meta *metav1.ObjectMeta) {
		delete(meta.Annotations, controlplanev1.RotationAnnotation)
		workers.AllowRemediation(meta, restartsMark)
	})
}

// annotate also updates m, which must not belong to a cache.
func (w *Workers) annotate(ctx context.Context, m *clusterv1.Machine, change func(*metav1.ObjectMeta)) error {
	if m == nil {
		return nil
	}
	updated := m.DeepCopy()
	change(&updated.ObjectMeta)
	if maps.Equal(updated.Annotations, m.Annotations) {
		return nil
	}
	if err := w.Changer.Client.Patch(ctx, updated, optimistic.From(m)); err != nil {
		return fmt.Errorf("failed to patch Machine %s: %w", m.Name, err)
	}
	*m = *updated
	return nil
}

// current reads a Machine again without a cache. The result is nil if the Machine is gone.
func (w *Workers) current(ctx context.Context, cached *clusterv1.Machine) (*clusterv1.Machine, error) {
	m := &clusterv1.Machine{}
	if err := w.Changer.Live.Get(ctx, client.ObjectKeyFromObject(cached), m); err != nil {
		return nil, client.IgnoreNotFound(fmt.Errorf("failed to read Machine %s: %w", cached.Name, err))
	}
	return m, nil
}

// isStale reports whether the rotation has changed since the scope was loaded from the cache.
func (v *visit) isStale(ctx context.Context) (bool, error) {
	changed, _, err := v.s.Operation.Changed(ctx, v.Changer.Live, v.s.Cluster.Namespace)
	return changed != "", err
}

// release removes the claim of a Machine without an attempt, if the rules for workers allow that. stays is true
// if the Machine still has a claim.
func (w *Workers) release(ctx context.Context, cached *clusterv1.Machine, stale bool) (stays bool, err error) {
	m, err := w.current(ctx, cached)
	if err != nil || m == nil {
		return false, err
	}
	f := worker{machine: m}.facts()
	f.Marked = restart.Claimant(m) != ""
	f.Rotation.Stale = stale
	if engine.Next(f).Step != engine.Drop {
		return f.Marked, nil
	}
	return false, w.unclaim(ctx, m)
}

// releaseIdle removes the claims that attempts have left on Machines that were paused.
func (v *visit) releaseIdle(ctx context.Context) error {
	for _, m := range v.owners.machines {
		// A move loses the name of the Node for a while.
		mayRestart := isBusy(v.r.Worker) && (m.Status.NodeRef.Name == v.r.Worker.Node || !m.Status.NodeRef.IsDefined())
		if restart.Claimant(m) == "" || mayRestart {
			continue
		}
		stale, err := v.isStale(ctx)
		if err != nil {
			return err
		}
		if _, err := v.release(ctx, m, stale); err != nil {
			return err
		}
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
		if restart.Claimant(m) == "" {
			continue
		}
		stays, err := w.release(ctx, m, false)
		if err != nil {
			return err
		}
		paused = paused || stays
	}
	if !paused {
		w.swept.Store(s.ClusterKey(), last)
	}
	return nil
}
