package report

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// progress returns the conditions about changes. Every wait and every failure is
// part of at least one of the conditions.
func (r reporter) progress() []metav1.Condition {
	held := r.held()
	rolling, up, down, deleting := r.rollingOut(held), r.scalingUp(held), r.scalingDown(held), r.deleting(held)
	if len(held) > 0 && !anyTrue(rolling, up, down, deleting) {
		// Nothing is scaled or rolled out, but a wait exists: for example an invalid
		// spec, an unmatched member, or a Machine that a user deleted.
		rolling.Message = "No rollout is in progress. Waiting:\n" + list(held)
	}
	return []metav1.Condition{rolling, up, down, deleting}
}

// addHolds lets RollingOut name each hold, also if no rule waits for it now.
func (r reporter) addHolds(all []metav1.Condition) {
	c := &all[slices.IndexFunc(all, func(c metav1.Condition) bool { return c.Type == controlplanev1.RollingOutCondition })]
	holds := slices.DeleteFunc(r.verdict.Holds(r.Observation.ControlPlane.RolloutHeld, false), func(text string) bool {
		return slices.ContainsFunc(r.Decision.Waits, func(w model.Wait) bool { return w.Message == text })
	})
	if len(holds) > 0 {
		c.Message = strings.TrimSpace(c.Message + "\nHeld:\n" + list(holds))
	}
}

func anyTrue(conditions ...metav1.Condition) bool {
	return slices.ContainsFunc(conditions, func(c metav1.Condition) bool { return c.Status == metav1.ConditionTrue })
}

// held returns the reasons why changes wait.
func (r reporter) held() []string {
	var out []string
	for _, w := range r.Decision.Waits {
		out = append(out, WaitText(w))
	}
	return append(out, r.Failures...)
}

// withHeld appends the reasons why changes wait to a message.
func withHeld(message string, held []string) string {
	if len(held) == 0 {
		return message
	}
	return message + ":\n" + list(held)
}

func (r reporter) rollingOut(held []string) metav1.Condition {
	const kind = controlplanev1.RollingOutCondition
	reasons := map[string][]string{}
	var order []string
	outdated := 0
	for _, m := range r.Observation.Machines {
		if m.UpToDate() {
			continue
		}
		outdated++
		for _, reason := range m.Outdated {
			if reasons[reason] == nil {
				order = append(order, reason)
			}
			reasons[reason] = append(reasons[reason], m.Name)
		}
	}
	if outdated == 0 && r.Observation.HasRestartAfterChanges() && !r.Observation.ControlPlane.Deleting {
		return yes(kind, controlplanev1.RollingOutReason, withHeld(r.reboots(), held))
	}
	// The Cluster shows this condition, and a tool that waits for the Cluster must see the last health check.
	// While the workers follow, the Cluster shows the condition of their groups.
	awaitsHealth := r.Observation.ControlPlane.Slot == model.SlotTaken && !r.UpgradesWorkers
	if outdated == 0 && awaitsHealth && !r.Observation.ControlPlane.Deleting {
		return yes(kind, controlplanev1.RollingOutReason, withHeld("All Machines are up-to-date, and the rollout ends when the health has lasted", held))
	}
	if outdated == 0 || r.Observation.ControlPlane.Deleting {
		return no(kind, controlplanev1.NotRollingOutReason, "")
	}
	slices.Sort(order)
	lines := make([]string, 0, len(order))
	for _, reason := range order {
		lines = append(lines, fmt.Sprintf("%s (%s)", reason, strings.Join(reasons[reason], ", ")))
	}
	message := fmt.Sprintf("Rolling out %d of %d Machines that are not up-to-date:\n%s", outdated, len(r.Observation.Machines), list(lines))
	if len(held) > 0 {
		message += "\nWaiting:\n" + list(held)
	}
	return yes(kind, controlplanev1.RollingOutReason, message)
}

// scalingUp compares the Machines that stay with the desired number. The
// replacement of a deleted Machine also counts as scaling up.
func (r reporter) scalingUp(held []string) metav1.Condition {
	const kind = controlplanev1.ScalingUpCondition
	staying := r.Observation.CountMachines(func(m model.Machine) bool { return !m.Deleting })
	desired := r.Observation.ControlPlane.Replicas
	if r.Observation.ControlPlane.Deleting || staying >= desired {
		message := ""
		if t := r.Observation.Cluster.Template; t.Known && !t.Value && !r.Observation.ControlPlane.Deleting {
			message = fmt.Sprintf("Scaling up would be blocked because infrastructure template %s does not exist", r.Observation.Cluster.TemplateName)
		}
		return no(kind, controlplanev1.NotScalingUpReason, message)
	}
	return yes(kind, controlplanev1.ScalingUpReason, withHeld(fmt.Sprintf("Scaling up from %d to %d servers", staying, desired), held))
}

// scalingDown compares all Machines with the desired number, including the
// Machines that are being deleted.
func (r reporter) scalingDown(held []string) metav1.Condition {
	const kind = controlplanev1.ScalingDownCondition
	desired := r.Observation.ControlPlane.Replicas
	if r.Observation.ControlPlane.Deleting {
		desired = 0
	}
	if len(r.Observation.Machines) <= desired {
		return no(kind, controlplanev1.NotScalingDownReason, "")
	}
	message := fmt.Sprintf("Scaling down from %d to %d servers", len(r.Observation.Machines), desired)
	return yes(kind, controlplanev1.ScalingDownReason, withHeld(message, held))
}

func (r reporter) deleting(held []string) metav1.Condition {
	const kind = controlplanev1.DeletingCondition
	if !r.Observation.ControlPlane.Deleting {
		return no(kind, controlplanev1.NotDeletingReason, "")
	}
	var names []string
	for _, m := range r.Observation.Machines {
		names = append(names, m.Name)
	}
	switch {
	case len(names) == 0 && len(held) == 0:
		return yes(kind, controlplanev1.DeletionCompletedReason, "")
	case r.Observation.Cluster.Workers > 0:
		message := fmt.Sprintf("Waiting for %d worker Machines or MachinePools to be deleted", r.Observation.Cluster.Workers)
		return yes(kind, controlplanev1.WaitingForWorkersDeletionReason, withHeld(message, held))
	default:
		message := "Waiting for Machines to be deleted: " + strings.Join(names, ", ")
		return yes(kind, controlplanev1.WaitingForMachineDeletionReason, withHeld(message, held))
	}
}

// WaitText returns a wait as one text: the message, the rule, the blockers, and
// what ends the wait.
func WaitText(w model.Wait) string {
	var b strings.Builder
	b.WriteString(w.Message)
	fmt.Fprintf(&b, " [rule %s", w.Rule)
	for i, blocker := range w.Blockers {
		separator := "; blocked by "
		if i > 0 {
			separator = ", "
		}
		fmt.Fprintf(&b, "%s%s %s", separator, blocker.Kind, blocker.Name)
		if blocker.Unblock != "" {
			fmt.Fprintf(&b, ": %s", blocker.Unblock)
		}
	}
	b.WriteString("]")
	return b.String()
}
