package controlplane

import (
	"context"
	"maps"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/workers"
)

// groupEvents is the handler for MachineDeployments and MachinePools. What a user writes counts at once. The counts of a
// large group change all the time, and are collected.
func (r *Reconciler) groupEvents() handler.Funcs {
	return handler.Funcs{
		CreateFunc: func(ctx context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList {
				enqueue(q, r.ofLabel(ctx, e.Object))
			}
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			switch before, after := workers.GroupOf(e.ObjectOld), workers.GroupOf(e.ObjectNew); {
			case isEdited(before, after):
				enqueue(q, r.ofLabel(ctx, after.Object))
			case before.IsUnavailable() != after.IsUnavailable():
				r.enqueueClusterAfter(ctx, after.Object, r.EventDelay, q)
			case hasOtherCounts(before, after):
				r.enqueueClusterAfter(ctx, after.Object, max(r.EventDelay, r.DetailInterval), q)
			}
		},
		DeleteFunc: func(ctx context.Context, e event.DeleteEvent, q queue) { enqueue(q, r.ofLabel(ctx, e.Object)) },
	}
}

func isEdited(before, after *workers.Group) bool {
	hasOtherVersion := before.Template.Version != after.Template.Version || before.VersionOwner() != after.VersionOwner()
	isStoppedOrResumed := before.Paused() != after.Paused() || before.GetDeletionTimestamp().IsZero() != after.GetDeletionTimestamp().IsZero()
	return hasOtherVersion || isStoppedOrResumed || !maps.Equal(consentOf(before), consentOf(after))
}

func consentOf(g *workers.Group) map[string]string {
	out := map[string]string{}
	for _, key := range []string{controlplanev1.FollowServersAnnotation, controlplanev1.FollowedVersionAnnotation} {
		out[key] = g.GetAnnotations()[key]
	}
	return out
}

func hasOtherCounts(before, after *workers.Group) bool {
	versions := func(o client.Object) []clusterv1.StatusVersion {
		if pool, isPool := o.(*clusterv1.MachinePool); isPool {
			return pool.Status.Versions
		}
		return nil
	}
	hasOtherNumbers := before.Desired != after.Desired || !ptr.Equal(before.Available, after.Available)
	return hasOtherNumbers || !equality.Semantic.DeepEqual(versions(before.Object), versions(after.Object))
}

// changesWorker reports whether a change of a Machine can change what the control plane reports about its workers, or
// what their Nodes need.
func changesWorker(before, after *clusterv1.Machine) bool {
	type state struct {
		node, version, readiness, change string
		isAvailable, isUpdating, isFree  bool
		needsDrain                       bool
	}
	of := func(m *clusterv1.Machine) state {
		w := workers.Worker{Machine: m}
		return state{
			node: m.Status.NodeRef.Name, version: m.Spec.Version, readiness: conditions.GetReason(m, clusterv1.MachineNodeReadyCondition),
			change: m.Annotations[controlplanev1.AwaitsNodeAnnotation], isAvailable: conditions.IsTrue(m, clusterv1.MachineAvailableCondition),
			isUpdating: workers.IsUpdating(m), isFree: w.Frozen()+w.Leaving()+w.Protected() == "", needsDrain: workers.NeedsDrain(m),
		}
	}
	return workers.Is(after) && of(before) != of(after)
}
