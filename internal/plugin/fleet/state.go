package fleet

import (
	"bytes"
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
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plugin/explain"
	"github.com/drover-project/drover/internal/verdict"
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

// words are the State of each topic and activity.
var words = map[verdict.Topic]State{
	verdict.Unavailable: Unavailable, verdict.Unreachable: Unreachable, verdict.Blocked: Blocked, verdict.Unhealthy: Unhealthy, verdict.Unknown: Unknown,
	verdict.Stale: Stale, verdict.AtRisk: AtRisk, verdict.Postponed: Waiting, verdict.Queued: Queued, verdict.WindowClosed: WindowClosed,
	verdict.Paused: Paused, verdict.Held: Held, verdict.Ready: Ready,
	verdict.Restoring: Restoring, verdict.Repairing: Repairing, verdict.Rotating: Rotating, verdict.PreparingRotation: Rotating,
	verdict.RollingOut: RollingOut, verdict.Rebooting: RollingOut, verdict.ScalingUp: Scaling, verdict.ScalingDown: Scaling, verdict.Starting: Scaling,
	verdict.Provisioning: Provisioning, verdict.Deleting: Deleting, verdict.RenewingWorkers: Waiting, verdict.Idle: Waiting,
}

// patience is how long a status may be missing or behind the spec before an operator is needed.
const patience = 5 * time.Minute

// reading is something that the objects show, with its text. The zero value means nothing.
type reading struct {
	topic         verdict.Topic
	message, rule string
	since         time.Time
	// isLate is true if a running manager would have reported by now.
	isLate bool
}

// reader collects the verdict.Facts of a control plane, and the text of each.
type reader struct {
	cp *controlplanev1.RKE2ControlPlane
	// owner is nil if the Cluster is unknown.
	owner    *clusterv1.Cluster
	now      time.Time
	replicas Replicas
}

func (r reader) facts() verdict.Facts {
	stored, hasVerdict := report.RecordOf(r.cp)
	unreported := r.unreported()
	f := verdict.Facts{
		Verdict: stored.Verdict, IsPaused: r.paused().topic != "", Unreported: unreported.topic, IsLate: unreported.isLate,
		Outage: r.outage().topic, Fault: r.fault().topic,
	}
	for _, w := range r.cp.Status.Waits {
		f.Waits = append(f.Waits, report.WaitOf(w))
	}
	f.Activity = cmp.Or(f.Activity, r.activityOfEarlierManager())
	// Cluster API deletes the control plane of a deleted Cluster only after the workers.
	if !r.cp.DeletionTimestamp.IsZero() || (r.owner != nil && !r.owner.DeletionTimestamp.IsZero()) {
		f.Activity = verdict.Deleting
	}
	if !hasVerdict {
		f.Verdict = r.verdictOfEarlierManager(f)
	}
	return f
}

// text returns what the Topic of an Answer is about.
func (r reader) text(f verdict.Facts, topic verdict.Topic) reading {
	// Beside a wait, the conditions also list the servers that join or leave.
	namesServer := f.State == verdict.NeedsOperator && f.Message != "" && len(f.Waits) > 0
	for _, known := range []reading{r.paused(), r.unreported(), r.outage(), r.fault()} {
		if known.topic == topic && (topic != verdict.Unhealthy || !namesServer) {
			return known
		}
	}
	switch {
	case f.State == verdict.NeedsOperator && topic == verdict.Unhealthy: // the message may be that of a condition
		return reading{message: oneLine(f.Message), rule: f.Rule, since: f.Since}
	case f.State == verdict.NeedsOperator:
		return reading{message: f.Message, rule: f.Rule, since: f.Since}
	case len(f.Waits) > 0:
		return reading{message: explain.Message(f.Waits[0]), rule: f.Waits[0].Rule, since: r.cp.Status.Waits[0].Since.Time}
	case topic == verdict.Deleting:
		return r.condition(topic, controlplanev1.DeletingCondition)
	case f.Cause == model.CauseJoin:
		return reading{message: "the new server is starting"}
	case topic == verdict.Idle && f.Message == "":
		return r.condition(topic, controlplanev1.ReconcilingCondition)
	default:
		return reading{message: oneLine(explain.Message(model.Wait{Cause: f.Cause, Message: f.Message}))}
	}
}

func (r reader) paused() reading {
	v := r.condition(verdict.Paused, controlplanev1.PausedCondition)
	switch {
	case v.topic != "":
	case annotations.HasPaused(r.cp):
		v = reading{topic: verdict.Paused, message: "the control plane has the annotation " + clusterv1.PausedAnnotation}
	case r.owner != nil && ptr.Deref(r.owner.Spec.Paused, false):
		v = reading{topic: verdict.Paused, message: "the Cluster has spec.paused: true"}
	}
	if !r.cp.DeletionTimestamp.IsZero() {
		v.message = "the deletion waits: " + v.message
	}
	return v
}

// holds reads the hold from the object, because no manager reports during a pause. For the same reason, the verdict lacks
// the work that was requested since.
func (r reader) holds(f verdict.Facts) []string {
	f.Pending = slices.Clone(f.Pending)
	if f.IsPaused && r.cp.Status.ObservedGeneration < r.cp.Generation {
		f.Pending = append(f.Pending, "a change of the spec")
	}
	if at := r.cp.Spec.Rollout.RebootAfter.Time; cameDue(at, r.paused().since, r.now) {
		f.Pending = append(f.Pending, "the reboots for spec.rollout.rebootAfter")
	}
	reason, _ := desired.Hold(r.cp)
	return f.Holds(reason, f.IsPaused)
}

// cameDue reports whether a time has passed during a pause whose begin is known.
func cameDue(at, paused, now time.Time) bool {
	return !paused.IsZero() && at.After(paused) && !at.After(now)
}

// restoredLabel is on each object that Velero has restored. Such an object has lost its status, and is not new.
const restoredLabel = "velero.io/restore-name"

// unreported returns why the status does not describe the control plane as it is now.
func (r reader) unreported() reading {
	since := func(at time.Time, topic verdict.Topic, message string) reading {
		return reading{topic: topic, message: message, since: at, isLate: r.now.Sub(at) >= patience}
	}
	created := r.cp.CreationTimestamp.Time
	isOwned := slices.ContainsFunc(r.cp.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == clusterv1.ClusterKind })
	switch isReported := conditions.Has(r.cp, controlplanev1.AvailableCondition); {
	case !r.cp.DeletionTimestamp.IsZero():
		if !conditions.IsTrue(r.cp, controlplanev1.DeletingCondition) {
			return since(r.cp.DeletionTimestamp.Time, verdict.Deleting, "the manager has not reported on the deletion")
		}
	case isReported && !isOwned:
		return since(time.Time{}, verdict.Unknown, "the status is outdated: no Cluster owns the control plane")
	case isReported && r.cp.Status.ObservedGeneration < r.cp.Generation:
		const message = "the manager has not reported on the current spec"
		if at, isKnown := lastEdit(r.cp); isKnown {
			return since(at, verdict.Stale, message)
		}
		return reading{topic: verdict.Stale, message: message + ": if this lasts, check that the manager runs"}
	case isReported:
	case r.cp.Labels[restoredLabel] != "":
		return since(created, verdict.Unknown, "no status since the restore of the management cluster")
	case r.now.Sub(created) < patience:
		return since(created, verdict.Provisioning, "creating: not started yet")
	case isOwned:
		return since(created, verdict.Unknown, "no status: check that the manager runs")
	default:
		return since(created, verdict.Unknown, "no status: no Cluster owns the control plane")
	}
	return reading{}
}

// lastEdit returns when the spec has changed. The API server records no time for an update that only removes a field, so
// a write that is not newer than the last report says nothing.
func lastEdit(cp *controlplanev1.RKE2ControlPlane) (edited time.Time, isKnown bool) {
	var reported time.Time
	for _, entry := range cp.ManagedFields {
		var fields []byte
		if entry.FieldsV1 != nil {
			fields = entry.FieldsV1.GetRawBytes()
		}
		switch at := ptr.Deref(entry.Time, metav1.Time{}).Time; {
		case entry.Subresource == "status":
			if bytes.Contains(fields, []byte(`"f:observedGeneration"`)) && at.After(reported) {
				reported = at
			}
		case at.After(edited) && (fields == nil || bytes.Contains(fields, []byte(`"f:spec"`))):
			edited = at
		}
	}
	return edited, reported.IsZero() || edited.After(reported)
}

func (r reader) outage() reading {
	switch c := conditions.Get(r.cp, controlplanev1.AvailableCondition); {
	case c == nil, !ptr.Deref(r.cp.Status.Initialization.ControlPlaneInitialized, false):
	case c.Status == metav1.ConditionFalse:
		return problem(verdict.Unavailable, c)
	case c.Reason == controlplanev1.ConnectionDownReason:
		out := problem(verdict.Unreachable, c)
		// The condition changes only after a grace period.
		if v := r.cp.Status.Verdict; v != nil && model.WaitCause(v.Cause) == model.CauseUnreachable && !v.Since.IsZero() {
			out.since = v.Since.Time
		}
		return out
	}
	return reading{}
}

// fault returns the first sign that a server is not known to be healthy.
func (r reader) fault() reading {
	var unknown reading
	for _, kind := range []string{
		controlplanev1.EtcdClusterHealthyCondition, controlplanev1.ControlPlaneComponentsHealthyCondition,
		controlplanev1.MachinesReadyCondition, controlplanev1.AvailableCondition,
	} {
		switch c := conditions.Get(r.cp, kind); {
		case c == nil, c.Status == metav1.ConditionTrue:
		case c.Status == metav1.ConditionFalse:
			return problem(verdict.Unhealthy, c)
		case unknown.topic == "":
			unknown = problem(verdict.Unknown, c)
		}
	}
	switch n := r.replicas; {
	case unknown.topic == "" && n.Ready < n.Current:
		return reading{topic: verdict.Unhealthy, message: fmt.Sprintf("%d of %d servers are ready", n.Ready, n.Current)}
	case unknown.topic == "" && conditions.GetReason(r.cp, controlplanev1.ReconcilingCondition) == controlplanev1.UnhealthyReason:
		// The counters and the other conditions follow a Node later.
		return r.condition(verdict.Unhealthy, controlplanev1.ReconcilingCondition)
	}
	return unknown
}

// condition returns the reading of a condition that is true.
func (r reader) condition(topic verdict.Topic, kind string) reading {
	if c := conditions.Get(r.cp, kind); c != nil && c.Status == metav1.ConditionTrue {
		return reading{topic: topic, message: oneLine(c.Message), since: c.LastTransitionTime.Time}
	}
	return reading{}
}

func problem(topic verdict.Topic, c *metav1.Condition) reading {
	message := cmp.Or(oneLine(c.Message), fmt.Sprintf("condition %s is %s: %s", c.Type, c.Status, c.Reason))
	return reading{topic: topic, message: message, since: c.LastTransitionTime.Time}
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
