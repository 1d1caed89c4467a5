package act

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	clusterv1 "sigs.k8s.io/cluster-api/api/core/v1beta2"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/management/desired"
	"github.com/drover-project/drover/internal/management/scope"
	"github.com/drover-project/drover/internal/model"
)

// recordRemediation records the replacement of a server on the control plane
// before its Machine is deleted or its replacement is created. After a crash between the two, the record
// exists but the Machine is not deleted. The next attempt finds the record. If
// the Machine becomes healthy instead, upkeep removes the record.
func (a *Actor) recordRemediation(ctx context.Context, s *scope.Scope, machine string, retry int) error {
	if isReplaced(s, machine) {
		return nil
	}
	if before, ok := desired.RemediationInProgress(s.ControlPlane); ok {
		if before.Machine == machine {
			return nil
		}
		// The replacement of another Machine is still pending. One record represents
		// both, with the higher retry count.
		retry = max(retry, before.RetryCount)
	}
	return a.annotateControlPlane(ctx, s, controlplanev1.RemediationInProgressAnnotation, desired.RemediationRecord(controlplanev1.LastRemediationStatus{
		Machine: machine, Timestamp: metav1.NewTime(a.Now()), RetryCount: retry,
	}))
}

// isReplaced reports whether the replacement of a Machine exists and stays.
func isReplaced(s *scope.Scope, machine string) bool {
	return slices.ContainsFunc(s.Machines.UnsortedList(), func(m *clusterv1.Machine) bool {
		record, ok := desired.RemediationFor(m)
		return ok && record.Machine == machine && desired.Stays(m)
	})
}

// replacementFor returns the remediation record for the next server. The result
// is empty if the server does not replace an unhealthy server, or if another
// Machine already has the record. Upkeep removes the record from the control
// plane after the Machine has the record.
func replacementFor(s *scope.Scope, act model.CreateMachine) string {
	record, ok := desired.RemediationInProgress(s.ControlPlane)
	if !ok || desired.HasReplacement(record, s.Machines) {
		return ""
	}
	if replaced, exists := s.Machines[record.Machine]; exists && desired.Stays(replaced) && act.Replaces != record.Machine {
		return "" // the Machine was not deleted
	}
	return desired.RemediationRecord(record)
}
