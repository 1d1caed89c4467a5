package controlplane

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/observe"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
)

const (
	// restInterval is the interval for healthy control planes in their desired state.
	// Watches report most changes, and upkeep checks etcd in between (checkEtcd).
	restInterval = 2 * time.Hour
	// recheckInterval is the interval for all other control planes, unless a wait
	// has a shorter one.
	recheckInterval = time.Minute
	// unreachableInterval is the shortest interval while the workload cluster is
	// unreachable. A new connection or a probe that succeeds again triggers an observation.
	unreachableInterval = 15 * time.Second
	// secondTry is the interval after a failed observation if the outage may be over already.
	secondTry = time.Second
	// followInterval is the shortest interval while a step of a change in place is running.
	followInterval = time.Second
	// afterActions and afterRefusal are the intervals if a run has left an action pending.
	afterActions = 10 * time.Millisecond
	afterRefusal = time.Second
)

// situation contains everything that the time of the next observation depends on.
type situation struct {
	now time.Time
	// starting is true while the first upkeep or the first connection is missing.
	starting bool
	// outage is true if the cluster does not respond, or did not at the last observation:
	// at the end of an outage, all clusters respond at once.
	outage bool
	// urgent is true if a user or another controller waits for Drover.
	urgent bool
	// queuedUntil is when the outage queue lets this control plane be observed, zero if it is not queued.
	// queueEnd is the time that the next queued control plane gets.
	queuedUntil, queueEnd time.Time
	// queueInterval is the time between two observations of that queue.
	queueInterval time.Duration

	// run is nil until this reconcile has observed. The fields above apply before the
	// observation, the fields below afterwards.
	run        *run
	conditions []metav1.Condition
	// outageMayBeOver is true if the observation has failed, and the next one may well succeed.
	outageMayBeOver bool
	// unpublished is the time until postponed details of the status are due, zero for none.
	unpublished time.Duration
	// verdictDue is the time until the verdict changes by itself, zero for never.
	verdictDue time.Duration
	// nodesDue is the time until the Nodes of workers need a look, zero for never.
	nodesDue time.Duration
	// syncPeriod is the longest interval, zero for the default.
	syncPeriod time.Duration
	// random is a number in [0, 1).
	random float64
}

// schedule is the time of the next observation.
type schedule struct {
	// after is the time until the next reconcile. Zero means: observe now.
	after time.Duration
	// background is true if the observation must not delay rollouts of other clusters.
	background bool
	// queuedUntil and queueEnd are the values for the next situation.
	queuedUntil, queueEnd time.Time
}

// next returns when a control plane is observed next, unless a watch reports a change
// earlier. next is pure. No answer is unsafe: a late observation only resets evidence.
func next(s situation) schedule {
	out := schedule{queueEnd: s.queueEnd}
	switch {
	case s.run != nil:
		out.after = interval(s)
		out.background = atRest(*s.run, s.conditions) || isUnreachable(s.run.observation)
	case s.starting:
		out.after = unreachableInterval
	case s.outage && !s.urgent:
		queuedUntil := s.queuedUntil
		if queuedUntil.IsZero() {
			queuedUntil = s.now.Add(max(0, s.queueEnd.Sub(s.now)))
			out.queueEnd = queuedUntil.Add(s.queueInterval)
		}
		if queuedUntil.After(s.now) {
			// Nothing reports the end of an outage that no observation has found.
			out.after = min(queuedUntil.Sub(s.now), unreachableInterval)
			out.queuedUntil = queuedUntil
		}
	}
	return out
}

func interval(s situation) time.Duration {
	run := s.run
	switch {
	case run.refused:
		return afterRefusal
	case run.decision.Action != nil:
		return afterActions
	}
	after := shortened(cmp.Or(s.syncPeriod, restInterval), s.random)
	sooner := func(d time.Duration) {
		if d > 0 {
			after = min(after, d)
		}
	}
	// No watch reports a Secret that a user creates without the label of the cluster.
	lacksSecret := run.observation.Cluster.CertificateProblem != ""
	if !atRest(*run, s.conditions) || lacksSecret {
		sooner(recheckInterval)
	}
	sooner(observe.Recheck(run.observation))
	for _, w := range run.decision.Waits {
		sooner(w.Recheck)
	}
	if isUnreachable(run.observation) {
		after = max(after, unreachableInterval)
	}
	if s.outageMayBeOver {
		sooner(secondTry)
	}
	for _, m := range run.observation.Machines {
		if !m.OutdatedAt.IsZero() {
			// One second later, the time has certainly passed.
			sooner(m.OutdatedAt.Sub(run.observation.Now) + time.Second)
		}
		if c := m.Change; c != nil && c.State == model.ChangeRunning {
			// No watch reports the result of a task. A step that lasts is asked less often.
			sooner(min(followInterval+c.For/30, unreachableInterval))
		}
	}
	if r := run.observation.Rotation; r != nil && r.Workers.Value.Busy {
		sooner(2 * followInterval)
	}
	if run.observation.WorkerRestarts.IsBusy() {
		sooner(recheckInterval) // also while the wait is for something else
	}
	sooner(s.nodesDue)
	sooner(s.unpublished)
	sooner(s.verdictDue)
	return after
}

// shortened returns an interval that is up to a tenth shorter, because all control planes
// are reconciled at the same time after a restart.
func shortened(d time.Duration, random float64) time.Duration {
	return d - time.Duration(random*float64(d/10))
}

// atRest reports whether the control plane is healthy and has nothing to do. The
// conditions alone are no proof, because they keep their values at the start of an outage.
func atRest(run run, conditions []metav1.Condition) bool {
	isSeenHealthy := healthy(conditions) && !isUnreachable(run.observation)
	return isIdle(run.decision) && isSeenHealthy && observe.Recheck(run.observation) == 0
}

// isIdle reports whether a control plane is in its desired state, or only waits for a window or a rollout slot. Hundreds of
// clusters may wait for days. The wait has the time of the opening, and the queue reports an offer.
func isIdle(d model.Decision) bool {
	return d.Action == nil && !slices.ContainsFunc(d.Waits, func(w model.Wait) bool {
		return w.Rule != plan.WaitForMaintenanceWindow && w.Rule != plan.WaitForRolloutSlot && w.Rule != plan.StopLaterWaves
	})
}

func isUnreachable(s model.Observation) bool {
	return s.ControlPlane.Initialized && !s.WorkloadObserved()
}

// healthy reports whether the conditions of the servers' components and of etcd are
// true. With an external datastore there is no condition of etcd.
func healthy(conditions []metav1.Condition) bool {
	etcd := meta.FindStatusCondition(conditions, controlplanev1.EtcdClusterHealthyCondition)
	return meta.IsStatusConditionTrue(conditions, controlplanev1.ControlPlaneComponentsHealthyCondition) &&
		(etcd == nil || etcd.Status == metav1.ConditionTrue)
}
