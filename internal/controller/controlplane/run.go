package controlplane

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/act"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/management/written"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

// run contains the last observation and decision of a reconcile.
type run struct {
	// scope is the scope of the last observation.
	scope *scope.Scope
	// observed is true if snapshot and decision are set.
	observed bool
	snapshot model.Observation
	decision model.Decision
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

const (
	// maxActions is the maximum number of actions in one reconcile, so that the
	// status is updated in between.
	maxActions = 10
	// maxRefusals is the maximum number of refusals in one reconcile.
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
	refusals, began := 0, time.Now()
	for {
		out.followErr = r.Actor.Follow(ctx, s)
		snapshot, err := r.Observer.Observe(ctx, s)
		if err != nil {
			out.err = fmt.Errorf("observe: %w", err)
			return out
		}
		out.scope, out.snapshot, out.observed = s, snapshot, true
		out.decision = plan.Decide(snapshot)
		switch {
		case out.decision.Action == nil:
			r.traceDecision(ctx, out, nil)
			return out
		case out.actions == maxActions, out.actions > 0 && time.Since(began) > maxRun:
			return out
		default:
			r.traceBegin(ctx, out)
			err = r.do(ctx, s, out)
			r.traceDecision(ctx, out, err)
			out.actions++
		}
		if act.IsRefused(err) {
			if refusals++; refusals > maxRefusals {
				out.refused = true
				return out
			}
		} else if err != nil {
			out.err = fmt.Errorf("%s: %w", out.decision.Action.Describe(), err)
			return out
		}
		if s, err = r.reload(ctx, s); err != nil {
			out.gone = apierrors.IsNotFound(err) || errors.Is(err, scope.ErrNoCluster)
			if !out.gone {
				out.err = err
			}
			return out
		}
	}
}

func (r *Reconciler) do(ctx context.Context, s *scope.Scope, out run) error {
	action := out.decision.Action
	log := ctrl.LoggerFrom(ctx).WithValues("rule", out.decision.Rule, "action", action.Describe())
	err := r.Actor.Do(ctx, s, out.snapshot, action)
	measured.count(action, out.snapshot, err)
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
func (r *Reconciler) reload(ctx context.Context, s *scope.Scope) (*scope.Scope, error) {
	live := slices.ContainsFunc(s.Newer, func(o client.Object) bool { return written.Await(ctx, r.Client, o) != nil })
	reader := client.Reader(r.Client)
	if live {
		reader = r.Live
	}
	cp := &controlplanev1.RKE2ControlPlane{}
	if err := reader.Get(ctx, client.ObjectKeyFromObject(s.ControlPlane), cp); err != nil {
		return nil, err
	}
	if cp.UID != s.ControlPlane.UID {
		return nil, apierrors.NewNotFound(controlplanev1.GroupVersion.WithResource("rke2controlplanes").GroupResource(), cp.Name)
	}
	return scope.Load(ctx, reader, r.Client, cp)
}
