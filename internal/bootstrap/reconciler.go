// Package bootstrap contains the controller that creates the bootstrap data of an RKE2Config for its Machine or
// MachinePool.
//
// The data of a Machine are created once and never change, because the machine may have read them already. The data of
// a MachinePool follow its version and configuration, because the pool can create machines at any time. The
// control-plane controller creates CAs and tokens. The bootstrap controller waits until they exist.
//
// If the data can't be created yet, the condition DataSecretAvailable contains the cause. The objects that can end the
// wait are watched.
package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/client-go/tools/events"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"
	"sigs.k8s.io/cluster-api/util/paused"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	bootstrapv1 "github.com/drover-project/drover/api/bootstrap/v1beta2"
	"github.com/drover-project/drover/internal/bootstrap/bootstrapdata"
	"github.com/drover-project/drover/internal/management/written"
)

// Reconciler creates the bootstrap data of RKE2Configs.
type Reconciler struct {
	// Client may read from a cache.
	Client client.Client
	// APIReader reads without a cache. Secrets and other essential objects are read with APIReader.
	APIReader client.Reader
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter. If empty, all RKE2Configs are
	// reconciled.
	WatchFilter string
	// Settings configure the rendering of bootstrap data.
	Settings bootstrapdata.Settings
	// Recorder records events. If nil, SetupWithManager creates a recorder.
	Recorder events.EventRecorder
}

// requestTimeout is the timeout for the API calls of one reconcile.
const requestTimeout = time.Minute

// conflictRetry is the time until the next reconcile after a conflict. Usually the cache needs a few milliseconds.
const conflictRetry = time.Second

// Reconcile creates the bootstrap data of one RKE2Config, or reports in the conditions why the data can't be created.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()

	config := &bootstrapv1.RKE2Config{}
	if err := r.Client.Get(ctx, req.NamespacedName, config); err != nil {
		return ctrl.Result{}, client.IgnoreNotFound(err)
	}
	if r.WatchFilter != "" && config.Labels[clusterv1.WatchLabel] != r.WatchFilter {
		return ctrl.Result{}, nil
	}
	t, err := r.target(ctx, config)
	if err != nil || t == nil {
		return ctrl.Result{}, err
	}
	before := config.DeepCopy()
	if !conditions.Has(config, clusterv1.PausedCondition) && !annotations.IsPaused(t.Cluster, config) {
		// The first status contains the condition, which saves a write and a reconcile for each Machine.
		conditions.Set(config, metav1.Condition{Type: clusterv1.PausedCondition, Status: metav1.ConditionFalse, Reason: clusterv1.NotPausedReason})
	}
	isPaused, changed, err := paused.EnsurePausedCondition(ctx, r.Client, t.Cluster, config)
	if err != nil || isPaused || changed {
		// A change of the condition triggers another reconcile.
		return ctrl.Result{}, err
	}
	return r.report(ctx, before, t)
}

// report reconciles the config and writes the changes of the status.
func (r *Reconciler) report(ctx context.Context, before *bootstrapv1.RKE2Config, t *target) (ctrl.Result, error) {
	if !before.DeletionTimestamp.IsZero() {
		return ctrl.Result{}, nil
	}
	err := r.reconcile(ctx, t)
	if apierrors.IsConflict(err) {
		// The cache was late, or another program was faster. This is no failure to report.
		return ctrl.Result{RequeueAfter: conflictRetry}, nil
	}
	var w *bootstrapdata.Wait
	if errors.As(err, &w) {
		err = nil
	}
	setConditions(t.Config, t, w, err)
	if err == nil {
		t.Config.Status.ObservedGeneration = t.Config.Generation
	}
	err = kerrors.NewAggregate([]error{err, r.patchStatus(ctx, before, t.Config)})
	if err != nil {
		return ctrl.Result{}, err
	}
	return ctrl.Result{RequeueAfter: t.retry(w)}, nil
}

// retry returns the time until the next reconcile, zero if a watch reports the next change.
func (t *target) retry(w *bootstrapdata.Wait) time.Duration {
	switch {
	case w != nil:
		return w.Retry
	case t.boot != nil:
		return t.boot.retry()
	default:
		return 0
	}
}

// patchStatus writes the status if it has changed. No other controller writes the status, and the cache contained the
// last one.
func (r *Reconciler) patchStatus(ctx context.Context, before, config *bootstrapv1.RKE2Config) error {
	if equality.Semantic.DeepEqual(before.Status, config.Status) {
		return nil
	}
	err := r.Client.Status().Patch(ctx, config, client.MergeFrom(before))
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("failed to update the status of RKE2Config %s: %w", client.ObjectKeyFromObject(config), err)
	}
	return written.Await(ctx, r.Client, config)
}

// reconcile ensures that the bootstrap data exist, and that the data of a pool are up-to-date. The error is a Wait if
// the data can't be created yet.
func (r *Reconciler) reconcile(ctx context.Context, t *target) error {
	if name := ptr.Deref(t.MachineSpec().Bootstrap.DataSecretName, ""); name != "" && !hasData(t.Config) {
		// A move to another management cluster does not preserve the status. The owner's reference shows that the data
		// exist.
		t.setDataSecret(name)
	}
	deleting := !t.Owner().GetDeletionTimestamp().IsZero()
	if hasData(t.Config) {
		if !deleting {
			r.observeBoot(ctx, t)
		}
		// The data of a Machine are created only once, and a pool that is being deleted needs no new data.
		if err := r.ownData(ctx, t); err != nil || t.Pool == nil || deleting {
			return err
		}
	}
	if deleting {
		return bootstrapdata.WaitFor(bootstrapv1.DataSecretNotAvailableReason, "%s is being deleted", t.ownerName())
	}
	if !ptr.Deref(t.Cluster.Status.Initialization.InfrastructureProvisioned, false) {
		return bootstrapdata.WaitFor(bootstrapv1.WaitingForClusterInfrastructureReason,
			"waiting for the infrastructure of Cluster %s to be provisioned", t.Cluster.Name)
	}
	held, err := r.skew(ctx, t)
	switch {
	case err != nil:
		return err
	case held != nil && t.Pool != nil:
		return r.holdPool(ctx, t, held)
	case held != nil:
		return held
	case t.Pool != nil:
		return r.reconcilePool(ctx, t)
	}
	if err := r.generate(ctx, t); err != nil {
		return err
	}
	r.observeBoot(ctx, t)
	return nil
}

// hasData reports whether the data exist according to the status.
func hasData(config *bootstrapv1.RKE2Config) bool {
	return ptr.Deref(config.Status.Initialization.DataSecretCreated, false) && ptr.Deref(config.Status.DataSecretName, "") != ""
}

// setDataSecret records in the status that the data exist.
func (t *target) setDataSecret(name string) {
	t.Config.Status.DataSecretName = ptr.To(name)
	t.Config.Status.Initialization.DataSecretCreated = ptr.To(true)
}
