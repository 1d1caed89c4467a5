package report

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
	"github.com/drover-project/drover/internal/plan"
	"github.com/drover-project/drover/internal/verdict"
)

// judge returns the verdict, given all conditions that do not depend on it.
func (r reporter) judge(others []metav1.Condition) verdict.Result {
	in := verdict.Input{Observation: r.Observation, Decision: r.Decision, Refused: r.Refused, Unready: r.unhealthy(others), LastContact: r.LastContact}
	if len(r.Failures) > 0 {
		in.Failure = r.Failures[0]
	}
	_, sameSpec := r.lastOfSpec(controlplanev1.StalledCondition)
	in.SpecChanged = !sameSpec
	in.Last, _ = RecordOf(r.ControlPlane)
	if paused, found := r.lastCondition(controlplanev1.PausedCondition); found {
		in.ResumedAt = paused.LastTransitionTime.Time
	}
	return verdict.Judge(in)
}

// withVerdict appends Reconciling and Stalled, from which kstatus computes its verdict for
// Helm and Flux. At most one of the two is true. docs/operate/gitops.md lists the cases.
func (r reporter) withVerdict(others []metav1.Condition) []metav1.Condition {
	const kind = controlplanev1.ReconcilingCondition
	r.addHolds(others)
	unhealthy := r.unhealthy(others)
	stalled := r.stalled()
	// A canary that was rolled back stops later waves. It still counts as reconciled, or the rollback could never succeed.
	onlyOthersWait := r.Decision.Rule == plan.StopLaterWaves || r.onlyRequestWaits() || r.isOnlyAboutWorkers()
	if r.verdict.State == verdict.Settled || (unhealthy == "" && onlyOthersWait) {
		return append(others, no(kind, controlplanev1.ReconciledReason, ""), stalled)
	}
	if stalled.Status == metav1.ConditionTrue {
		return append(others, no(kind, controlplanev1.StalledReason, ""), stalled)
	}
	reconciling := r.reconciling(unhealthy)
	if last, _ := r.lastCondition(kind); last.Reason == controlplanev1.WaitingForControllerReason {
		// The default status has no real time.
		reconciling.LastTransitionTime = metav1.NewTime(r.Observation.Now)
	}
	return append(others, reconciling, stalled)
}

func (r reporter) reconciling(unhealthy string) metav1.Condition {
	reason, message := controlplanev1.ProgressingReason, fmt.Sprintf("Servers: %d desired, %d current, %d up-to-date",
		r.Observation.ControlPlane.Replicas, len(r.Observation.Machines), r.upToDate())
	switch waits := r.Decision.Waits; {
	case len(r.Failures) > 0:
		message += "; " + r.Failures[0]
	case len(waits) > 0:
		message += "; " + waits[0].Message
		if waits[0].Cause == model.CauseHold {
			reason = controlplanev1.HeldReason
		}
	case r.Decision.Settled() && unhealthy != "":
		reason = controlplanev1.UnhealthyReason
		message = unhealthy
	}
	return yes(controlplanev1.ReconcilingCondition, reason, shorten.To(maxWaitText, message))
}

// upToDate returns the number of up-to-date servers that stay.
func (r reporter) upToDate() int {
	return r.Observation.CountMachines(func(m model.Machine) bool { return m.UpToDate() && !m.Deleting })
}

// onlyRequestWaits reports whether the servers are as desired, and a restore or a rotation has not started. Such a
// request has conditions of its own. A short outage does not change the result.
func (r reporter) onlyRequestWaits() bool {
	if !r.Observation.MatchesSpec() || r.verdict.Stalled {
		return false
	}
	if !r.Observation.WorkloadObserved() {
		last, ok := r.lastOfSpec(controlplanev1.ReconcilingCondition)
		return ok && r.keepsLastConditions() && last.Reason == controlplanev1.ReconciledReason
	}
	if rotation := r.Observation.Rotation; rotation != nil {
		isPending := !rotation.Active() && !rotation.Started
		return isPending && r.Decision.Action == nil && len(r.Decision.Waits) == 1
	}
	restore := r.Observation.Restore
	return r.Decision.Action == nil && restore != nil && !restore.Started
}

// unhealthy returns why the servers are not known to be healthy, empty if they are. The
// conditions are those that v1beta1 summarizes in Ready, which kstatus also reads.
func (r reporter) unhealthy(others []metav1.Condition) string {
	kinds := []string{
		controlplanev1.AvailableCondition, controlplanev1.CertificatesAvailableCondition, controlplanev1.EtcdClusterHealthyCondition,
		controlplanev1.ControlPlaneComponentsHealthyCondition,
	}
	if r.Observation.MatchesSpec() {
		kinds = append(kinds, controlplanev1.MachinesUpToDateCondition)
	}
	// Users install the network plugin after the control plane, and no Machine is ready before.
	if !r.Observation.ControlPlane.NetworkOptional {
		kinds = append(kinds, controlplanev1.MachinesReadyCondition)
	}
	for _, kind := range kinds {
		if c, ok := find(others, kind); ok && c.Status != metav1.ConditionTrue {
			return fmt.Sprintf("%s is %s: %s", kind, c.Status, c.Message)
		}
	}
	// The conditions of a Machine follow its Node later.
	notReady := func(m model.Machine) bool { return m.Node.Known && r.Observation.IsNotReady(&m).IsYes() }
	if i := slices.IndexFunc(r.Observation.Machines, notReady); i >= 0 {
		return fmt.Sprintf("The Node of Machine %s is not Ready", r.Observation.Machines[i].Name)
	}
	return ""
}

// lastOfSpec returns a condition of the current status, unless the spec has changed since.
func (r reporter) lastOfSpec(kind string) (metav1.Condition, bool) {
	c, ok := r.lastCondition(kind)
	return c, ok && c.ObservedGeneration == r.ControlPlane.Generation
}
