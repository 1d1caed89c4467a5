package controlplane

import (
	"context"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/workqueue"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
)

// A server that starts or leaves changes its Machine and its static pods a dozen times within
// moments. These events are delayed, so that the work queue merges them into one observation.

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// enqueueAfter delays the control planes from a channel.
func enqueueAfter(delay time.Duration) handler.Funcs {
	return handler.Funcs{GenericFunc: func(_ context.Context, e event.GenericEvent, q queue) {
		q.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(e.Object)}, delay)
	}}
}

// enqueueOwner delays the control plane of a changed Machine.
func (r *Reconciler) enqueueOwner(_ context.Context, e event.UpdateEvent, q queue) {
	if owner := metav1.GetControllerOfNoCopy(e.ObjectNew); owner != nil && owner.Kind == scope.ControlPlaneKind.Kind {
		q.AddAfter(reconcile.Request{NamespacedName: client.ObjectKey{Namespace: e.ObjectNew.GetNamespace(), Name: owner.Name}}, r.EventDelay)
	}
}

// machineIsUrgent accepts the changes that are not delayed: the Machine controller waits for
// a hook, a replacement is requested, or the Machine may have lost its hooks or its owner.
func machineIsUrgent() predicate.Predicate {
	return onUpdate(func(before, after *clusterv1.Machine) bool {
		phase := conditions.GetReason(after, clusterv1.MachineDeletingCondition)
		waits := phase == clusterv1.MachineDeletingWaitingForPreDrainHookReason || phase == clusterv1.MachineDeletingWaitingForPreTerminateHookReason
		beginsToWait := waits && phase != conditions.GetReason(before, clusterv1.MachineDeletingCondition)
		markChanged := desired.Marked(before) != desired.Marked(after)
		mayLackHooks := after.DeletionTimestamp.IsZero() && !maps.Equal(before.Annotations, after.Annotations)
		mayLackProtection := mayLackHooks || !equality.Semantic.DeepEqual(before.OwnerReferences, after.OwnerReferences)
		return beginsToWait || markChanged || mayLackProtection
	})
}
