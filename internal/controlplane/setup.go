package controlplane

import (
	"context"
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
)

// Names of the controllers.
const (
	controllerName       = "rke2controlplane"
	upkeepControllerName = "rke2controlplane-upkeep"
	outageControllerName = "rke2controlplane-outage"
)

// watches connects the controllers. The fields are empty in tests without a
// manager.
type watches struct {
	// These receive control planes for the main controller, the upkeep and outages.
	woken, upkeepWoken, outageWoken chan event.GenericEvent
	// started returns when the first reconcile began.
	started func() time.Time
}

const (
	// connectionGrace is the time after the start in which existing clusters are
	// connected.
	connectionGrace = time.Minute
	// upkeepDelay is the time between a change in a workload cluster and the upkeep.
	// The static pods of a server usually change together.
	upkeepDelay = 2 * time.Second
)

// awaitsConnection reports whether Drover has just started and the Monitor has not
// tried to connect to an existing cluster yet. The Monitor reports a connection,
// but not a failure. An observation without a connection takes seconds.
func (r *Reconciler) awaitsConnection(s *scope.Scope) bool {
	hasJustStarted := r.watches.started != nil && time.Since(r.watches.started()) < connectionGrace
	return hasJustStarted && s.InitializedOnRecord() && r.Clusters.Probes(s.ClusterKey()).Last.IsZero()
}

// WorkloadChanged triggers a reconcile and the upkeep of a Cluster's control plane.
func (r *Reconciler) WorkloadChanged(ctx context.Context, cluster client.ObjectKey) {
	for _, request := range r.ofCluster(ctx, cluster) {
		wake(ctx, r.watches.woken, request.NamespacedName)
		wake(ctx, r.watches.upkeepWoken, request.NamespacedName)
	}
}

// wake sends a control plane to a controller. Without a manager, the channel is nil.
func wake(ctx context.Context, controller chan<- event.GenericEvent, key client.ObjectKey) {
	if controller == nil {
		return
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	cp.Namespace, cp.Name = key.Namespace, key.Name
	select {
	case controller <- event.GenericEvent{Object: cp}:
	case <-ctx.Done():
	}
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// enqueueAfter delays the control planes from a channel, so that the queue merges the events of a server's static pods.
func enqueueAfter(delay time.Duration) handler.Funcs {
	return handler.Funcs{GenericFunc: func(_ context.Context, e event.GenericEvent, q queue) {
		q.AddAfter(reconcile.Request{NamespacedName: client.ObjectKeyFromObject(e.Object)}, delay)
	}}
}

// The backoff after an error. Every attempt is cheap and safe, and most errors
// come from servers that will soon respond again.
const (
	firstRetry = 200 * time.Millisecond
	lastRetry  = 30 * time.Second
)

// Source provides the events of Clusters whose connection has changed. The Monitor is an implementation.
type Source interface {
	Source(requests handler.MapFunc) source.Source
}

// SetupWithManager registers the controllers and
// their watches. connections may be nil in tests.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager, connections Source, options controller.Options) error {
	r.watches.woken = make(chan event.GenericEvent)
	r.watches.upkeepWoken = make(chan event.GenericEvent)
	r.watches.outageWoken = make(chan event.GenericEvent)
	b := r.watching(mgr, controllerName, r.machineEvents(), options).
		WatchesRawSource(source.Channel(r.watches.woken, enqueueAfter(r.EventDelay)))
	for _, group := range []client.Object{&clusterv1.MachineDeployment{}, &clusterv1.MachinePool{}} {
		b = b.Watches(group, r.groupEvents())
	}
	if len(r.Operations) > 0 {
		for _, kind := range r.Operations {
			b = b.Watches(kind.New(), handler.EnqueueRequestsFromMapFunc(r.ofRequest), builder.WithPredicates(requestChanged()))
		}
		b = b.Watches(&controlplanev1.RKE2Snapshot{}, handler.EnqueueRequestsFromMapFunc(r.ofLabel), builder.WithPredicates(rolloutSnapshotChanged()))
	}
	u := r.watching(mgr, upkeepControllerName, r.machineEventsForUpkeep(), options).
		WatchesRawSource(source.Channel(r.watches.upkeepWoken, enqueueAfter(upkeepDelay)))
	if connections != nil {
		r.watches.started = sync.OnceValue(time.Now)
		b = b.WatchesRawSource(connections.Source(r.clusterToControlPlane))
		u = u.WatchesRawSource(connections.Source(r.clusterToControlPlane))
	}
	if r.Slots != nil {
		r.Slots.Wake = func(ctx context.Context, key client.ObjectKey) { wake(ctx, r.watches.woken, key) }
		r.Slots.Occupied = measured.gauges.setOccupied
		b = b.Watches(&controlplanev1.RKE2ControlPlane{}, handler.Funcs{UpdateFunc: r.noteEdit})
		if err := mgr.Add(r.Slots); err != nil {
			return fmt.Errorf("failed to set up the queue of rollouts: %w", err)
		}
	}
	if err := b.Complete(r.alone(r.Reconcile)); err != nil {
		return fmt.Errorf("failed to set up controller %s: %w", controllerName, err)
	}
	if err := u.Complete(reconcile.Func(r.ReconcileUpkeep)); err != nil {
		return fmt.Errorf("failed to set up controller %s: %w", upkeepControllerName, err)
	}
	options.MaxConcurrentReconciles = outageWorkers
	outages := named(mgr, outageControllerName, options).WatchesRawSource(source.Channel(r.watches.outageWoken, enqueueAfter(takenRetry)))
	if err := outages.Complete(r.alone(r.reconcileOutage)); err != nil {
		return fmt.Errorf("failed to set up controller %s: %w", outageControllerName, err)
	}
	return nil
}

func (r *Reconciler) noteEdit(_ context.Context, e event.UpdateEvent, _ queue) {
	before, wasPlane := e.ObjectOld.(*controlplanev1.RKE2ControlPlane)
	if after, isPlane := e.ObjectNew.(*controlplanev1.RKE2ControlPlane); wasPlane && isPlane {
		r.Slots.NoteEdit(before, after)
	}
}

func named(mgr ctrl.Manager, name string, options controller.Options) *builder.Builder {
	if options.RateLimiter == nil {
		options.RateLimiter = workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](firstRetry, lastRetry)
	}
	return ctrl.NewControllerManagedBy(mgr).Named(name).WithOptions(options)
}

// watching returns a builder with the watches that the main controller and the upkeep need.
func (r *Reconciler) watching(mgr ctrl.Manager, name string, machines handler.EventHandler, options controller.Options) *builder.Builder {
	return named(mgr, name, options).
		For(&controlplanev1.RKE2ControlPlane{}, builder.WithPredicates(controlPlaneChanged())).
		Watches(&clusterv1.Machine{}, machines).
		Watches(&clusterv1.Cluster{}, handler.EnqueueRequestsFromMapFunc(r.clusterToControlPlane), builder.WithPredicates(clusterChanged())).
		Watches(&corev1.Secret{}, handler.EnqueueRequestsFromMapFunc(r.ofLabel), builder.WithPredicates(secretOfCluster()))
}

// clusterToControlPlane maps a Cluster to its control plane.
func (r *Reconciler) clusterToControlPlane(_ context.Context, obj client.Object) []reconcile.Request {
	cluster, ok := obj.(*clusterv1.Cluster)
	if !ok {
		return nil
	}
	key, ok := scope.ControlPlaneOf(cluster)
	if !ok {
		return nil
	}
	return []reconcile.Request{{NamespacedName: key}}
}

// ofCluster maps the name of a Cluster to its control plane.
func (r *Reconciler) ofCluster(ctx context.Context, key client.ObjectKey) []reconcile.Request {
	if key.Name == "" {
		return nil
	}
	cluster := &clusterv1.Cluster{}
	// The Cluster is only read, and this happens for each event.
	if err := r.Client.Get(ctx, key, cluster, &client.GetOptions{UnsafeDisableDeepCopy: ptr.To(true)}); err != nil {
		return nil
	}
	return r.clusterToControlPlane(ctx, cluster)
}

// ofRequest maps the request of an operation to the control plane.
func (r *Reconciler) ofRequest(ctx context.Context, obj client.Object) []reconcile.Request {
	return r.ofCluster(ctx, client.ObjectKey{Namespace: obj.GetNamespace(), Name: record.RequestOf(obj).Cluster})
}

// ofLabel maps an object with the cluster name label to the control plane.
func (r *Reconciler) ofLabel(ctx context.Context, obj client.Object) []reconcile.Request {
	return r.ofCluster(ctx, client.ObjectKey{Namespace: obj.GetNamespace(), Name: obj.GetLabels()[clusterv1.ClusterNameLabel]})
}
