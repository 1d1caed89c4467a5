package report

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
	"github.com/drover-project/drover/internal/input/shorten"
	"github.com/drover-project/drover/internal/model"
)

// stalledReasons are the reasons of Stalled, apart from OperatorNeeded.
var stalledReasons = map[model.WaitCause]string{
	model.CauseQuorumLost: controlplanev1.QuorumLostReason,
	model.CauseFailing:    controlplanev1.RetriesFailingReason,
	model.CauseUnhealthy:  controlplanev1.UnhealthyReason,
	model.CauseAlarm:      controlplanev1.UnhealthyReason,
	model.CauseJoin:       controlplanev1.UnhealthyReason,
}

// StalledReason returns the reason of the condition Stalled for a cause.
func StalledReason(c model.WaitCause) string {
	return cmp.Or(stalledReasons[c], controlplanev1.OperatorNeededReason)
}

// stalled shows the verdict as the condition Stalled. The condition is unknown while an operator still has time.
func (r reporter) stalled() metav1.Condition {
	const kind = controlplanev1.StalledCondition
	reason := StalledReason(r.verdict.Cause)
	switch {
	case r.verdict.Stalled:
		return yes(kind, reason, r.stalledMessage())
	case !r.verdict.StallsAt.IsZero():
		return unknown(kind, reason, r.stalledMessage())
	default:
		return no(kind, controlplanev1.NotStalledReason, "")
	}
}

// stalledMessage returns the message of the verdict with the advice of its wait, and the runbook.
func (r reporter) stalledMessage() string {
	message := r.verdict.Message
	for _, w := range r.verdict.Waits {
		if w.Rule == r.verdict.Rule && w.Message == r.verdict.Message {
			message = WaitText(w)
		}
	}
	return shorten.To(maxWaitText+maxBlockerText, message) + model.SeeRunbook(r.verdict.Runbook())
}
