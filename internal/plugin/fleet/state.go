package fleet

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"
	"sigs.k8s.io/cluster-api/util/annotations"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/controlplane/report"
	"github.com/drover-project/drover/internal/management/record"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/plugin/explain"
)

// State is the state of a control plane in one word.
type State string

// The states. stateMeanings describes each state.
const (
	Unavailable  State = "unavailable"
	Unreachable  State = "unreachable"
	Blocked      State = "blocked"
	Unhealthy    State = "unhealthy"
	Unknown      State = "unknown"
	Stale        State = "stale"
	AtRisk       State = "at-risk"
	Restoring    State = "restoring"
	Repairing    State = "repairing"
	Rotating     State = "rotating"
	RollingOut   State = "rolling-out"
	Scaling      State = "scaling"
	Provisioning State = "provisioning"
	Deleting     State = "deleting"
	Waiting      State = "waiting"
	Queued       State = "queued"
	WindowClosed State = "window-closed"
	Paused       State = "paused"
	Held         State = "held"
	Ready        State = "ready"
)

// states lists the most urgent state first.
var states = []State{
	Unavailable, Unreachable, Blocked, Unhealthy, Unknown, Stale, AtRisk, Restoring, Repairing, Rotating, RollingOut, Scaling,
	Provisioning, Deleting, Waiting, Queued, WindowClosed, Paused, Held, Ready,
}

// plannedStates are the rules whose wait is a State of its own.
var plannedStates = map[string]State{
	plan.WaitForMaintenanceWindow: WindowClosed,
	plan.WaitForRolloutSlot:       Queued,
	plan.HoldRollout:              Waiting,
}

// patience is how long a status may be missing or behind the spec before an operator is needed.
const patience = 5 * time.Minute

// reading is a State with its reason.
type reading struct {
	state         State
	message, rule string
	since         time.Time
	// outdated is true if the status does not describe the control plane as it is now.
	outdated bool
	// unobserved is true if no manager keeps the status up-to-date.
	unobserved bool
}

// reader finds the word for a status. Whether an operator is needed is the manager's decision.
type reader struct {
	cp       *controlplanev1.RKE2ControlPlane
	now      time.Time
	replicas Replicas
	// isOwnerDeleted is true if the Cluster is known to be deleted.
	isOwnerDeleted bool
}

// read returns the first State that applies.
func (r reader) read() reading {
	for _, check := range []func() reading{r.paused, r.unreported, r.deleting, r.restoring, r.outage, r.stale, r.settled, r.blocked, r.changing, r.unhealthy, r.reconciling} {
		if v := check(); v.state != "" {
			return v
		}
	}
	if v := r.cp.Status.Verdict; v != nil {
		return reading{state: Waiting, message: oneLine(v.Message)}
	}
	return reading{state: Ready}
}

// needsOperator repeats what the manager has reported. Only the absence of a manager is found here.
func (r reader) needsOperator(v reading) bool {
	switch {
	case v.outdated:
		return v.unobserved
	case r.cp.Status.Verdict == nil:
		return r.needsOperatorWithoutVerdict(v.state)
	default:
		return r.reports(controlplanev1.VerdictNeedsOperator)
	}
}

// runbook returns the URL of the page for a reading that needs an operator. The URL is never taken from the status,
// which may be older than the field, and which the page in the browser must not trust with a link.
func (r reader) runbook(v reading) string {
	last, hasVerdict := report.RecordOf(r.cp)
	switch {
	case v.state == Paused:
		return model.RunbookPause
	case v.outdated:
		return model.RunbookIndex
	case hasVerdict:
		return last.Runbook()
	default:
		return r.runbookWithoutVerdict(v.state)
	}
}

func (r reader) reports(state controlplanev1.VerdictState) bool {
	return r.cp.Status.Verdict != nil && r.cp.Status.Verdict.State == state
}

func (r reader) paused() reading {
	c := conditions.Get(r.cp, controlplanev1.PausedCondition)
	v := reading{state: Paused, outdated: true, unobserved: true}
	switch {
	case c != nil && c.Status == metav1.ConditionTrue:
		v.message = oneLine(c.Message)
		v.since = c.LastTransitionTime.Time
	case annotations.HasPaused(r.cp):
		v.message = "the control plane has the annotation " + clusterv1.PausedAnnotation
	default:
		return reading{}
	}
	if !r.cp.DeletionTimestamp.IsZero() {
		v.message = "the deletion waits: " + v.message
	}
	return v
}

func (r reader) unreported() reading {
	owned := slices.ContainsFunc(r.cp.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == clusterv1.ClusterKind })
	switch reported := conditions.Has(r.cp, controlplanev1.AvailableCondition); {
	case reported && owned, !r.cp.DeletionTimestamp.IsZero():
		return reading{}
	case reported:
		return reading{state: Unknown, outdated: true, unobserved: true, message: "the status is outdated: no Cluster owns the control plane"}
	case r.now.Sub(r.cp.CreationTimestamp.Time) < patience:
		return reading{state: Provisioning, outdated: true, message: "creating: not started yet", since: r.cp.CreationTimestamp.Time}
	case owned:
		return r.behind(Unknown, "no status: check that the manager runs", r.cp.CreationTimestamp.Time)
	default:
		return r.behind(Unknown, "no status: no Cluster owns the control plane", r.cp.CreationTimestamp.Time)
	}
}

func (r reader) stale() reading {
	if r.cp.Status.ObservedGeneration >= r.cp.Generation {
		return reading{}
	}
	return r.behind(Stale, "the manager has not reported on the current spec", lastEdit(r.cp))
}

// behind returns the reading about a status that the manager should have written.
func (r reader) behind(state State, message string, since time.Time) reading {
	late := r.now.Sub(since) >= patience
	return reading{state: state, outdated: true, unobserved: late, message: message, since: since}
}

// lastEdit returns the last write to a control plane apart from its status, zero if unknown.
func lastEdit(cp *controlplanev1.RKE2ControlPlane) time.Time {
	var last time.Time
	for _, entry := range cp.ManagedFields {
		if entry.Subresource != "status" && entry.Time != nil && entry.Time.After(last) {
			last = entry.Time.Time
		}
	}
	return last
}

func (r reader) deleting() reading {
	if r.cp.DeletionTimestamp.IsZero() {
		// Cluster API deletes the control plane of a deleted Cluster only after the workers.
		if r.isOwnerDeleted || plan.Of(r.firstWait().Rule).Activity == plan.Deleting {
			return r.wait(Deleting)
		}
		return reading{}
	}
	since := r.cp.DeletionTimestamp.Time
	if !conditions.IsTrue(r.cp, controlplanev1.DeletingCondition) {
		return r.behind(Deleting, "the manager has not reported on the deletion", since)
	}
	if v := r.wait(Deleting); v.message != "" {
		return v
	}
	return reading{state: Deleting, message: oneLine(conditions.GetMessage(r.cp, controlplanev1.DeletingCondition)), since: since}
}

// restoring comes before outage, because a restore deletes all servers.
func (r reader) restoring() reading {
	for _, w := range r.cp.Status.Waits {
		if plan.Of(w.Rule).Activity == plan.Restoring || slices.ContainsFunc(w.Blockers, func(b controlplanev1.Blocker) bool { return b.Kind == "RKE2Restore" }) {
			return r.wait(Restoring)
		}
	}
	return reading{}
}

func (r reader) initialized() bool {
	return ptr.Deref(r.cp.Status.Initialization.ControlPlaneInitialized, false)
}

func (r reader) outage() reading {
	switch c := conditions.Get(r.cp, controlplanev1.AvailableCondition); {
	case !r.initialized(), r.restartsOnPurpose():
	case c.Status == metav1.ConditionFalse:
		return problem(Unavailable, c)
	case c.Reason == controlplanev1.ConnectionDownReason:
		out := problem(Unreachable, c)
		// The condition changes only after a grace period.
		if v := r.cp.Status.Verdict; v != nil && model.WaitCause(v.Cause) == model.CauseUnreachable && !v.Since.IsZero() {
			out.since = v.Since.Time
		}
		return out
	}
	return reading{}
}

// restartsOnPurpose reports whether a restart in its expected time explains an outage.
func (r reader) restartsOnPurpose() bool {
	return r.progresses(model.CauseWork) && plan.Of(r.firstWait().Rule).Activity == plan.Restarting
}

// progresses reports whether the manager waits for a cause, and sees no problem.
func (r reader) progresses(cause model.WaitCause) bool {
	return r.reports(controlplanev1.VerdictProgressing) && model.WaitCause(r.cp.Status.Verdict.Cause) == cause
}

func (r reader) settled() reading {
	if r.reports(controlplanev1.VerdictSettled) {
		return reading{state: Ready}
	}
	return reading{}
}

func (r reader) blocked() reading {
	isCause := func(w controlplanev1.Wait) bool { return w.Cause == r.cp.Status.Verdict.Cause }
	switch v := r.cp.Status.Verdict; {
	case v == nil:
		return r.blockedWithoutVerdict()
	case v.State != controlplanev1.VerdictNeedsOperator:
		return reading{}
	case model.WaitCause(v.Cause) == model.CauseHold:
		return r.wait(Held)
	case model.WaitCause(v.Cause) == model.CauseWorkersUnavailable:
		return r.wait(Unhealthy)
	case model.WaitCause(v.Cause) != model.CauseUnhealthy, slices.ContainsFunc(r.cp.Status.Waits, isCause):
		return r.wait(Blocked)
	case len(r.cp.Status.Waits) > 0: // the conditions also list the servers that join or leave
		out := r.wait(Unhealthy)
		out.message = oneLine(out.message)
		return out
	default:
		return cmp.Or(r.unhealthy(), r.wait(Unhealthy))
	}
}

// changing returns the reading for a control plane whose servers change. It ignores the health, because a server that
// joins or leaves is not healthy. If the problem lasts, the wait for the server needs an operator.
func (r reader) changing() reading {
	is := func(kind string) bool { return conditions.IsTrue(r.cp, kind) }
	n, rule := r.replicas, r.firstWait().Rule
	switch {
	case !r.initialized():
		return r.wait(Provisioning)
	case plannedStates[rule] != "":
		return cmp.Or(r.unhealthy(), r.wait(plannedStates[rule]))
	case is(controlplanev1.RemediatingCondition):
		return r.wait(Repairing)
	case record.Rotations.Running(r.cp) != "":
		return r.wait(Rotating)
	case plan.Of(rule).Activity == plan.Rotating: // no server has restarted yet
		return cmp.Or(r.unhealthy(), r.wait(Rotating))
	case is(controlplanev1.RollingOutCondition), rule == plan.UpgradeWorkersAfterServers:
		return r.wait(RollingOut)
	case is(controlplanev1.ScalingUpCondition), is(controlplanev1.ScalingDownCondition), n.Current != n.Desired:
		return r.wait(Scaling)
	case ptr.Deref(n.UpToDate, 0) < n.Current:
		return r.wait(RollingOut)
	case r.progresses(model.CauseJoin):
		return r.starting()
	case rule != "":
		return r.wait(Waiting)
	}
	return reading{}
}

// starting returns the reading for the last new server, until that server is healthy.
func (r reader) starting() reading {
	out := r.wait(Scaling)
	if r.replicas.Current == 1 {
		out.state = Provisioning
	}
	out.message = cmp.Or(out.message, "the new server is starting")
	return out
}

func (r reader) unhealthy() reading {
	var unknown reading
	for _, kind := range []string{
		controlplanev1.EtcdClusterHealthyCondition, controlplanev1.ControlPlaneComponentsHealthyCondition,
		controlplanev1.MachinesReadyCondition, controlplanev1.AvailableCondition,
	} {
		switch c := conditions.Get(r.cp, kind); {
		case c == nil, c.Status == metav1.ConditionTrue:
		case c.Status == metav1.ConditionFalse:
			return problem(Unhealthy, c)
		case unknown.state == "":
			unknown = problem(Unknown, c)
		}
	}
	if n := r.replicas; unknown.state == "" && n.Ready < n.Current {
		return reading{state: Unhealthy, message: fmt.Sprintf("%d of %d servers are ready", n.Ready, n.Current)}
	}
	return unknown
}

// reconciling keeps a control plane from being ready while Helm and Flux still wait. The counters and the other
// conditions follow a Node later, and show no action. The default status belongs to no generation.
func (r reader) reconciling() reading {
	c := conditions.Get(r.cp, controlplanev1.ReconcilingCondition)
	switch {
	case c == nil, c.Status != metav1.ConditionTrue, c.ObservedGeneration != r.cp.Generation:
		return reading{}
	case c.Reason == controlplanev1.UnhealthyReason:
		return problem(Unhealthy, c)
	default:
		return reading{state: Waiting, message: oneLine(c.Message), since: c.LastTransitionTime.Time}
	}
}

// firstWait returns what needs an operator, or else the first wait.
func (r reader) firstWait() controlplanev1.Wait {
	switch v := r.cp.Status.Verdict; {
	case v == nil:
		return r.firstWaitWithoutVerdict()
	case v.State == controlplanev1.VerdictNeedsOperator:
		return controlplanev1.Wait{Rule: v.Rule, Message: v.Message, Since: v.Since}
	case len(r.cp.Status.Waits) > 0:
		return r.cp.Status.Waits[0]
	default:
		return controlplanev1.Wait{}
	}
}

func (r reader) wait(state State) reading {
	w := r.firstWait()
	if r.reports(controlplanev1.VerdictProgressing) {
		w.Message = explain.Message(report.WaitOf(w))
	}
	return reading{state: state, message: w.Message, rule: w.Rule, since: w.Since.Time}
}

func problem(state State, c *metav1.Condition) reading {
	message := cmp.Or(oneLine(c.Message), fmt.Sprintf("condition %s is %s: %s", c.Type, c.Status, c.Reason))
	return reading{state: state, message: message, since: c.LastTransitionTime.Time}
}

// oneLine returns the message of a condition, which may be a bulleted list, as one line.
func oneLine(message string) string {
	var b strings.Builder
	for line := range strings.Lines(message) {
		line = strings.TrimPrefix(strings.TrimSpace(line), "* ")
		switch {
		case b.Len() == 0, line == "":
		case strings.HasSuffix(b.String(), ":"):
			b.WriteString(" ")
		default:
			b.WriteString("; ")
		}
		b.WriteString(line)
	}
	return b.String()
}
