package report

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/model"
)

// remediating lists the servers that a MachineHealthCheck marked for
// replacement, with the state of each replacement.
func (r reporter) remediating() metav1.Condition {
	const kind = controlplanev1.RemediatingCondition
	var lines []string
	for _, m := range r.Observation.Machines {
		if m.Unhealthy == nil {
			continue
		}
		wait, held := r.remediationWait(m.Name)
		switch {
		case m.Deleting:
			lines = append(lines, fmt.Sprintf("Machine %s is being deleted for its replacement", m.Name))
		case held:
			lines = append(lines, WaitText(wait))
		default:
			lines = append(lines, fmt.Sprintf("Machine %s is to be replaced", m.Name))
		}
	}
	if record := r.Observation.ControlPlane.Remediation.InProgress; record != nil && !r.Observation.ControlPlane.Deleting {
		if _, there := r.Observation.MachineByName(record.Machine); !there {
			lines = append(lines, fmt.Sprintf("Machine %s is deleted and its replacement is not created yet", record.Machine))
		}
	}
	if len(lines) == 0 {
		return no(kind, controlplanev1.NotRemediatingReason, "")
	}
	return yes(kind, controlplanev1.RemediatingReason, list(lines))
}

// remediationWait returns the wait of an unhealthy Machine.
func (r reporter) remediationWait(machine string) (model.Wait, bool) {
	for _, w := range r.Decision.Waits {
		if w.Machine == machine {
			return w, true
		}
	}
	return model.Wait{}, false
}

// ownerRemediated returns the condition OwnerRemediated, with which the owner of
// a Machine responds to a MachineHealthCheck. The second result is false for a
// Machine that the MachineHealthCheck did not mark.
func (r reporter) ownerRemediated(m *clusterv1.Machine, seen model.Machine) (metav1.Condition, bool) {
	const kind = clusterv1.MachineOwnerRemediatedCondition
	if seen.Unhealthy == nil {
		return metav1.Condition{}, false
	}
	if seen.Deleting {
		return no(kind, controlplanev1.MachineRemediationMachineDeletingReason, "The Machine is being deleted, and Drover creates a replacement"), true
	}
	wait, held := r.remediationWait(m.Name)
	switch {
	case !held:
		return find(m.Status.Conditions, kind) // missing if Drover itself has asked for the replacement
	case wait.NeedsOperator:
		return no(kind, controlplanev1.MachineCannotBeRemediatedReason, WaitText(wait)), true
	default:
		return no(kind, controlplanev1.MachineRemediationDeferredReason, WaitText(wait)), true
	}
}

// lastRemediation returns the most recent replacement: the replacement in
// progress, the record on a server, or the current status.
func (r reporter) lastRemediation() *controlplanev1.LastRemediationStatus {
	last := r.ControlPlane.Status.LastRemediation
	consider := func(record *model.Remediation) {
		if record != nil && (last == nil || last.Timestamp.Time.Before(record.At)) {
			last = &controlplanev1.LastRemediationStatus{Machine: record.Machine, Timestamp: metav1.NewTime(record.At), RetryCount: record.Retry}
		}
	}
	consider(r.Observation.ControlPlane.Remediation.InProgress)
	for i := range r.Observation.Machines {
		consider(r.Observation.Machines[i].RemediationFor)
	}
	return last
}
