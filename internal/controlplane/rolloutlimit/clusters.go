package rolloutlimit

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// clusters are the Clusters by their name, and by the name of their control plane. The maps are nil without Queue.Clusters.
type clusters struct {
	byName, byControlPlane map[client.ObjectKey]*clusterv1.Cluster
}

func (q *Queue) listClusters(ctx context.Context) (clusters, error) {
	if q.Clusters == nil {
		return clusters{}, nil
	}
	list := &clusterv1.ClusterList{}
	if err := q.Clusters.List(ctx, list, client.UnsafeDisableDeepCopy); err != nil {
		return clusters{}, fmt.Errorf("failed to list the Clusters: %w", err)
	}
	out := clusters{byName: map[client.ObjectKey]*clusterv1.Cluster{}, byControlPlane: map[client.ObjectKey]*clusterv1.Cluster{}}
	for i := range list.Items {
		cluster := &list.Items[i]
		out.byName[client.ObjectKeyFromObject(cluster)] = cluster
		if key, ok := scope.ControlPlaneOf(cluster); ok {
			out.byControlPlane[key] = cluster
		}
	}
	return out, nil
}

// of returns the Cluster of a control plane, nil for none. Cluster API sets no owner while a Cluster is paused, as it is
// after a move or the restore of a backup.
func (c clusters) of(cp *controlplanev1.RKE2ControlPlane) *clusterv1.Cluster {
	key := client.ObjectKeyFromObject(cp)
	if owner := c.ownerOf(cp); owner != nil {
		if named, ok := scope.ControlPlaneOf(owner); ok && named == key {
			return owner
		}
	}
	if cluster := c.byControlPlane[key]; cluster != nil && annotations.IsPaused(cluster, cluster) {
		return cluster
	}
	return nil
}

func (c clusters) ownerOf(cp *controlplanev1.RKE2ControlPlane) *clusterv1.Cluster {
	return c.byName[client.ObjectKey{Namespace: cp.Namespace, Name: scope.OwnerName(cp)}]
}

func (c clusters) isPaused(cp *controlplanev1.RKE2ControlPlane) bool {
	cluster := c.of(cp)
	return annotations.HasPaused(cp) || (cluster != nil && ptr.Deref(cluster.Spec.Paused, false))
}

// mayArrive reports whether a control plane without a Cluster looks as if a move had brought it first.
func (c clusters) mayArrive(cp *controlplanev1.RKE2ControlPlane) bool {
	lacksOwner := scope.OwnerName(cp) != "" && c.ownerOf(cp) == nil
	return lacksOwner || annotations.HasPaused(cp) || c.byControlPlane[client.ObjectKeyFromObject(cp)] != nil
}

// check reports whether a control plane counts for slots. If it does not, but is reconciled, why is its wait.
func (c clusters) check(cp *controlplanev1.RKE2ControlPlane, e *entry, now time.Time) (why model.Exclusion, counts bool) {
	if c.byName != nil {
		e.hasNoCluster = c.of(cp) == nil
	}
	if !e.hasNoCluster {
		e.aloneSince = time.Time{}
		return why, true
	}
	e.aloneSince = cmp.Or(e.aloneSince, now)
	if c.mayArrive(cp) && now.Sub(e.aloneSince) < patience {
		return why, true
	}
	if owner := c.ownerOf(cp); owner != nil {
		why = model.Exclusion{
			Kind: clusterv1.ClusterKind, Name: owner.Name, NeedsOperator: true,
			Message: fmt.Sprintf("the rollout gets no rollout slot, because Cluster %s does not name the control plane", owner.Name),
			Unblock: "correct spec.controlPlaneRef of the Cluster, or remove the owner reference of the control plane",
		}
	}
	return why, false
}

// NoteNoCluster records that no Cluster owns a control plane. Such a control plane has no slot, and is in no wave.
func (q *Queue) NoteNoCluster(cp *controlplanev1.RKE2ControlPlane) {
	if q == nil {
		return
	}
	q.Note(cp, Idle)
	q.mu.Lock()
	defer q.mu.Unlock()
	q.entry(cp).hasNoCluster = true
}
