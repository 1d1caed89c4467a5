package controlplane

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/workload"
)

const (
	// upkeepInterval is the interval of upkeep.
	upkeepInterval = 10 * time.Minute
	// firstUpkeepRetry is the time until the first retry after a failure. Each
	// further retry doubles the time, up to upkeepInterval.
	firstUpkeepRetry = 10 * time.Second
	// upkeepFailsAfter is how long a step must fail before the failure is reported.
	// The next attempt resolves many failures.
	upkeepFailsAfter = 30 * time.Second
)

// UpkeepFailedEvent reports that a step of the upkeep has failed for 30 seconds or more.
//
// Warning event on: RKE2ControlPlane.
const UpkeepFailedEvent = "UpkeepFailed"

// ReconcileUpkeep runs the upkeep of one control plane. The upkeep has its own
// controller, because upkeep accesses the workload cluster and must never delay
// a decision about servers. Reconcile writes the result into the status, because
// only Reconcile writes the status.
func (r *Reconciler) ReconcileUpkeep(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout(ctx))
	defer cancel()
	ctx, done := workload.WithAccount(ctx, req.Namespace)
	defer done()
	cp, err := r.read(ctx, req.NamespacedName)
	if err != nil || cp == nil {
		return ctrl.Result{}, err
	}
	s, err := scope.Load(ctx, r.Client, r.Client, cp)
	if errors.Is(err, scope.ErrNoCluster) {
		return ctrl.Result{}, nil
	}
	if err != nil || s.Paused() {
		return ctrl.Result{}, err
	}
	if r.awaitsConnection(s) {
		return ctrl.Result{RequeueAfter: unreachableInterval}, nil
	}
	problems, now := r.Keeper.Run(ctx, s), time.Now()
	before, after := r.memory.update(req.NamespacedName, func(m *reported) {
		m.upkeep = m.upkeep.next(problems, now, cp.Name)
		m.prepared = secretsInputOf(s)
	})
	if awaitsUpkeep(s, before) {
		wake(ctx, r.watches.woken, req.NamespacedName)
	}
	r.reportUpkeep(ctx, s, before.upkeep, after.upkeep)
	// An event also triggers an observation, and so does an outage.
	if now.Sub(after.observed) >= upkeepInterval/2 && !r.probeFailed(s) {
		r.checkEtcd(ctx, s, after.members)
	}
	again := after.upkeep.retry(now)
	if r.SyncPeriod > 0 {
		again = min(again, r.SyncPeriod)
	}
	if len(after.upkeep) == 0 {
		again = shortened(again, rand.Float64())
	}
	return ctrl.Result{RequeueAfter: again}, nil
}

// checkEtcd triggers a reconcile if etcd may have changed since the last one, because no
// watch reports changes of etcd.
func (r *Reconciler) checkEtcd(ctx context.Context, s *scope.Scope, members []model.Member) {
	if len(members) == 0 {
		return
	}
	if err := r.Observer.CheckEtcd(ctx, s, members); err != nil {
		ctrl.LoggerFrom(ctx).V(1).Info("Etcd is not as before", "cause", err.Error())
		wake(ctx, r.watches.woken, client.ObjectKeyFromObject(s.ControlPlane))
	}
	if r.Rest != nil {
		r.Rest(s)
	}
}

// reportUpkeep reports each step that fails repeatedly once, and triggers an
// update of the status if necessary.
func (r *Reconciler) reportUpkeep(ctx context.Context, s *scope.Scope, before, after upkeepFailures) {
	was, is := before.lasting(), after.lasting()
	for _, step := range slices.Sorted(maps.Keys(is)) {
		if is[step] != was[step] {
			ctrl.LoggerFrom(ctx).Error(errors.New(is[step]), "Upkeep fails repeatedly")
			r.Recorder.Eventf(s.ControlPlane, nil, corev1.EventTypeWarning, UpkeepFailedEvent, model.Cause(is[step], s.ControlPlane.Name), "%s", model.Stable(is[step]))
		}
	}
	measured.gauges.update(client.ObjectKeyFromObject(s.ControlPlane), func(shown *state) { shown.upkeep = slices.Collect(maps.Keys(is)) })
	if before == nil || !maps.Equal(was, is) {
		wake(ctx, r.watches.woken, client.ObjectKeyFromObject(s.ControlPlane))
	}
}

// upkeepFailures are the failed steps of the last upkeep, by description of the
// step.
type upkeepFailures map[string]upkeepFailure

type upkeepFailure struct {
	text string
	// since is the time of the first failure after the last success.
	since time.Time
	// lasting is true if the step has failed long enough to be reported.
	lasting bool
}

// next returns the failures after another upkeep.
func (f upkeepFailures) next(problems []upkeep.Problem, now time.Time, controlPlane string) upkeepFailures {
	out := upkeepFailures{}
	for _, p := range problems {
		failure, before := f[p.Step]
		if !before {
			failure.since = now
		}
		text := p.Error()
		failure.text = sameCause(failure.text, strings.ToUpper(text[:1])+text[1:], controlPlane)
		failure.lasting = now.Sub(failure.since) >= upkeepFailsAfter
		out[p.Step] = failure
	}
	return out
}

// lasting returns the messages of the steps that have failed long enough, by
// step.
func (f upkeepFailures) lasting() map[string]string {
	out := map[string]string{}
	for step, failure := range f {
		if failure.lasting {
			out[step] = failure.text
		}
	}
	return out
}

// retry returns the time until the next upkeep: as long as the most recent
// failure has lasted, which doubles the time with each attempt.
func (f upkeepFailures) retry(now time.Time) time.Duration {
	after := upkeepInterval
	for _, failure := range f {
		after = min(after, max(firstUpkeepRetry, now.Sub(failure.since)))
	}
	return after
}

// fact returns the failures for the status.
func (f upkeepFailures) fact(at time.Time) model.Fact[[]string] {
	if f == nil {
		return model.Unknown[[]string]("upkeep has not run yet", at)
	}
	texts := f.lasting()
	var out []string
	for _, step := range slices.Sorted(maps.Keys(texts)) {
		out = append(out, texts[step])
	}
	return model.Known(out, at)
}
