package scope

import (
	"context"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
)

// Paused reports whether the Cluster or the control plane is paused.
func (s *Scope) Paused() bool { return annotations.IsPaused(s.Cluster, s.ControlPlane) }

// PausedMeanwhile reports whether the Cluster or the control plane has been
// paused since the Scope was loaded.
func (s *Scope) PausedMeanwhile(ctx context.Context, r client.Reader) (bool, error) {
	now, _, err := s.reload(ctx, r)
	return err == nil && now.Paused(), err
}

// reload reads the control plane and its Cluster again. Do not change the result: a
// cache does not copy the objects, because upkeep reads them before each of its steps.
// After an error, the key identifies the object that could not be read.
func (s *Scope) reload(ctx context.Context, r client.Reader) (*Scope, client.ObjectKey, error) {
	now := &Scope{ControlPlane: &controlplanev1.RKE2ControlPlane{}, Cluster: &clusterv1.Cluster{}}
	key := client.ObjectKeyFromObject(s.ControlPlane)
	if err := r.Get(ctx, key, now.ControlPlane, client.UnsafeDisableDeepCopy); err != nil {
		return nil, key, fmt.Errorf("failed to read control plane %s: %w", key, err)
	}
	if err := r.Get(ctx, s.ClusterKey(), now.Cluster, client.UnsafeDisableDeepCopy); err != nil {
		return nil, s.ClusterKey(), fmt.Errorf("failed to read Cluster %s: %w", s.ClusterKey(), err)
	}
	return now, key, nil
}

// Changed reads the control plane, its Cluster, its Machines, its operation and the missing
// infrastructure machines of leaving servers again. The result describes the first difference
// from the Scope that decisions depend on, and is empty if there is no difference. Only a
// reader without a cache proves that there is none. Newer then contains the objects, so that
// a cache can catch up.
func (s *Scope) Changed(ctx context.Context, live client.Reader) (string, error) {
	now, key, err := s.reload(ctx, live)
	if apierrors.IsNotFound(err) {
		return key.String() + " was deleted", nil
	} else if err != nil {
		return "", err
	}
	if now.Machines, now.Foreign, err = Machines(ctx, live, now.ControlPlane, now.Cluster.Name); err != nil {
		return "", err
	}
	s.Newer = append(s.Newer, now.ControlPlane, now.Cluster)
	for _, machine := range now.Machines {
		s.Newer = append(s.Newer, machine)
	}
	if changed := s.ownerChanged(now); changed != "" {
		return changed, nil
	}
	if changed := s.machinesChanged(now); changed != "" {
		return changed, nil
	}
	if changed, err := s.absenceChanged(ctx, live); changed != "" || err != nil || s.Operation == nil {
		return changed, err
	}
	changed, newer, err := s.Operation.Changed(ctx, live, s.ControlPlane.Namespace)
	s.Newer = append(s.Newer, newer...)
	return changed, err
}

// ownerChanged compares the control plane and its Cluster.
func (s *Scope) ownerChanged(now *Scope) string {
	cp, cluster := now.ControlPlane, now.Cluster
	switch {
	case cp.UID != s.ControlPlane.UID || cluster.UID != s.Cluster.UID:
		return "the control plane was deleted and created again"
	case now.Paused() != s.Paused():
		return "the control plane was paused"
	case cp.Generation != s.ControlPlane.Generation:
		return "the spec of the control plane has changed"
	case cluster.Generation != s.Cluster.Generation:
		return "the spec of the Cluster has changed"
	case deleted(cp) != deleted(s.ControlPlane) || deleted(cluster) != deleted(s.Cluster):
		return "the control plane was deleted"
	case !maps.Equal(cp.Annotations, s.ControlPlane.Annotations):
		return "the annotations of the control plane have changed"
	case now.InitializedOnRecord() != s.InitializedOnRecord():
		return "the first server has started"
	default:
		return ""
	}
}

func (s *Scope) machinesChanged(now *Scope) string {
	for _, name := range now.Names() {
		if before := s.Machines[name]; before == nil || !equalForDecisions(before, now.Machines[name]) {
			return "Machine " + name + " has changed"
		}
	}
	switch {
	case len(now.Machines) != len(s.Machines):
		return "a Machine was deleted"
	case !maps.EqualFunc(now.Foreign, s.Foreign, func(a, b *clusterv1.Machine) bool { return a.UID == b.UID }):
		return "a Machine that the control plane does not control was created or deleted"
	default:
		return ""
	}
}

func deleted(obj client.Object) bool { return !obj.GetDeletionTimestamp().IsZero() }

// equalForDecisions compares the parts of two Machines that decisions depend on.
// Other conditions change frequently.
func equalForDecisions(a, b *clusterv1.Machine) bool {
	return a.UID == b.UID && deleted(a) == deleted(b) && maps.Equal(a.Annotations, b.Annotations) &&
		a.Spec.Version == b.Spec.Version && a.Status.NodeRef == b.Status.NodeRef &&
		conditions.GetReason(a, clusterv1.MachineDeletingCondition) == conditions.GetReason(b, clusterv1.MachineDeletingCondition) &&
		desired.Marked(a) == desired.Marked(b)
}

// OnUpdate returns a predicate that accepts creations, deletions, and the updates for which changed returns true. A resync
// changes nothing, and needs no reconcile: each reconcile sets the time of the next one.
func OnUpdate[T client.Object](changed func(before, after T) bool) predicate.Predicate {
	return predicate.Funcs{UpdateFunc: func(e event.UpdateEvent) bool {
		before, ok := e.ObjectOld.(T)
		after, okAfter := e.ObjectNew.(T)
		return ok && okAfter && changed(before, after)
	}}
}
