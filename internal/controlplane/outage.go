package controlplane

import (
	"context"
	"slices"
	"sync"
	"time"

	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/restart"
)

// A network failure makes hundreds of clusters unreachable at once, and each observation of such a cluster waits for a
// timeout. These observations therefore have a controller of their own, and two queues limit their rate (ADR 21).

const (
	// outageWorkers are enough for the rates of both queues if each observation waits 5 seconds for etcd.
	outageWorkers = 200
	// takenRetry is the time until the next attempt if the other controller is reconciling a control plane.
	takenRetry = 250 * time.Millisecond
	// placeKept is how long a place in a queue can be used after its time. An older one is left from an earlier outage.
	placeKept = time.Minute
)

// outageQueue distributes the observations of unreachable clusters over time, in the order of arrival.
type outageQueue int

const (
	// newsQueue is for the begin and the end of an outage, and for servers that restart.
	newsQueue outageQueue = iota
	// repeatQueue is for outages that the status shows already.
	repeatQueue
)

// interval returns the time between two observations. The first observation of an outage writes the status of the
// control plane and of each server.
func (q outageQueue) interval() time.Duration {
	if q == newsQueue {
		return 40 * time.Millisecond
	}
	return 100 * time.Millisecond
}

// outageQueues has the time that the next control plane gets in each outageQueue.
type outageQueues struct {
	mu   sync.Mutex
	ends [2]time.Time
}

func (r *Reconciler) outageQueueOf(s *scope.Scope) outageQueue {
	restarts := slices.ContainsFunc(s.Machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		record, _ := restart.RecordOf(m)
		return record.Step == model.StepSwitch
	})
	isShown := r.memory.of(client.ObjectKeyFromObject(s.ControlPlane)).unreachable
	if isShown && r.probeFailed(s) && !restarts {
		return repeatQueue
	}
	return newsQueue
}

// hasOutage reports whether a cluster does not respond, or did not at the last observation.
func (r *Reconciler) hasOutage(s *scope.Scope) bool {
	return r.memory.of(client.ObjectKeyFromObject(s.ControlPlane)).outage || r.probeFailed(s)
}

// controllerOf returns the name of the controller that observes a control plane now.
func (r *Reconciler) controllerOf(s *scope.Scope) string {
	if r.watches.outageWoken != nil && r.hasOutage(s) && !isUrgent(s) {
		return outageControllerName
	}
	return controllerName
}

// passOn triggers a reconcile by a controller.
func (r *Reconciler) passOn(ctx context.Context, controller string, key client.ObjectKey) {
	if controller == outageControllerName {
		wake(ctx, r.watches.outageWoken, key)
	} else {
		wake(ctx, r.watches.woken, key)
	}
}

// reconcileOutage is Reconcile for the controller of outages.
func (r *Reconciler) reconcileOutage(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	return r.reconcileAs(ctx, outageControllerName, req)
}

// alone ensures that only one of the two controllers works on a control plane. The other one does not wait, because the
// observation of an unreachable cluster would then occupy its worker too.
func (r *Reconciler) alone(do reconcile.Func) reconcile.Func {
	return func(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
		if _, isTaken := r.taken.LoadOrStore(req.NamespacedName, true); isTaken {
			return ctrl.Result{RequeueAfter: takenRetry}, nil
		}
		defer r.taken.Delete(req.NamespacedName)
		return do(ctx, req)
	}
}
