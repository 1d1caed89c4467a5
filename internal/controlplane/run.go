package controlplane

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	kerrors "k8s.io/apimachinery/pkg/util/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/act"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/secrets"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// run contains the last observation and decision of a reconcile.
type run struct {
	// scope is the scope of the last observation.
	scope *scope.Scope
	// observed is true if observation and decision are set.
	observed    bool
	observation model.Observation
	decision    model.Decision
	// actions is the number of attempted actions.
	actions int
	// refused is true if the run has ended because of refusals.
	refused bool
	// gone is true if the control plane no longer exists.
	gone bool
	// err is the error of the last observation or action.
	err error
	// followErr is why the record of a change in place may be old. The planner waits for such a change.
	followErr error
}

// followFails reports whether followErr has a cause other than a conflict or an unreachable workload cluster.
func (r run) followFails() bool {
	return kerrors.FilterOut(r.followErr, func(err error) bool {
		mayBeOutage := !r.observation.WorkloadObserved() && !secrets.IsDenied(err)
		return apierrors.IsConflict(err) || mayBeOutage
	}) != nil
}

// followed returns what followErr is about.
func (r run) followed() string {
	switch restore, rotation := r.observation.Restore, r.observation.Rotation; {
	case restore != nil && restore.Started:
		return "restore " + restore.Name
	case rotation.Active():
		return "the restarts of rotation " + rotation.Name
	default:
		return "a change in place"
	}
}

const (
	// maxActions is the maximum number of actions in one reconcile, so that the
	// status is updated in between.
	maxActions = 10
	// maxRefusals is the maximum number of consecutive refusals in one reconcile.
	maxRefusals = 2
	// maxRun is the time after which a reconcile begins no further action, so that the
	// status is also updated on a slow network.
	maxRun = 30 * time.Second
)

// run observes, decides and acts until the planner has no action.
//
// The scope comes from a cache. That is safe because the Actor refuses an action if the
// objects in the scope are outdated.
func (r *Reconciler) run(ctx context.Context, s *scope.Scope) run {
	out := run{scope: s}
	refusals, began, live := 0, time.Now(), false
	for {
		r.rememberMachines(s)
		out.followErr = r.Actor.Continue(ctx, s)
		observed, err := r.Observer.Observe(ctx, s)
		if err != nil {
			out.err = fmt.Errorf("observe: %w", err)
			return out
		}
		out.err = r.recordOverrides(ctx, s, observed)
		if out.err != nil {
			return out
		}
		out.scope, out.observation, out.observed = s, observed, true
		out.decision = plan.Decide(observed)
		switch {
		case out.decision.Action == nil:
			r.traceDecision(ctx, out, nil)
			return out
		case out.actions == maxActions, out.actions > 0 && time.Since(began) > maxRun:
			return out
		default:
			r.traceBegin(ctx, out)
			err = r.do(ctx, s, out, live)
			r.traceDecision(ctx, out, err)
			out.actions++
		}
		switch {
		case err == nil:
			refusals = 0
		case !act.IsRefused(err):
			out.err = fmt.Errorf("%s: %w", out.decision.Action.Describe(), err)
			return out
		case refusals == maxRefusals:
			out.refused = true
			return out
		default:
			refusals++
		}
		if s, live, err = r.reload(ctx, s); err != nil {
			out.gone = apierrors.IsNotFound(err) || errors.Is(err, scope.ErrNoCluster)
			if !out.gone {
				out.err = err
			}
			return out
		}
	}
}

// do carries out the action of a run. live is true if the scope is newer than the cache.
func (r *Reconciler) do(ctx context.Context, s *scope.Scope, out run, live bool) error {
	action := out.decision.Action
	log := ctrl.LoggerFrom(ctx).WithValues("rule", out.decision.Rule, "action", action.Describe())
	var changed string
	if !live {
		// If the cache already has a change, the Actor would read everything only to refuse.
		// Otherwise, and after an error, the Actor decides.
		cached := *s
		cached.Newer = nil
		changed, _ = cached.Changed(ctx, r.Client)
	}
	var err error = act.Refused{Reason: changed + " since the decision"}
	if changed == "" {
		err = r.Actor.Do(ctx, s, out.observation, action)
	}
	measured.count(action, out.observation, err)
	switch {
	case act.IsRefused(err):
		log.Info("Action refused", "reason", err.Error())
	case err == nil:
		log.Info("Action done")
	}
	return err
}

// reload reads the scope again, without a cache if the cache does
// not contain everything in time that the last action has read and written.
func (r *Reconciler) reload(ctx context.Context, s *scope.Scope) (_ *scope.Scope, live bool, err error) {
	live = slices.ContainsFunc(s.Newer, func(o client.Object) bool { return written.Await(ctx, r.Client, o) != nil })
	reader := client.Reader(r.Client)
	if live {
		reader = r.Live
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := reader.Get(ctx, client.ObjectKeyFromObject(s.ControlPlane), cp); err != nil {
		return nil, live, err
	}
	if cp.UID != s.ControlPlane.UID {
		return nil, live, apierrors.NewNotFound(controlplanev1.GroupVersion.WithResource("rke2controlplanes").GroupResource(), cp.Name)
	}
	s, err = scope.Load(ctx, reader, r.Client, cp)
	return s, live, err
}
