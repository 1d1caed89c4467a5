package report

import (
	"cmp"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/quorum"
)

// A true Stalled ends Helm's wait at once, and Flux may roll back. So a problem must last.
const (
	// StallAfter is for problems that only an operator ends. A template or a Secret of the
	// same commit arrives within that time.
	StallAfter = 2 * time.Minute
	// StallAfterRetries is for problems that a retry or a MachineHealthCheck may end.
	StallAfterRetries = 10 * time.Minute
)

// problem is a cause of Stalled.
type problem struct {
	reason, message string
	// after is how long the problem must last.
	after time.Duration
}

func notStalled() metav1.Condition {
	return no(controlplanev1.StalledCondition, controlplanev1.NotStalledReason, "")
}

// stalled returns the condition Stalled. The condition is unknown while a problem is new,
// and its time is then the begin of the problem. A new spec and the end of a pause begin
// the time again, because the operator may have corrected the cause.
func (r reporter) stalled(others []metav1.Condition) metav1.Condition {
	const kind = controlplanev1.StalledCondition
	last, continues := r.lastOfSpec(kind)
	if paused, ok := r.lastCondition(controlplanev1.PausedCondition); ok && last.LastTransitionTime.Before(&paused.LastTransitionTime) {
		continues = false
	}
	p, found := r.problem(others)
	message := cut(p.message, maxWaitText+maxBlockerText)
	switch {
	case !found && continues && r.keepsLastConditions():
		return last
	case !found:
		return notStalled()
	case continues && last.Status == metav1.ConditionTrue:
		return yes(kind, p.reason, message)
	case !continues || last.Reason != p.reason:
		c := unknown(kind, p.reason, message)
		c.LastTransitionTime = metav1.NewTime(r.Snapshot.Now)
		return c
	case r.Snapshot.Now.Sub(last.LastTransitionTime.Time) < p.after:
		return unknown(kind, p.reason, message)
	default:
		return yes(kind, p.reason, message)
	}
}

// problem returns the problem that needs an operator first.
func (r reporter) problem(others []metav1.Condition) (problem, bool) {
	if r.Snapshot.ControlPlane.Deleting {
		return problem{}, false
	}
	var all []problem
	if q := quorum.StateOf(r.Snapshot); q.Lost && r.Snapshot.Restore == nil {
		all = append(all, problem{controlplanev1.QuorumLostReason, quorum.LostMessage + ": " + q.Why, StallAfter})
	}
	for _, w := range r.Decision.Waits {
		if p, ok := r.problemOf(w); ok {
			all = append(all, p)
		}
	}
	for _, failure := range r.Failures {
		all = append(all, problem{controlplanev1.RetriesFailingReason, failure, StallAfterRetries})
	}
	// Without a MachineHealthCheck, the planner does not wait for an unhealthy server at rest.
	knownUnhealthy := func(m model.Machine) bool { return r.Snapshot.IsUnhealthy(&m) }
	if r.Decision.Settled() && slices.ContainsFunc(r.Snapshot.Machines, knownUnhealthy) {
		all = append(all, problem{controlplanev1.UnhealthyReason, r.unhealthy(others), StallAfterRetries})
	}
	if len(all) == 0 {
		return problem{}, false
	}
	return slices.MinFunc(all, func(a, b problem) int { return cmp.Compare(a.after, b.after) }), true
}

// problemOf returns the problem behind a wait. The second result is false if the wait ends
// by itself or is intended.
func (r reporter) problemOf(w model.Wait) (problem, bool) {
	if !w.NeedsOperator && !r.firstServerIsLate(w) || isHold(w) {
		return problem{}, false
	}
	if slices.ContainsFunc(w.Blockers, r.mayBeStarting) {
		return problem{controlplanev1.UnhealthyReason, WaitText(w), StallAfterRetries}, true
	}
	switch w.Rule {
	case "wait_for_foreign_hooks", "drain_before_member_removal":
		// Another controller works, and only that controller knows for how long.
		return problem{}, false
	case "take_snapshot_before_rollout":
		return problem{controlplanev1.RetriesFailingReason, WaitText(w), StallAfterRetries}, true
	case "require_healthy_control_plane":
		return problem{controlplanev1.UnhealthyReason, WaitText(w), StallAfterRetries}, true
	default:
		return problem{controlplanev1.OperatorNeededReason, WaitText(w), StallAfter}, true
	}
}

// firstServerIsLate reports whether a new cluster has not responded in time. The planner has no
// evidence against a server without an API server, so its wait never needs an operator.
func (r reporter) firstServerIsLate(w model.Wait) bool {
	late := func(m model.Machine) bool { return m.SeenFor >= model.JoinTime }
	return w.Rule == "start_first_server_alone" && slices.ContainsFunc(w.Blockers, r.mayBeStarting) && slices.ContainsFunc(r.Snapshot.Machines, late)
}

// mayBeStarting reports whether a blocker is a new server without a Node and an etcd member.
// Its host may only boot slowly, and a MachineHealthCheck waits 10 minutes by default.
func (r reporter) mayBeStarting(b model.Blocker) bool {
	m, found := r.Snapshot.MachineByName(b.Name)
	_, listed := r.Snapshot.MemberOf(b.Name)
	return b.Kind == "Machine" && found && !listed && m.NodeName == "" && !m.Deleting && !m.HostGone()
}

// isHold reports whether an operator has asked for a wait, with an annotation. Several
// rules return such waits.
func isHold(w model.Wait) bool {
	return slices.ContainsFunc(w.Blockers, func(b model.Blocker) bool {
		return strings.Contains(b.Unblock, controlplanev1.HoldRolloutAnnotation) || strings.Contains(b.Unblock, clusterv1.PausedAnnotation)
	})
}
