package preflight

import (
	"context"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/client-go/util/workqueue"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/source"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
)

const controllerName = "rke2controlplane-preflight"

// The backoff after an error. Its limit is short, because a check must not stay skipped for long after a server has begun.
const (
	firstRetry = 200 * time.Millisecond
	lastRetry  = 30 * time.Second
)

// SetupWithManager registers the controller and its cache of MachineSets. Both run only in the leader.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, options controller.Options) error {
	sets, err := newInformer(mgr, r.Namespace)
	if err == nil {
		err = mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
			sets.RunWithContext(ctx)
			return nil
		}))
	}
	if err != nil {
		return fmt.Errorf("failed to set up the cache of MachineSets: %w", err)
	}
	r.sets = sets.GetIndexer()
	options.RateLimiter = workqueue.NewTypedItemExponentialFailureRateLimiter[ctrl.Request](firstRetry, lastRetry)
	err = ctrl.NewControllerManagedBy(mgr).Named(controllerName).WithOptions(options).
		For(&clusterv1.Cluster{}, builder.WithPredicates(scope.OnUpdate(clusterChanged))).
		Watches(&controlplanev1.RKE2ControlPlane{}, handler.EnqueueRequestForOwner(mgr.GetScheme(), mgr.GetRESTMapper(), &clusterv1.Cluster{}),
			builder.WithPredicates(scope.OnUpdate(controlPlaneChanged))).
		Watches(&clusterv1.Machine{}, handler.EnqueueRequestsFromMapFunc(requestOfMachine),
			builder.WithPredicates(predicate.Or(
				predicate.And(predicate.NewPredicateFuncs(isServer), scope.OnUpdate(serverChanged)), predicate.NewPredicateFuncs(isFailedWorker)))).
		WatchesRawSource(&source.Informer{
			Informer: sets, Handler: handler.EnqueueRequestsFromMapFunc(requestOfSet), Predicates: []predicate.Predicate{scope.OnUpdate(setChanged)},
		}).
		Complete(r)
	if err != nil {
		return fmt.Errorf("failed to set up controller %s: %w", controllerName, err)
	}
	return nil
}

// clusterChanged includes the begin of a deletion, which raises the generation.
func clusterChanged(before, after *clusterv1.Cluster) bool {
	return before.Generation != after.Generation
}

func controlPlaneChanged(before, after *controlplanev1.RKE2ControlPlane) bool {
	return before.Generation != after.Generation || isInService(before) != isInService(after) ||
		annotations.HasPaused(before) != annotations.HasPaused(after) || before.Labels[clusterv1.WatchLabel] != after.Labels[clusterv1.WatchLabel] ||
		len(before.OwnerReferences) != len(after.OwnerReferences)
}

func serverChanged(before, after *clusterv1.Machine) bool {
	return serverOf(before) != serverOf(after) || !equality.Semantic.DeepEqual(before.OwnerReferences, after.OwnerReferences)
}

// setChanged compares the results of essentials.
func setChanged(before, after *clusterv1.MachineSet) bool {
	return before.UID != after.UID || !maps.Equal(before.Annotations, after.Annotations) || !equality.Semantic.DeepEqual(before.Spec, after.Spec)
}

func isServer(m client.Object) bool {
	_, is := m.GetLabels()[clusterv1.MachineControlPlaneLabel]
	return is
}

func isFailedWorker(m client.Object) bool { return isLeftToRollout(*m.(*clusterv1.Machine)) }

func requestOfMachine(_ context.Context, m client.Object) []ctrl.Request {
	return []ctrl.Request{{NamespacedName: client.ObjectKey{Namespace: m.GetNamespace(), Name: m.GetLabels()[clusterv1.ClusterNameLabel]}}}
}

func requestOfSet(_ context.Context, set client.Object) []ctrl.Request {
	return []ctrl.Request{{NamespacedName: clusterOf(set.(*clusterv1.MachineSet))}}
}
