// Package controlplane contains the controller of RKE2ControlPlanes.
//
// The reconciler loads the objects of a control plane, observes, asks the
// planner and carries out the planner's action, and repeats this until the
// planner has no action. The status is based on the last observation. The
// reconciler also turns the planner's waits into requeue times. Everything that
// the API servers can report is watched.
//
// Upkeep is harmless and can take long. A second controller runs the upkeep, and a third one observes the
// clusters that are unreachable.
package controlplane

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/client-go/tools/events"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/finalizers"
	"sigs.k8s.io/cluster-api/util/paused"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/controlplane/rolloutlimit"
	"github.com/drover-project/drover/internal/controlplane/upkeep"
	"github.com/drover-project/drover/internal/management/optimistic"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
	"github.com/drover-project/drover/internal/workload"
)

// Observer observes a control plane.
type Observer interface {
	Observe(ctx context.Context, s *scope.Scope) (model.Observation, error)
	// CheckEtcd returns an error unless etcd's members are confirmed to be those of the
	// last observation.
	CheckEtcd(ctx context.Context, s *scope.Scope, members []model.Member) error
}

// Actor carries out one action. The error is an act.Refused if a precondition of
// the action no longer holds.
type Actor interface {
	Do(ctx context.Context, s *scope.Scope, observed model.Observation, action model.Action) error
	// Continue goes on with the restarts that actions have begun, and updates their records, also in the scope.
	Continue(ctx context.Context, s *scope.Scope) error
	// KeepNodes looks after the Nodes of workers, and returns the time until there is more to do, zero for no need.
	KeepNodes(ctx context.Context, s *scope.Scope) time.Duration
}

// Keeper runs the upkeep.
type Keeper interface {
	Run(ctx context.Context, s *scope.Scope) []upkeep.Problem
}

// Clusters is the required part of the Monitor of connections.
type Clusters interface {
	Probes(cluster client.ObjectKey) workload.Probes
}

// Reconciler reconciles RKE2ControlPlanes. A Reconciler is safe for concurrent
// use.
type Reconciler struct {
	// Client writes to the management cluster, and reads from a cache.
	Client client.Client
	// Live reads the management cluster without a cache.
	Live     client.Reader
	Observer Observer
	Actor    Actor
	Keeper   Keeper
	Clusters Clusters
	// Slots is the queue of rollouts. Nil means that there is no limit, and that there are no waves.
	Slots *rolloutlimit.Queue
	// Rest closes the connections to the etcd members of a control plane that needs no
	// action. Nil keeps the connections until their idle time has passed.
	Rest func(*scope.Scope)
	// SetAtRest receives after each observation whether the control plane of a cluster is
	// healthy and in its desired state. SetAtRest may be nil.
	SetAtRest func(cluster client.ObjectKey, atRest bool)
	// DetailInterval is the minimum interval between two writes of the status if only
	// details change. Cluster API reports each step of a Machine's creation and deletion.
	// With zero, each step causes a write.
	DetailInterval time.Duration
	// EventDelay is the time for which changes of Machines and workload clusters are collected
	// before an observation, unless a change is urgent.
	EventDelay time.Duration
	// SyncPeriod is the longest interval between two observations of a reachable cluster,
	// and between two runs of upkeep. Zero means restInterval and upkeepInterval.
	SyncPeriod time.Duration
	// Recorder records events.
	Recorder events.EventRecorder
	// WatchFilter is the required value of the label cluster.x-k8s.io/watch-filter.
	// If empty, all control planes are reconciled.
	WatchFilter string
	// Operations are the kinds of operations that are installed and watched. With any of them, snapshots are too.
	Operations []record.Kind
	// Trace receives every decision and its result. Nil disables the trace.
	Trace Trace

	watches      watches
	memory       memory
	outageQueues outageQueues
	// taken has the control planes that are being reconciled.
	taken      sync.Map
	traceFails atomic.Bool
}

// timeout returns the timeout of one reconcile, which needs several observations. The
// default is 3 minutes.
func timeout(ctx context.Context) time.Duration { return 9 * workload.TimeoutsOf(ctx).Observation() }

// Reconcile brings one control plane closer to its desired state.
func (r *Reconciler) Reconcile(ctx context.Context, req ctrl.Request) (ctrl.Result, error) {
	return r.reconcileAs(ctx, controllerName, req)
}

func (r *Reconciler) reconcileAs(ctx context.Context, controller string, req ctrl.Request) (ctrl.Result, error) {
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
		r.Slots.NoteNoCluster(cp)
		measured.gauges.forget(req.NamespacedName)
		return ctrl.Result{}, r.withoutCluster(ctx, cp)
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	isPaused, _, err := paused.EnsurePausedCondition(ctx, r.Client, s.Cluster, cp)
	measured.showObjects(s, isPaused)
	measured.showWorkers(req.NamespacedName, r.workerCertificates(ctx, s))
	if isPaused {
		r.Slots.Pause(s)
	}
	if err != nil || isPaused {
		return ctrl.Result{}, ignoreNotFound(err)
	}
	if _, err := finalizers.EnsureFinalizer(ctx, r.Client, cp, controlplanev1.RKE2ControlPlaneFinalizer); err != nil {
		return ctrl.Result{}, ignoreNotFound(err)
	}
	if err := r.noteBackup(ctx, s); err != nil {
		return ctrl.Result{}, ignoreNotFound(err)
	}
	if other := r.controllerOf(s); other != controller {
		r.passOn(ctx, other, req.NamespacedName)
		return ctrl.Result{}, nil
	}
	return r.reconcile(ctx, s)
}

// noteBackup annotates a control plane that comes from a backup, before the upkeep and the status remove the signs,
// and removes a consent that the status has followed.
// The patch fails if the control plane has been deleted meanwhile, so that no Machine is adopted that was orphaned on purpose.
func (r *Reconciler) noteBackup(ctx context.Context, s *scope.Scope) error {
	cp := s.ControlPlane
	value, isAnnotated := cp.Annotations[controlplanev1.FromBackupAnnotation]
	isAccepted := value == controlplanev1.BackupAccepted
	if !isAnnotated && !s.IsFromBackup() {
		return nil
	}
	before := cp.DeepCopy()
	switch {
	case s.IsFromBackup() && (!isAnnotated || isAccepted): // a consent may be part of the backup
		metav1.SetMetaDataAnnotation(&cp.ObjectMeta, controlplanev1.FromBackupAnnotation, "")
	case isAccepted && !cp.Status.FromBackup:
		delete(cp.Annotations, controlplanev1.FromBackupAnnotation)
	default:
		return nil
	}
	if err := r.Client.Patch(ctx, cp, optimistic.From(before)); err != nil {
		return fmt.Errorf("failed to note that the control plane comes from a backup: %w", err)
	}
	return nil
}

// read reads a control plane. The result is nil if the control plane does not exist
// or belongs to another manager.
func (r *Reconciler) read(ctx context.Context, key client.ObjectKey) (*controlplanev1.RKE2ControlPlane, error) {
	cp := &controlplanev1.RKE2ControlPlane{}
	err := r.Client.Get(ctx, key, cp)
	switch {
	case apierrors.IsNotFound(err):
		r.forget(ctx, key)
		return nil, nil //nolint:nilnil // there is nothing to reconcile
	case err != nil:
		return nil, fmt.Errorf("failed to read the control plane: %w", err)
	case r.WatchFilter != "" && cp.Labels[clusterv1.WatchLabel] != r.WatchFilter:
		measured.gauges.forget(key)
		return nil, nil //nolint:nilnil // there is nothing to reconcile
	}
	return cp, nil
}

func (r *Reconciler) reconcile(ctx context.Context, s *scope.Scope) (ctrl.Result, error) {
	if after := r.untilObservation(s, time.Now()); after > 0 {
		return ctrl.Result{RequeueAfter: after}, nil
	}
	// The rest may be over. Each action triggers the upkeep, which would check etcd each time.
	r.memory.update(client.ObjectKeyFromObject(s.ControlPlane), func(m *reported) { m.members = nil })
	run := r.run(ctx, s)
	if run.gone {
		r.forget(ctx, client.ObjectKeyFromObject(s.ControlPlane))
		return ctrl.Result{}, nil
	}
	if !run.observed {
		return ctrl.Result{}, run.err
	}
	outageMayBeOver := r.rememberOutage(s, run.observation)
	r.Slots.Note(run.scope.ControlPlane, rolloutlimit.UseOf(run.observation, run.decision))
	if r.Rest != nil && isIdle(run.decision) {
		r.Rest(run.scope)
	}
	rep := report.Make(r.input(ctx, run))
	waveErr := r.recordWave(ctx, run, &rep)
	if r.SetAtRest != nil {
		r.SetAtRest(s.ClusterKey(), atRest(run, rep.Status.Conditions))
	}
	later, err := r.publish(ctx, run.scope, rep)
	err = kerrors.NewAggregate([]error{run.err, waveErr, err})
	r.reportWaits(ctx, run, rep.Verdict)
	nodesDue := r.keepNodes(ctx, run)
	if err != nil {
		return ctrl.Result{}, err
	}
	r.memory.update(client.ObjectKeyFromObject(run.scope.ControlPlane), func(m *reported) {
		m.observed = run.observation.Now
		if atRest(run, rep.Status.Conditions) {
			m.members = run.observation.Etcd.Members.Value
		}
	})
	return next(situation{
		run: &run, conditions: rep.Status.Conditions, unpublished: later, verdictDue: rep.Verdict.Recheck, syncPeriod: r.SyncPeriod, random: rand.Float64(),
		outageMayBeOver: outageMayBeOver, nodesDue: nodesDue,
	}).result(), nil
}

// keepNodes comes after the steps for servers, because the workload cluster may hang. A step that is only postponed for
// the status goes first too. A step that fails does not, because it may fail for long.
func (r *Reconciler) keepNodes(ctx context.Context, run run) time.Duration {
	if run.decision.Action != nil && run.err == nil && !run.refused {
		return 0
	}
	if run.scope.IsFromBackup() {
		return 0 // a worker without a Machine may be newer than the backup
	}
	return r.Actor.KeepNodes(ctx, run.scope)
}

// recordWave passes the result of a run to later waves, and completes the report.
func (r *Reconciler) recordWave(ctx context.Context, run run, rep *report.Report) error {
	outcome := rolloutlimit.Outcome{Observation: run.observation, Decision: run.decision}
	if v := rep.Verdict; v.State == verdict.NeedsOperator && v.Cause != model.CauseWave && v.Cause != model.CauseWorker {
		outcome.Problem = model.Stable(v.Message)
	}
	var err error
	rep.Status.FromBackup = run.scope.IsFromBackup()
	rep.Status.RolloutsUnlimited = r.Slots == nil || r.Slots.Limit == 0
	rep.Status.Fleet = r.Slots.Fleet(run.scope.ControlPlane)
	measured.gauges.update(client.ObjectKeyFromObject(run.scope.ControlPlane), func(shown *state) { shown.fleet = rep.Status.Fleet })
	rep.Status.Wave, err = r.Slots.Record(ctx, r.Client, run.scope, outcome)
	return ignoreNotFound(err)
}

// withoutCluster removes the finalizer of a control plane that is being deleted
// and has no Cluster. Such a control plane has no Machines, because every
// Machine belongs to a Cluster.
func (r *Reconciler) withoutCluster(ctx context.Context, cp *controlplanev1.RKE2ControlPlane) error {
	if cp.DeletionTimestamp.IsZero() {
		return nil
	}
	machines := &clusterv1.MachineList{}
	if err := r.Live.List(ctx, machines, client.InNamespace(cp.Namespace), client.HasLabels{clusterv1.MachineControlPlaneLabel}); err != nil {
		return fmt.Errorf("failed to list Machines: %w", err)
	}
	for i := range machines.Items {
		for _, owner := range machines.Items[i].OwnerReferences {
			if owner.UID == cp.UID {
				return fmt.Errorf("the Cluster of the control plane no longer exists, but the control plane still owns Machine %s; delete the Machine", machines.Items[i].Name)
			}
		}
	}
	before := cp.DeepCopy()
	cp.Finalizers = slices.DeleteFunc(cp.Finalizers, func(f string) bool {
		return f == controlplanev1.RKE2ControlPlaneFinalizer || f == controlplanev1.RKE2ControlPlaneLegacyFinalizer
	})
	if err := r.Client.Patch(ctx, cp, optimistic.From(before)); err != nil {
		return ignoreNotFound(err)
	}
	return nil
}

// ignoreNotFound removes errors about objects that no longer exist.
func ignoreNotFound(err error) error { return kerrors.FilterOut(err, apierrors.IsNotFound) }

// input returns the input of the report.
func (r *Reconciler) input(ctx context.Context, run run) report.Input {
	in := report.Input{
		ControlPlane:       run.scope.ControlPlane,
		Cluster:            run.scope.Cluster,
		Observation:        run.observation,
		Decision:           run.decision,
		Refused:            run.refused,
		Order:              plan.DepartureOrder(run.observation),
		Restarts:           plan.RestartOrder(run.observation),
		ReplacementReasons: map[string][]string{},
		Held:               plan.RolloutHeld(run.observation),
		UpgradesWorkers:    plan.UpgradesWorkers(run.observation),
		LastContact:        r.lastContact(run),
		WorkerCertificates: r.workerCertificates(ctx, run.scope),
	}
	for _, m := range run.observation.Machines {
		in.ReplacementReasons[m.Name] = plan.ReplacementReasons(run.observation, m)
	}
	for _, name := range run.scope.Names() {
		in.Machines = append(in.Machines, run.scope.Machines[name])
	}
	before, now := r.memory.update(client.ObjectKeyFromObject(in.ControlPlane), func(m *reported) {
		m.followFails = run.followFails()
		if run.err == nil || run.decision.Action == nil {
			m.failure = ""
			return
		}
		text := fmt.Sprintf("Failed to %s: %v", run.decision.Action.Describe(), run.err)
		m.failure = sameCause(m.failure, text, in.ControlPlane.Name)
	})
	if now.failure != "" {
		in.Failures = append(in.Failures, now.failure)
	}
	// One failure is expected: the API server of a restarting server may return just before the observation.
	// After a restart of the manager, only the status shows the failure before.
	isFailure := func(w controlplanev1.Wait) bool { return len(w.Blockers) == 0 }
	if now.followFails && (before.followFails || slices.ContainsFunc(in.ControlPlane.Status.Waits, isFailure)) {
		in.Failures = append(in.Failures, "Failed to follow "+run.followed()+": "+run.followErr.Error())
	}
	in.UpkeepFailures = now.upkeep.fact(run.observation.Now)
	return in
}
