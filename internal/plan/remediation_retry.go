package plan

import (
	"fmt"
	"time"

	"github.com/drover-project/drover/internal/model"
)

// retry returns the number of a replacement in a row of replacements that have
// all failed. The second result is set while the row may not go on: the
// limits are the user's.
func (v *view) retry(m *model.Machine) (int, *model.Wait) {
	policy, last := v.ControlPlane.Remediation, m.RemediationFor
	if last == nil {
		return 0, nil
	}
	if v.Now.Sub(last.At) > max(policy.MinHealthyPeriod, policy.RetryPeriod) {
		return 0, nil // the replacement has lived long enough: this is another failure
	}
	w := &model.Wait{Cause: model.CauseWork, Machine: m.Name, Blockers: []model.Blocker{machineBlocker(m, "")}}
	if policy.MaxRetry != nil && last.Retry >= *policy.MaxRetry {
		w.Message = fmt.Sprintf("%s: the Machine replaces %s, and %d replacements in a row are the limit", notReplaced(m), last.Machine, *policy.MaxRetry)
		w.Blockers[0].Unblock = "repair the server or delete its Machine; raise spec.remediation.maxRetry for more attempts"
		w.Recheck = later
		w.NeedsOperator = true
		return 0, new(w.Because(model.CauseFailed, model.RemedyRepairServer, model.RemedyDeleteMachine, model.RemedyChangeSpec))
	}
	if left := policy.RetryPeriod - v.Now.Sub(last.At); left > 0 {
		w.Message = fmt.Sprintf("%s yet: the Machine replaces %s since %s, and the retry period is %s", notReplaced(m), last.Machine, last.At.UTC().Format(time.TimeOnly+" UTC"), policy.RetryPeriod)
		w.Blockers[0].Unblock = "no action is needed"
		w.Recheck = left
		return 0, w
	}
	return last.Retry + 1, nil
}

// notRemediated are the waits of the unhealthy Machines that are not replaced now.
// They do not block other actions.
func (v *view) notRemediated() []model.Wait {
	var out []model.Wait
	for _, m := range v.unhealthy() {
		if w, held := v.remediationHeld(m); held {
			w.Rule = ReplaceUnhealthyServer
			out = append(out, w)
		}
	}
	return out
}
