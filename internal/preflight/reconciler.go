// Package preflight lets workers scale and be remediated while a version of the control plane waits.
//
// Cluster API's MachineSet controller creates and remediates no Machine while the spec of the control plane has a version
// that a server does not run. That lasts for days if the rollout waits. This controller skips the responsible preflight
// checks while no server changes. It reads only objects of the management cluster, and no decision of the planner (ADR 34).
//
// Cluster API also remediates no worker of a rollout that waits for a window. This controller deletes such a worker if
// the rules of package remediation allow that.
package preflight

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/version"
)

// DefaultDelay is longer than the time between two servers of a rollout that does not wait. Such a rollout therefore
// causes no write.
const DefaultDelay = 10 * time.Second

const (
	// timeout limits the requests of one reconcile.
	timeout = time.Minute
	// conflictRetry is the time for the cache to receive a MachineSet that has changed.
	conflictRetry = time.Second
)

// Reconciler keeps the annotation for preflight checks on the MachineSets of a Cluster. A Reconciler is safe for
// concurrent use.
type Reconciler struct {
	// Client writes to the management cluster, and reads from a cache.
	Client client.Client
	// Live reads the management cluster without a cache.
	Live     client.Reader
	Recorder events.EventRecorder
	// Namespace is the namespace of the manager's cache, empty for all.
	Namespace string
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter on the control plane, empty for any.
	WatchFilter string
	// Delay is how long a version must have waited before a check is skipped, by the clock Now.
	Delay time.Duration
	Now   func() time.Time

	sets toolscache.Indexer
	// waitingSince maps the key of a Cluster whose version waits to the time.Time at which Drover first saw that.
	waitingSince sync.Map
}

// wait is a version of the control plane that waits while no server changes.
type wait struct {
	// oldest is the oldest release that a server runs.
	oldest version.Version
	// checks are the preflight checks that fail because of the wait.
	checks checks
	// remaining is the part of Reconciler.Delay that has not passed yet.
	remaining time.Duration
}

// Reconcile adds or removes the annotations on the MachineSets of one Cluster, and remediates its workers.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()

	sets, err := r.setsOf(req.NamespacedName)
	if err != nil || len(sets) == 0 {
		r.waitingSince.Delete(req.NamespacedName)
		return ctrl.Result{}, err
	}
	cluster, cp, err := read(ctx, r.Client, req.NamespacedName)
	if err != nil || !r.manages(cluster, cp) {
		r.waitingSince.Delete(req.NamespacedName)
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	w, err := r.waitOf(ctx, cluster, cp)
	if err != nil {
		return ctrl.Result{}, err
	}
	var outcomes, errs []error
	for _, set := range sets {
		outcomes = append(outcomes, r.keep(ctx, set, w))
	}
	// The annotations come first, because a replacement must not rely on a check that is about to apply again.
	recheck, err := r.remediate(ctx, cluster, cp)
	result := ctrl.Result{RequeueAfter: recheck}
	if w != nil && w.remaining > 0 {
		result.RequeueAfter = w.remaining
	}
	for _, err := range append(outcomes, err) {
		switch {
		case apierrors.IsConflict(err):
			result.RequeueAfter = conflictRetry
		case client.IgnoreNotFound(err) != nil:
			errs = append(errs, err)
		}
	}
	if len(errs) > 0 {
		return ctrl.Result{}, errors.Join(errs...)
	}
	return result, nil
}

// read returns a Cluster and its control plane, nil for that of another provider. Both may belong to a cache and must
// not be changed.
func read(ctx context.Context, from client.Reader, key client.ObjectKey) (*clusterv1.Cluster, *controlplanev1.RKE2ControlPlane, error) {
	cluster, cp := &clusterv1.Cluster{}, &controlplanev1.RKE2ControlPlane{}
	if err := from.Get(ctx, key, cluster, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("failed to read Cluster %s: %w", key, err)
	}
	key, ours := scope.ControlPlaneOf(cluster)
	if !ours {
		return cluster, nil, nil
	}
	if err := from.Get(ctx, key, cp, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("failed to read RKE2ControlPlane %s: %w", key, err)
	}
	return cluster, cp, nil
}

// manages reports whether this manager may write for the control plane now.
func (r *Reconciler) manages(cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) bool {
	if cp == nil || annotations.IsPaused(cluster, cp) {
		return false
	}
	return r.WatchFilter == "" || cp.Labels[clusterv1.WatchLabel] == r.WatchFilter
}

// waitOf returns the wait of a control plane, nil if no version is pending or a server changes.
func (r *Reconciler) waitOf(ctx context.Context, cluster *clusterv1.Cluster, cp *controlplanev1.RKE2ControlPlane) (*wait, error) {
	owned, foreign, err := scope.Machines(ctx, r.Client, cp, cluster.Name)
	if err != nil {
		return nil, err
	}
	key := client.ObjectKeyFromObject(cluster)
	oldest, waits := waitingFrom(cp, owned)
	if !waits || len(foreign) > 0 || !cluster.DeletionTimestamp.IsZero() {
		r.waitingSince.Delete(key)
		return nil, nil //nolint:nilnil // nothing waits
	}
	now := r.Now()
	since, _ := r.waitingSince.LoadOrStore(key, now)
	return &wait{oldest: oldest, checks: failingChecks(cluster), remaining: max(0, r.Delay-now.Sub(since.(time.Time)))}, nil
}

// keep brings the annotations of one MachineSet to the desired state. w is nil if no version waits.
func (r *Reconciler) keep(ctx context.Context, set *clusterv1.MachineSet, w *wait) error {
	switch {
	case annotations.HasPaused(set) || !set.DeletionTimestamp.IsZero():
		return nil
	case w == nil || !mayJoin(set, w.oldest):
		return r.withdraw(ctx, set)
	case w.remaining > 0:
		return nil // an annotation from before a restart of the manager stays
	default:
		return r.skip(ctx, set, w.checks)
	}
}
