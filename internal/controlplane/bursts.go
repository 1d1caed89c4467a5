package controlplane

import (
	"context"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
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

// machineEvents delays the creations and changes of Machines. The list at the start needs no observation, because each
// control plane has an event of its own.
func (r *Reconciler) machineEvents() handler.Funcs {
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList {
				r.enqueueOwner(e.Object, r.EventDelay, q)
			}
		},
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) {
			delay := r.EventDelay
			if isProgressReport(e.ObjectOld.(*clusterv1.Machine), e.ObjectNew.(*clusterv1.Machine)) {
				delay = max(delay, r.DetailInterval)
			}
			r.enqueueOwner(e.ObjectNew, delay, q)
		},
	}
}

// isProgressReport reports whether a change only shows how far Cluster API is with a Machine's host or drain. Drover's
// next step needs the Node of a new Machine, or a wait for a hook, which is urgent.
func isProgressReport(before, after *clusterv1.Machine) bool {
	if after.DeletionTimestamp.IsZero() {
		return !after.Status.NodeRef.IsDefined()
	}
	return !metadataChanged(before, after) && before.Status.NodeRef == after.Status.NodeRef
}

// enqueueOwner triggers a reconcile of a Machine's control plane after a delay, unless an observation has included this
// version of the Machine by then. Drover observes after each of its own writes, for example.
func (r *Reconciler) enqueueOwner(machine client.Object, delay time.Duration, q queue) {
	key, controlled := controlPlaneOf(machine)
	if !controlled {
		return
	}
	time.AfterFunc(delay, func() {
		if !r.isObserved(key, machine) {
			q.Add(reconcile.Request{NamespacedName: key})
		}
	})
}

// controlPlaneOf returns the control plane that controls a Machine, and false if there is none.
func controlPlaneOf(machine client.Object) (client.ObjectKey, bool) {
	owner := metav1.GetControllerOfNoCopy(machine)
	if owner == nil || owner.Kind != scope.ControlPlaneKind.Kind {
		return client.ObjectKey{}, false
	}
	return client.ObjectKey{Namespace: machine.GetNamespace(), Name: owner.Name}, true
}

// isObserved reports whether the last observation of a control plane has included a version of a Machine, or a later one.
func (r *Reconciler) isObserved(key client.ObjectKey, machine client.Object) bool {
	observed, included := r.memory.of(key).machineVersions[machine.GetUID()]
	if !included {
		// A deleted Machine that is gone has an event of its own.
		err := r.Client.Get(context.Background(), client.ObjectKeyFromObject(machine), &clusterv1.Machine{}, client.UnsafeDisableDeepCopy)
		return apierrors.IsNotFound(err)
	}
	order, err := resourceversion.CompareResourceVersion(observed, machine.GetResourceVersion())
	return err == nil && order >= 0
}

// rememberMachines notes which versions of the Machines the next observation includes.
func (r *Reconciler) rememberMachines(s *scope.Scope) {
	versions := make(map[types.UID]string, len(s.Machines))
	for _, m := range s.Machines {
		versions[m.UID] = m.ResourceVersion
	}
	r.memory.update(client.ObjectKeyFromObject(s.ControlPlane), func(m *reported) { m.machineVersions = versions })
}

// machineIsUrgent accepts the changes that are not delayed: the Machine controller waits for
// a hook, a replacement is requested, or the Machine may have lost its hooks or its owner.
func machineIsUrgent() predicate.Predicate {
	return predicate.And(noCreations(), onUpdate(func(before, after *clusterv1.Machine) bool {
		phase := conditions.GetReason(after, clusterv1.MachineDeletingCondition)
		waits := phase == clusterv1.MachineDeletingWaitingForPreDrainHookReason || phase == clusterv1.MachineDeletingWaitingForPreTerminateHookReason
		beginsToWait := waits && phase != conditions.GetReason(before, clusterv1.MachineDeletingCondition)
		markChanged := desired.Marked(before) != desired.Marked(after)
		mayLackHooks := after.DeletionTimestamp.IsZero() && !maps.Equal(before.Annotations, after.Annotations)
		mayLackProtection := mayLackHooks || !equality.Semantic.DeepEqual(before.OwnerReferences, after.OwnerReferences)
		return beginsToWait || markChanged || mayLackProtection
	}))
}
