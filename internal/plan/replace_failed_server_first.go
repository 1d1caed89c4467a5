package plan

import "github.com/drover-project/drover/internal/model"

// ReplaceFailedServerFirst is the name of the rule below.
const ReplaceFailedServerFirst = "replace_failed_server_first"

// replaceFailedServerFirst deletes a failed server before a healthy server is
// replaced or removed. If the host is deleted, no request for a replacement is
// necessary. A server that is only unreachable, without a request for a
// replacement, has not failed.
var replaceFailedServerFirst = Rule{
	Name:     ReplaceFailedServerFirst,
	Activity: Repairing,
	Runbook:  model.RunbookHostGone,
	Why:      "No server can join while the voter of a failed server is listed. The removal of a healthy server instead would reduce the failure tolerance.",
	Next:     "the failed etcd member is removed, then the rollout or the scale down goes on",
	Options:  []Option{noAction},
	priority: essential,
	decide: func(v *view) (model.Decision, bool) {
		for _, m := range v.staying {
			evidence, failed := v.HasFailed(m)
			if !failed || m.Paused || !v.isSpare(m) {
				continue
			}
			if len(v.staying) > v.ControlPlane.Replicas {
				return do(model.DeleteMachine{Machine: m.Name, Why: "there are more servers than desired, and " + evidence})
			}
			if _, blocked := v.cannotReplace(); blocked {
				continue
			}
			if m.HostGone().IsYes() {
				return do(model.DeleteMachine{Machine: m.Name, Why: evidence})
			}
			if !m.UpToDate() && len(v.replacementHeld()) == 0 {
				return do(model.DeleteMachine{Machine: m.Name, Why: evidence + ", and " + outdatedReason(m)})
			}
		}
		return pass()
	},
}
