package operation

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/cluster-api/util/conditions"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// SetVerdict sets the condition that kstatus reads. Until the condition goal is true, the
// object has either Reconciling or Stalled, with the reason and message of goal. Afterwards
// the object has neither: a manager keeps thousands of finished snapshots in memory.
// The link to a runbook ends the message of Stalled.
func SetVerdict(object Object, goal metav1.Condition, needsOperator bool, link string) {
	kind, other := controlplanev1.ReconcilingCondition, controlplanev1.StalledCondition
	message := Shorten(goal.Message)
	if needsOperator {
		kind, other = other, kind
		message += link
	}
	conditions.Delete(object, other)
	// The default status has no real time.
	if goal.Status == metav1.ConditionTrue || conditions.GetReason(object, kind) == controlplanev1.WaitingForControllerReason {
		conditions.Delete(object, kind)
	}
	if goal.Status != metav1.ConditionTrue {
		conditions.Set(object, metav1.Condition{Type: kind, Status: metav1.ConditionTrue, Reason: goal.Reason, Message: message})
	}
}
