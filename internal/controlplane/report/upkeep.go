package report

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	controlplanev1 "github.com/drover-project/drover/api/controlplane/v1beta2"
)

// upkeep reports the steps of the upkeep that fail repeatedly. Before the first
// upkeep after a start, the previous condition stays. The second result is false
// if there is none.
func (r reporter) upkeep() (metav1.Condition, bool) {
	const kind = controlplanev1.UpkeepSucceededCondition
	switch failures := r.UpkeepFailures; {
	case !failures.Known:
		return r.lastCondition(kind)
	case len(failures.Value) > 0:
		return no(kind, controlplanev1.UpkeepFailedReason, list(failures.Value)), true
	default:
		return yes(kind, controlplanev1.UpkeepSucceededReason, ""), true
	}
}
