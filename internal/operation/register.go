package operation

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/workqueue"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/operation/transfer"
)

// Register adds the controller of a kind to a manager. An object is reconciled if the object,
// its Cluster or the control plane appears, goes, or changes spec, labels, owners or pause.
func Register[T Object](mgr ctrl.Manager, l Lifecycle, k Kind[T]) error {
	r := reconciler[T]{Lifecycle: l, kind: k, background: &background{
		transfers: cmp.Or(l.Transfers, &transfer.Queue{}), passes: map[ctrl.Request]*pass{},
		failures: workqueue.NewTypedItemExponentialFailureRateLimiter[ctrl.Request](100*time.Millisecond, 10*time.Minute),
	}}
	b := ctrl.NewControllerManagedBy(mgr).Named(k.Name).
		WithOptions(controller.Options{MaxConcurrentReconciles: k.Concurrency}).
		For(k.New(), on(changed)).
		WatchesRawSource(source.Func(r.background.connect)).
		Watches(&clusterv1.Cluster{}, handler.EnqueueRequestsFromMapFunc(r.ofCluster), on(changed)).
		Watches(&controlplanev1.RKE2ControlPlane{}, handler.EnqueueRequestsFromMapFunc(r.ofControlPlane), on(r.controlPlaneChanged))
	for _, w := range k.Watches {
		b = b.Watches(w.Kind, handler.EnqueueRequestsFromMapFunc(r.ofWatched(w)), builder.WithPredicates(predicate.ResourceVersionChangedPredicate{}))
	}
	// Before the start of the manager, adding an index does not wait for the cache.
	ctx, indexer := context.Background(), mgr.GetFieldIndexer()
	err := errors.Join(
		indexer.IndexField(ctx, k.New(), k.Name, func(o client.Object) []string {
			object, _ := o.(T)
			return []string{k.ClusterName(object)}
		}),
		indexer.IndexField(ctx, &clusterv1.Cluster{}, k.Name, controlPlaneName),
		b.Complete(r),
		mgr.Add(r.background),
	)
	if err != nil {
		return fmt.Errorf("failed to set up controller %s: %w", k.Name, err)
	}
	return nil
}

func controlPlaneName(o client.Object) []string {
	if cluster, ok := o.(*clusterv1.Cluster); ok {
		if key, ours := scope.ControlPlaneOf(cluster); ours {
			return []string{key.Name}
		}
	}
	return nil
}

func on(update func(before, after client.Object) bool) builder.Predicates {
	return builder.WithPredicates(scope.OnUpdate(update))
}

// changed compares the UID too: after an interrupted watch, an object that was created
// again arrives as an update. The start of a deletion changes the generation.
func changed(before, after client.Object) bool {
	return before.GetUID() != after.GetUID() || before.GetGeneration() != after.GetGeneration() || paused(before) != paused(after) ||
		!maps.Equal(before.GetLabels(), after.GetLabels()) || !equality.Semantic.DeepEqual(before.GetOwnerReferences(), after.GetOwnerReferences())
}

func (r reconciler[T]) controlPlaneChanged(before, after client.Object) bool {
	b, _ := before.(*controlplanev1.RKE2ControlPlane)
	a, _ := after.(*controlplanev1.RKE2ControlPlane)
	if changed(before, after) {
		return true
	}
	return r.kind.ControlPlaneChanged != nil && r.kind.ControlPlaneChanged(b, a)
}

func (r reconciler[T]) ofCluster(ctx context.Context, cluster client.Object) []ctrl.Request {
	var out []ctrl.Request
	r.eachOf(ctx, cluster, r.kind.NewList(), func(o client.Object) {
		out = append(out, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(o)})
	})
	return out
}

// ofControlPlane follows the Cluster's reference, because a new control plane has neither a
// label nor an owner.
func (r reconciler[T]) ofControlPlane(ctx context.Context, cp client.Object) []ctrl.Request {
	var out []ctrl.Request
	r.eachOf(ctx, cp, &clusterv1.ClusterList{}, func(cluster client.Object) { out = append(out, r.ofCluster(ctx, cluster)...) })
	return out
}

func (r reconciler[T]) ofWatched(w Watch) handler.MapFunc {
	return func(ctx context.Context, o client.Object) []ctrl.Request {
		cluster := w.ClusterName(o)
		if cluster == "" {
			return nil
		}
		return r.ofCluster(ctx, &clusterv1.Cluster{ObjectMeta: metav1.ObjectMeta{Namespace: o.GetNamespace(), Name: cluster}})
	}
}

// eachOf visits the objects that refer to another object, from the index of the controller.
func (r reconciler[T]) eachOf(ctx context.Context, referred client.Object, list client.ObjectList, visit func(client.Object)) {
	err := r.Client.List(ctx, list, client.InNamespace(referred.GetNamespace()), client.MatchingFields{r.kind.Name: referred.GetName()})
	if err == nil {
		err = meta.EachListItem(list, func(item runtime.Object) error {
			if o, ok := item.(client.Object); ok {
				visit(o)
			}
			return nil
		})
	}
	if err != nil && ctx.Err() == nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to find the objects of a cluster", "controller", r.kind.Name)
	}
}
