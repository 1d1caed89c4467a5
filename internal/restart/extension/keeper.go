package extension

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"

	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/restart"
)

// keeperRetry is the interval for a worker that waits for a missing or paused object, or for another worker.
const keeperRetry = 30 * time.Second

// addKeeper adds the controller that keeps the records of hosts. The hooks alone are not sufficient: Cluster API caches
// an answer for 24 hours, and does not ask again for a Machine that was created meanwhile.
func (e *Extension) addKeeper(mgr ctrl.Manager) error {
	changed := predicate.Or[client.Object](predicate.GenerationChangedPredicate{}, predicate.AnnotationChangedPredicate{})
	workers := predicate.NewPredicateFuncs(func(m client.Object) bool { return m.GetLabels()[clusterv1.MachineDeploymentNameLabel] != "" })
	return ctrl.NewControllerManagedBy(mgr).Named("rke2worker").
		For(&clusterv1.Machine{}, builder.WithPredicates(workers, changed)).
		Watches(&clusterv1.MachineDeployment{}, handler.EnqueueRequestsFromMapFunc(e.requestsOf), builder.WithPredicates(changed)).
		Complete(e)
}

func (e *Extension) requestsOf(ctx context.Context, obj client.Object) []ctrl.Request {
	md, ok := obj.(*clusterv1.MachineDeployment)
	if !ok {
		return nil
	}
	machines, err := members(ctx, e.cached, md)
	if err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "Failed to find the workers of a MachineDeployment")
	}
	var requests []ctrl.Request
	for i := range machines {
		requests = append(requests, ctrl.Request{NamespacedName: client.ObjectKeyFromObject(&machines[i])})
	}
	return requests
}

// Reconcile records the state of a worker's host if the mode allows changes in place, and begins an update again that
// was ended early and is desired again.
func (e *Extension) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, workTimeout)
	defer cancel()
	m := &clusterv1.Machine{}
	if err := e.cached.Get(ctx, req.NamespacedName, m); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if !isWorker(m) || !m.DeletionTimestamp.IsZero() || updating(m) {
		return ctrl.Result{}, nil
	}
	again, err := e.keep(ctx, m)
	switch {
	case errors.Is(err, errForeign):
		return ctrl.Result{}, nil
	case again || apierrors.IsNotFound(err) || apierrors.IsConflict(err):
		return ctrl.Result{RequeueAfter: keeperRetry}, nil
	default:
		return ctrl.Result{}, err
	}
}

// keep does the work of Reconcile. The result is true if the worker waits.
func (e *Extension) keep(ctx context.Context, m *clusterv1.Machine) (bool, error) {
	d, err := loadDeployment(ctx, e.cached, m)
	if err != nil || !e.watches(d) {
		return false, err
	}
	w, err := loadWorker(ctx, e.cached, m)
	if err != nil {
		return false, err
	}
	mode, _ := d.mode() // the hooks report an invalid mode
	unrecorded := w.secret == nil && mode.Enabled()
	switch {
	case !unrecorded && !w.unfinished(d):
		return false, nil
	case d.frozen(m) != "":
		return true, nil
	case unrecorded:
		return false, w.recordFirst(ctx, e.live)
	default:
		return e.resume(ctx, d, m)
	}
}

// unfinished reports whether a worker without an update needs one: the spec that the host lacks is desired again, or
// Cluster API's mark was removed during a change, which would leave the Node cordoned.
func (w *worker) unfinished(d *deployment) bool {
	r, recorded := restart.RecordOf(w.machine)
	changing := recorded && !r.BelongsToRollout()
	isDesiredAgain := w.behind && !w.superseded(d)
	return changing || restart.LostRecord(w.machine) || isDesiredAgain
}

// resume marks a worker as updating. The MachineSet controller then requests UpdateMachine again.
func (e *Extension) resume(ctx context.Context, d *deployment, m *clusterv1.Machine) (bool, error) {
	if w, err := loadWorker(ctx, e.live, m); err != nil || !w.unfinished(d) {
		return false, err
	}
	others, err := d.members(ctx, e.live)
	if err != nil {
		return false, err
	}
	if slices.ContainsFunc(others, func(other clusterv1.Machine) bool { return updating(&other) }) {
		return true, nil
	}
	before := m.DeepCopy()
	metav1.SetMetaDataAnnotation(&m.ObjectMeta, clusterv1.UpdateInProgressAnnotation, "")
	if err := e.live.Patch(ctx, m, optimistic.From(before)); err != nil {
		return false, fmt.Errorf("failed to mark Machine %s for an update: %w", m.Name, err)
	}
	return false, nil
}
