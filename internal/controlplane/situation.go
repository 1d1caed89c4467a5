package controlplane

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"

	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// untilObservation returns how long a triggered reconcile is postponed.
func (r *Reconciler) untilObservation(s *scope.Scope, now time.Time) time.Duration {
	key := client.ObjectKeyFromObject(s.ControlPlane)
	last, queue := r.memory.of(key), r.outageQueueOf(s)
	in := situation{
		now: now, starting: awaitsUpkeep(s, last) || r.awaitsConnection(s),
		outage: r.hasOutage(s), urgent: isUrgent(s), queueInterval: queue.interval(),
	}
	if place := last.places[queue]; now.Sub(place) < placeKept {
		in.queuedUntil = place
	}
	r.outageQueues.mu.Lock()
	defer r.outageQueues.mu.Unlock()
	in.queueEnd = r.outageQueues.ends[queue]
	out := next(in)
	r.outageQueues.ends[queue] = out.queueEnd
	// A place that has not come yet is kept. Clusters that come and go would otherwise lengthen the queues without end.
	if !in.queuedUntil.After(now) {
		r.memory.update(key, func(m *reported) { m.places[queue] = out.queuedUntil })
	}
	return out.after
}

// result returns a schedule for the work queue.
func (s schedule) result() ctrl.Result {
	if s.background {
		return ctrl.Result{RequeueAfter: s.after, Priority: ptr.To(handler.LowPriority)}
	}
	return ctrl.Result{RequeueAfter: s.after, Priority: ptr.To(0)}
}

// secretsInput is what upkeep needs to create the Secrets of a new cluster. The
// kubeconfig needs the endpoint, which usually appears later than the control plane.
type secretsInput struct {
	controlPlane types.UID
	endpoint     bool
}

func secretsInputOf(s *scope.Scope) secretsInput {
	return secretsInput{s.ControlPlane.UID, s.Cluster.Spec.ControlPlaneEndpoint.IsValid()}
}

// awaitsUpkeep reports whether upkeep has yet to try to create the Secrets of a new control
// plane. Until then, a missing Secret is no fault. The end of the upkeep triggers the next
// reconcile.
func awaitsUpkeep(s *scope.Scope, last reported) bool {
	isNew := len(s.Machines)+len(s.Foreign) == 0 && !s.InitializedOnRecord()
	return last.prepared != secretsInputOf(s) && isNew && !isDeleted(s)
}

// rememberOutage stores whether an observation has found an outage, and reports whether the outage may be over already.
// A first failure may be that of one connection, such as the connection to a server that has left.
func (r *Reconciler) rememberOutage(s *scope.Scope, observed model.Observation) (mayBeOver bool) {
	before, now := r.memory.update(client.ObjectKeyFromObject(s.ControlPlane), func(m *reported) {
		m.unreachable = isUnreachable(observed)
		// Under the lock, so that either this function or WorkloadRecovered sees the next successful probe.
		m.outage = m.unreachable && r.probeFailed(s)
	})
	if !now.unreachable || isDeleted(s) {
		return false
	}
	probeHasRecovered := before.outage && !now.outage
	return !before.unreachable || probeHasRecovered
}

// WorkloadRecovered triggers a reconcile of a Cluster's control plane, if its last observation has found an outage.
func (r *Reconciler) WorkloadRecovered(ctx context.Context, cluster client.ObjectKey) {
	for _, request := range r.ofCluster(ctx, cluster) {
		if r.memory.of(request.NamespacedName).outage {
			wake(ctx, r.watches.woken, request.NamespacedName)
		}
	}
}

func (r *Reconciler) probeFailed(s *scope.Scope) bool {
	return r.Clusters.Probes(s.ClusterKey()).Failures > 0
}

// isUrgent reports whether a user or another controller waits for Drover.
func isUrgent(s *scope.Scope) bool {
	cp := s.ControlPlane
	hasNewSpec := !s.InitializedOnRecord() || cp.Generation != cp.Status.ObservedGeneration
	hasRequest := hasNewSpec || s.Operation != nil || isDeleted(s)
	serverLeaves := s.HasDeletingMachine() || len(s.Machines.Filter(desired.Marked)) > 0
	return hasRequest || serverLeaves
}
