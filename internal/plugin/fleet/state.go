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
	"github.com/drover-project/drover/internal/management/record"
)

// State is the state of a control plane in one word.
type State string

// The states. docs/operate/status.md describes each state.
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

var states = []State{
	Unavailable, Unreachable, Blocked, Unhealthy, Unknown, Stale, AtRisk, Restoring, Repairing, Rotating, RollingOut, Scaling,
	Provisioning, Deleting, Waiting, Queued, WindowClosed, Paused, Held, Ready,
}

// States returns all states, the most urgent state first.
func States() []State { return slices.Clone(states) }

// ruleStates are the rules whose wait is a State of its own.
var ruleStates = map[string]State{
	"wait_for_maintenance_window":          WindowClosed,
	"wait_for_rollout_place":               Queued,
	"hold_rollout":                         Waiting,
	"verify_data_before_restore":           Restoring,
	"accept_loss_before_restore":           Restoring,
	"remove_former_servers_before_restore": Restoring,
	"start_restored_server":                Restoring,
	"delete_former_nodes":                  Restoring,
	"start_rotation_when_settled":          Rotating,
	"take_snapshot_before_rotation":        Rotating,
	"prepare_rotation_on_all_servers":      Rotating,
	"change_shared_secret_alone":           Rotating,
	"restart_all_servers_for_rotation":     Rotating,
	"restart_workers_one_at_a_time":        Rotating,
}

// deletionRule is the rule that waits while a Cluster or its control plane is being deleted.
const deletionRule = "delete_whole_control_plane"

// patience is how long a status may be missing or behind the spec, and how long an action may fail, before an
// operator is needed.
const patience = 5 * time.Minute

// verdict is a State with its reason.
type verdict struct {
	state         State
	needsOperator bool
	message, rule string
	since         time.Time
	// unobserved is true if no manager keeps the status up-to-date.
	unobserved bool
}

// judge finds the State of a control plane.
type judge struct {
	cp       *controlplanev1.RKE2ControlPlane
	now      time.Time
	replicas Replicas
}

// verdict returns the first State that applies.
func (j judge) verdict() verdict {
	for _, check := range []func() verdict{j.paused, j.unreported, j.deleting, j.restoring, j.outage, j.stale, j.blocked, j.changing, j.unhealthy, j.reconciling} {
		if v := check(); v.state != "" {
			return v
		}
	}
	return verdict{state: Ready}
}

func (j judge) paused() verdict {
	c := conditions.Get(j.cp, controlplanev1.PausedCondition)
	v := verdict{state: Paused, needsOperator: true, unobserved: true}
	switch {
	case c != nil && c.Status == metav1.ConditionTrue:
		v.message, v.since = oneLine(c.Message), c.LastTransitionTime.Time
	case annotations.HasPaused(j.cp):
		v.message = "the control plane has the annotation " + clusterv1.PausedAnnotation
	default:
		return verdict{}
	}
	if !j.cp.DeletionTimestamp.IsZero() {
		v.message = "the deletion waits: " + v.message
	}
	return v
}

func (j judge) unreported() verdict {
	owned := slices.ContainsFunc(j.cp.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == clusterv1.ClusterKind })
	switch reported := conditions.Has(j.cp, controlplanev1.AvailableCondition); {
	case reported && owned, !j.cp.DeletionTimestamp.IsZero():
		return verdict{}
	case reported:
		return verdict{state: Unknown, needsOperator: true, unobserved: true, message: "the status is outdated: no Cluster owns the control plane"}
	case owned:
		return j.behind(Unknown, "no status: check that the manager runs", j.cp.CreationTimestamp.Time)
	default:
		return j.behind(Unknown, "no status: no Cluster owns the control plane", j.cp.CreationTimestamp.Time)
	}
}

func (j judge) stale() verdict {
	if j.cp.Status.ObservedGeneration >= j.cp.Generation {
		return verdict{}
	}
	return j.behind(Stale, "the manager has not reported on the current spec", lastEdit(j.cp))
}

// behind returns the verdict about a status that the manager should have written.
func (j judge) behind(state State, message string, since time.Time) verdict {
	late := j.now.Sub(since) >= patience
	return verdict{state: state, needsOperator: late, unobserved: late, message: message, since: since}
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

func (j judge) deleting() verdict {
	if j.cp.DeletionTimestamp.IsZero() {
		// Cluster API deletes the control plane of a deleted Cluster only after the workers.
		if j.firstWait().Rule == deletionRule {
			return j.wait(Deleting)
		}
		return verdict{}
	}
	since := j.cp.DeletionTimestamp.Time
	if !conditions.IsTrue(j.cp, controlplanev1.DeletingCondition) {
		return j.behind(Deleting, "the manager has not reported on the deletion", since)
	}
	if v := j.wait(Deleting); v.message != "" {
		return v
	}
	return verdict{state: Deleting, message: oneLine(conditions.GetMessage(j.cp, controlplanev1.DeletingCondition)), since: since}
}

// restoring comes before outage, because a restore deletes all servers.
func (j judge) restoring() verdict {
	for _, w := range j.cp.Status.Waits {
		if ruleStates[w.Rule] == Restoring || slices.ContainsFunc(w.Blockers, func(b controlplanev1.Blocker) bool { return b.Kind == "RKE2Restore" }) {
			return j.wait(Restoring)
		}
	}
	return verdict{}
}

func (j judge) initialized() bool {
	return ptr.Deref(j.cp.Status.Initialization.ControlPlaneInitialized, false)
}

func (j judge) outage() verdict {
	switch c := conditions.Get(j.cp, controlplanev1.AvailableCondition); {
	case !j.initialized():
	case c.Status == metav1.ConditionFalse:
		return problem(Unavailable, c)
	case c.Reason == controlplanev1.ConnectionDownReason:
		return problem(Unreachable, c)
	}
	return verdict{}
}

func (j judge) blocked() verdict {
	v := j.wait(Blocked)
	switch {
	case v.needsOperator && !isHold(j.firstWait()):
	case conditions.IsTrue(j.cp, controlplanev1.StalledCondition):
		if v = j.unhealthy(); len(j.cp.Status.Waits) > 0 || v.state == "" {
			v = problem(Blocked, conditions.Get(j.cp, controlplanev1.StalledCondition))
		}
	case v.needsOperator:
		return cmp.Or(j.unhealthy(), j.wait(Held))
	default:
		return verdict{}
	}
	return v
}

// isHold reports whether an operator has asked for a wait, with an annotation.
func isHold(w controlplanev1.Wait) bool {
	return slices.ContainsFunc(w.Blockers, func(b controlplanev1.Blocker) bool {
		return strings.Contains(b.Unblock, controlplanev1.HoldRolloutAnnotation) || strings.Contains(b.Unblock, clusterv1.PausedAnnotation)
	})
}

// changing ignores the health, because a server that joins or leaves is not healthy. If the problem lasts, the wait
// for the server needs an operator.
func (j judge) changing() verdict {
	is := func(kind string) bool { return conditions.IsTrue(j.cp, kind) }
	r, rule := j.replicas, j.firstWait().Rule
	switch {
	case !j.initialized():
		return j.wait(Provisioning)
	case ruleStates[rule] != "" && ruleStates[rule] != Rotating:
		return cmp.Or(j.unhealthy(), j.wait(ruleStates[rule]))
	case is(controlplanev1.RemediatingCondition):
		return j.wait(Repairing)
	case record.Rotations.Running(j.cp) != "":
		return j.wait(Rotating)
	case ruleStates[rule] == Rotating: // no server has restarted yet
		return cmp.Or(j.unhealthy(), j.wait(Rotating))
	case is(controlplanev1.RollingOutCondition):
		return j.wait(RollingOut)
	case is(controlplanev1.ScalingUpCondition), is(controlplanev1.ScalingDownCondition), r.Current != r.Desired:
		return j.wait(Scaling)
	case ptr.Deref(r.UpToDate, 0) < r.Current:
		return j.wait(RollingOut)
	case rule != "":
		return j.wait(Waiting)
	}
	return verdict{}
}

func (j judge) unhealthy() verdict {
	var unknown verdict
	for _, kind := range []string{
		controlplanev1.EtcdClusterHealthyCondition, controlplanev1.ControlPlaneComponentsHealthyCondition,
		controlplanev1.MachinesReadyCondition, controlplanev1.AvailableCondition,
	} {
		switch c := conditions.Get(j.cp, kind); {
		case c == nil, c.Status == metav1.ConditionTrue:
		case c.Status == metav1.ConditionFalse:
			return problem(Unhealthy, c)
		case unknown.state == "":
			unknown = problem(Unknown, c)
		}
	}
	if r := j.replicas; unknown.state == "" && r.Ready < r.Current {
		return verdict{state: Unhealthy, needsOperator: true, message: fmt.Sprintf("%d of %d servers are ready", r.Ready, r.Current)}
	}
	return unknown
}

// reconciling keeps a control plane from being ready while Helm and Flux still wait. The counters and the other
// conditions follow a Node later, and show no action. The default status belongs to no generation.
func (j judge) reconciling() verdict {
	c := conditions.Get(j.cp, controlplanev1.ReconcilingCondition)
	switch {
	case c == nil, c.Status != metav1.ConditionTrue, c.ObservedGeneration != j.cp.Generation:
		return verdict{}
	case c.Reason == controlplanev1.UnhealthyReason:
		return problem(Unhealthy, c)
	default:
		return verdict{state: Waiting, message: oneLine(c.Message), since: c.LastTransitionTime.Time}
	}
}

// firstWait returns the first wait that needs an operator, or else the first wait. A hold hides no other such wait.
func (j judge) firstWait() controlplanev1.Wait {
	waits := j.cp.Status.Waits
	if len(waits) == 0 {
		return controlplanev1.Wait{}
	}
	if i := slices.IndexFunc(waits, func(w controlplanev1.Wait) bool { return j.needsOperator(w) && !isHold(w) }); i >= 0 {
		return waits[i]
	}
	return waits[max(0, slices.IndexFunc(waits, j.needsOperator))]
}

// needsOperator reports whether a wait needs an operator. A wait without blockers is a failed action.
func (j judge) needsOperator(w controlplanev1.Wait) bool {
	return w.NeedsOperator || w.Rule != "" && len(w.Blockers) == 0 && j.now.Sub(w.Since.Time) >= patience
}

func (j judge) wait(state State) verdict {
	w := j.firstWait()
	return verdict{state: state, needsOperator: j.needsOperator(w), message: w.Message, rule: w.Rule, since: w.Since.Time}
}

func problem(state State, c *metav1.Condition) verdict {
	message := cmp.Or(oneLine(c.Message), fmt.Sprintf("condition %s is %s: %s", c.Type, c.Status, c.Reason))
	return verdict{state: state, needsOperator: true, message: message, since: c.LastTransitionTime.Time}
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
