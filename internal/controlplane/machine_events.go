package controlplane

import (
	"context"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"k8s.io/apimachinery/pkg/util/sets"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/workers"
)

// Each controller has one handler for all Machines, so that no event is reported twice. Both ignore the list at the start,
// because each control plane has an event of its own.

// machineEvents is the handler of the main controller. A server that starts or leaves changes its Machine a dozen times
// within moments. Most events are therefore delayed, so that one observation includes them all.
func (r *Reconciler) machineEvents() handler.Funcs {
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList {
				r.enqueueOwnerAfter(e.Object, r.EventDelay, q)
			}
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			before, after := e.ObjectOld.(*clusterv1.Machine), e.ObjectNew.(*clusterv1.Machine)
			if changesWorkerCertificates(before, after) || changesWorker(before, after) {
				r.enqueueClusterAfter(ctx, after, max(r.EventDelay, r.DetailInterval), q)
			}
			switch {
			case workers.IsUnreachable(before) != workers.IsUnreachable(after):
				enqueue(q, r.ofLabel(ctx, after))
			case isUrgentChange(before, after):
				enqueue(q, ownersOf(before, after))
			case !isChangedByOthers(before, after):
			case isProgressReport(before, after):
				r.enqueueOwnerAfter(after, max(r.EventDelay, r.DetailInterval), q)
			default:
				r.enqueueOwnerAfter(after, r.EventDelay, q)
			}
		},
		DeleteFunc: r.machineIsGone,
	}
}

// machineEventsForUpkeep is the handler of the upkeep controller.
func (r *Reconciler) machineEventsForUpkeep() handler.Funcs {
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) {
			if !e.IsInInitialList {
				enqueue(q, ownersOf(e.Object))
			}
		},
		UpdateFunc: func(ctx context.Context, e event.UpdateEvent, q queue) {
			before, after := e.ObjectOld.(*clusterv1.Machine), e.ObjectNew.(*clusterv1.Machine)
			if upkeep.MayNeedWorkerRead(before, after) {
				r.enqueueClusterAfter(ctx, after, max(upkeepDelay, r.DetailInterval), q)
			}
			if specOrMetadataChanged(before, after) || before.Status.NodeRef != after.Status.NodeRef || upkeep.MayNeedServerRead(before, after) {
				enqueue(q, ownersOf(before, after))
			}
		},
		DeleteFunc: r.machineIsGone,
	}
}

// machineIsGone also tells a control plane about Machines that it does not control: its deletion waits for the workers,
// and a first or restored server waits for the servers of another controller.
func (r *Reconciler) machineIsGone(ctx context.Context, e event.DeleteEvent, q queue) {
	if !util.IsControlPlaneMachine(e.Object.(*clusterv1.Machine)) {
		r.enqueueClusterAfter(ctx, e.Object, r.EventDelay, q) // workers are deleted in groups
		return
	}
	enqueue(q, append(ownersOf(e.Object), r.ofLabel(ctx, e.Object)...))
}

// enqueue adds each request once. The queue only merges a request with one whose reconcile has not begun.
func enqueue(q queue, requests []reconcile.Request) {
	for request := range sets.New(requests...) {
		q.Add(request)
	}
}

// ownersOf returns the control planes that control the Machines. A Machine without a controller belongs to the control
// plane in its label.
func ownersOf(machines ...client.Object) []reconcile.Request {
	var out []reconcile.Request
	for _, machine := range machines {
		name := ""
		if owner := metav1.GetControllerOfNoCopy(machine); owner == nil {
			name = machine.GetLabels()[clusterv1.MachineControlPlaneNameLabel]
		} else if owner.Kind == scope.ControlPlaneKind.Kind {
			name = owner.Name
		}
		if name != "" {
			out = append(out, reconcile.Request{NamespacedName: client.ObjectKey{Namespace: machine.GetNamespace(), Name: name}})
		}
	}
	return out
}

// isUrgentChange reports whether the Machine controller begins to wait for a hook, a replacement is requested, or the
// Machine may have lost its hooks or its owner.
func isUrgentChange(before, after *clusterv1.Machine) bool {
	phase := conditions.GetReason(after, clusterv1.MachineDeletingCondition)
	waits := phase == clusterv1.MachineDeletingWaitingForPreDrainHookReason || phase == clusterv1.MachineDeletingWaitingForPreTerminateHookReason
	beginsToWait := waits && phase != conditions.GetReason(before, clusterv1.MachineDeletingCondition)
	markChanged := desired.Marked(before) != desired.Marked(after)
	mayLackHooks := after.DeletionTimestamp.IsZero() && !maps.Equal(before.Annotations, after.Annotations)
	mayLackProtection := mayLackHooks || !equality.Semantic.DeepEqual(before.OwnerReferences, after.OwnerReferences)
	return beginsToWait || markChanged || mayLackProtection
}

// isChangedByOthers ignores changes of the conditions that Drover sets.
func isChangedByOthers(before, after *clusterv1.Machine) bool {
	return specOrMetadataChanged(before, after) || !equality.Semantic.DeepEqual(statusOfOthers(before), statusOfOthers(after))
}

func statusOfOthers(m *clusterv1.Machine) clusterv1.MachineStatus {
	owned := report.OwnedMachineConditions()
	status := m.Status
	status.Conditions = slices.DeleteFunc(slices.Clone(status.Conditions), func(c metav1.Condition) bool {
		return slices.Contains(owned, c.Type)
	})
	return status
}

// isProgressReport reports whether a change only shows how far Cluster API is with a Machine's host or drain. Drover's
// next step needs the Node of a new Machine, or a wait for a hook, which is urgent.
func isProgressReport(before, after *clusterv1.Machine) bool {
	if after.DeletionTimestamp.IsZero() {
		return !after.Status.NodeRef.IsDefined()
	}
	return !metadataChanged(before, after) && before.Status.NodeRef == after.Status.NodeRef
}

// enqueueOwnerAfter triggers a reconcile of a Machine's control plane after a delay, unless an observation has included
// this version of the Machine by then. Drover observes after each of its own writes, for example.
func (r *Reconciler) enqueueOwnerAfter(machine client.Object, delay time.Duration, q queue) {
	for _, owner := range ownersOf(machine) {
		time.AfterFunc(delay, func() {
			if !r.isObserved(owner.NamespacedName, machine) {
				q.Add(owner)
			}
		})
	}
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
